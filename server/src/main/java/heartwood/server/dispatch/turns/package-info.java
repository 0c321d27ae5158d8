/**
 * Admits commands to the log by what they cost to apply. A logged command runs on every node and at
 * each replay, so most of a backlog waits here instead: users take turns, and a client that leaves
 * takes its costly commands along. A script gets a cap on its steps, and waits here for a trial if
 * it passes that.
 *
 * <p>It runs on the leader's raft loop. Begin with {@code WriteQueue}.
 */
@NullMarked
package heartwood.server.dispatch.turns;

import org.jspecify.annotations.NullMarked;
