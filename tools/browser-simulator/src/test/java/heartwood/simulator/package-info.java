/** The compiled core against the JVM's, and the page as a browser shows it. */
@NullMarked
package heartwood.simulator;

import org.jspecify.annotations.NullMarked;
