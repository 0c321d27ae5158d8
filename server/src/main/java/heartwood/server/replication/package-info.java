/**
 * Connects Raft with the commands: the format of log entries, and how a node applies them.
 *
 * <p>Everything runs on the apply thread, except reads of very many rows, and the batches that
 * {@link heartwood.server.replication.ParallelReads} passes to readers. {@link
 * heartwood.server.replication.AppliedView} shows other threads how far the node has applied the
 * log. Begin with {@link heartwood.server.replication.EntryFormat}, then {@link
 * heartwood.server.replication.ReplicatedKeyspace}, which applies entries. Reads wait for their
 * turn in {@link heartwood.server.replication.ReadReplyOrder} and {@link
 * heartwood.server.replication.WaitingReads} and run in {@link
 * heartwood.server.replication.BatchReads}, or in {@link
 * heartwood.server.replication.HistoryReader} if they read the past. When memory for replies is
 * short, they wait in {@link heartwood.server.replication.PostponedReads}. {@link
 * heartwood.server.replication.LogClock} has the log's time for any thread.
 *
 * <pre>
 *   apply thread                                              a reader
 *   a read says how many rows it will visit
 *     │ too many: LongReadException
 *     ├─ snapshot of store and keyspace, at this place ─────► LongRead runs the command again
 *     ├─ Replies.defer: later replies to the client wait        │ ReadLimit: time, client, store
 *     │  the next operation, the next entry …                   │
 *     └─ Replies.end ◄──────────────────────────────────────────┘ snapshot closed
 * </pre>
 */
@NullMarked
package heartwood.server.replication;

import org.jspecify.annotations.NullMarked;
