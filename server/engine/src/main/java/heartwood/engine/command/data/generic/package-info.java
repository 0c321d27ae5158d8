/** Commands on databases and on keys of any type. */
@NullMarked
package heartwood.engine.command.data.generic;

import org.jspecify.annotations.NullMarked;
