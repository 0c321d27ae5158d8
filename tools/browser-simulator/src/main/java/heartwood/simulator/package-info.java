/**
 * An interactive Raft cluster in a browser: the real core and the simulation, compiled to
 * JavaScript by TeaVM.
 *
 * <pre>
 *   page.js ──► world.js ──► Browser ──► World ──► PlayNode ──► RaftCore
 *                               └──────► heartwood.simulation, for seeds
 * </pre>
 *
 * <p>It uses {@code raft} and {@code simulation}; no module uses it. It has one thread and no
 * clock: the page says when a millisecond has passed. The same calls lead to the same world, which
 * is how the page goes back in time: it starts over and replays the calls. Begin with {@link
 * heartwood.simulator.Browser}.
 */
@NullMarked
package heartwood.simulator;

import org.jspecify.annotations.NullMarked;
