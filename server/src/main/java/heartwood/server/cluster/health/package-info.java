/**
 * Decides whether a member is fit, and makes a limping leader hand over. The status and the metrics
 * report this result. The probes /readyz and /livez add further checks, in {@code
 * StatusCollector.checks}. It knows no command, socket or file, so the simulation runs it too.
 *
 * <p>Not watched are the reader threads, the event loops of clients, and the writes of votes. A
 * leader that only lacks CPU time is left to the election timeout, because its clients would slow
 * the next leader too. So is a leader whose raft loop hangs.
 *
 * <p>It runs on the raft loop, and any thread may read its result. Begin with {@code Watchdog}.
 */
@NullMarked
package heartwood.server.cluster.health;

import org.jspecify.annotations.NullMarked;
