/** Unicode tables that are the same on every JDK. Thread-safe. */
@NullMarked
package heartwood.engine.unicode;

import org.jspecify.annotations.NullMarked;
