/**
 * Connects Raft with the commands. Below this package, {@code apply} applies entries, {@code read}
 * runs reads, and {@code pubsub} runs PUBLISH. Here is what they share: batches, the format of
 * entries, replies and the current state. Begin with {@code CommandBatch}, {@code EntryFormat} and
 * {@code DecodedEntry}.
 */
@NullMarked
package heartwood.server.replication;

import org.jspecify.annotations.NullMarked;
