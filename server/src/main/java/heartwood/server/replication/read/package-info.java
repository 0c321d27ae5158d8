/**
 * Runs reads on the state. {@code Reads} is the entry point. This package never writes, and does
 * not know who leads: the caller decides when a batch may run.
 *
 * <pre>
 *   apply thread                                        readers, each on a ReaderSnapshot
 *   Reads.execute
 *     ├─ ParallelReads  a large or cold batch ◄───────► PreparedReads computes its replies
 *     ├─ ColdPages      requests the pages of any other batch ahead
 *     ▼
 *   ReadScheduler       holds a client's reads, for the reason in a ReadOutcome
 *     ▼
 *   ReadAnswers         sends the prepared reply, or runs the read
 *     ├─ PublishRunner   it is PUBLISH or PUBSUB: see replication.pubsub
 *     ├─ InlineReads     limits it on the raft loop; a larger one waits for the apply thread
 *     └─ LongReads       it visits many rows ◄────────► LongRead runs it, within a ReadLimit
 * </pre>
 *
 * <p>On each of these threads, a {@code ReadRunner} runs the command. A {@code Trial} uses a reader
 * and a snapshot too, for a long write whose rows are thrown away. {@code DryRuns} runs a short
 * write on the apply thread, up to its first change.
 */
@NullMarked
package heartwood.server.replication.read;

import org.jspecify.annotations.NullMarked;
