/**
 * The state machine, and what follows each entry: sweeps, the change feed, and the outcomes of
 * forwarded writes. It runs on the apply thread; {@code AppliedView} shows its progress to other
 * threads. Begin with {@code ReplicatedKeyspace.applyEntry}.
 *
 * <pre>
 *   ReplicatedKeyspace    decodes the entry; at its end, publishes the result and sends the replies
 *     ├─ EntryActions     applies its time, its version and its EntryAction
 *     ├─ CommandLoop      decides which commands run, and replies to this node's clients
 *     │    └─ CommandApplier   ticket, rights, ONCE and cap, around CommandExecutor.write
 *     └─ Sweeper          removes expired keys and deleted rows, and moves the horizon
 * </pre>
 */
@NullMarked
package heartwood.server.replication.apply;

import org.jspecify.annotations.NullMarked;
