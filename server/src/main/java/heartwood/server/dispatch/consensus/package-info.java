/**
 * Takes batches of commands to Raft: writes become entries, and reads wait for proof that the state
 * is current. It also proposes changes of the members, the cluster version and the log's time. It
 * knows no socket, and chooses no route.
 *
 * <p>It runs on the raft loop, except for {@code BatchCompletion} and {@code SweepThrottle}, which
 * run on the apply thread. Begin with {@code WritePath} and {@code ReadPath}.
 */
@NullMarked
package heartwood.server.dispatch.consensus;

import org.jspecify.annotations.NullMarked;
