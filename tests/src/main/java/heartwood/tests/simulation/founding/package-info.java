/**
 * Simulates how clusters are founded and how lost disks are replaced: the real {@code Founding},
 * {@code ProbeResponder} and Raft on machines that crash and lose their disks at any step. Begin
 * with {@link heartwood.tests.simulation.founding.FoundingSimulation}. Everything runs in one
 * thread.
 */
@NullMarked
package heartwood.tests.simulation.founding;

import org.jspecify.annotations.NullMarked;
