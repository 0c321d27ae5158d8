/** Tests of the simulation's parts; its runs are tested in the module {@code tests}. */
@NullMarked
package heartwood.simulation;

import org.jspecify.annotations.NullMarked;
