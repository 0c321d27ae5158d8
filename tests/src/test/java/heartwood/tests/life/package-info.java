/**
 * A seeded model of a drop-in's life: writes, crashes, damage, copies, tools and upgrades, in any
 * order. Begin with {@link heartwood.tests.life.Step}.
 *
 * <pre>
 *   Lives      draws the lives, runs them, and prints the failures
 *   Life       what each step does
 *   Operator   starts the node and runs the tools, and follows the advice that they print
 *   Oracle     what clients were told. It shares no rule with the product
 *   Service    the nodes, their configuration and the tools, inside this JVM
 *   Volume     the data folder, as a shell sees it
 * </pre>
 *
 * Each life is confined to one thread.
 */
@NullMarked
package heartwood.tests.life;

import org.jspecify.annotations.NullMarked;
