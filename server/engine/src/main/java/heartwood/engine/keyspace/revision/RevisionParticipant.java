package heartwood.engine.keyspace.revision;

import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;

/**
 * A feature with state in memory that must change together with the store. A revision is the
 * transaction of one logged command: it is committed or discarded as a whole. Confined to the
 * thread of its keyspace.
 *
 * <pre>
 *   onLoad ─► commands ─┬─► beforeCommit ─► afterCommit ─┬─► onEntryEnd
 *                ▲      └─► onDiscard ───────────────────┤        │
 *                └───────────────────────────────────────┴────────┘
 * </pre>
 *
 * <p>A command that replies with an error, such as WRONGTYPE, still commits. Only a bug, a limit or
 * a rollback discards a revision. So a command changes a participant after its last check.
 *
 * <p>To add a feature, implement the methods that it needs, and let it join in the constructor of
 * {@code Participants}. Rows that it writes are part of the replicated state, so they must be the
 * same on every node, and need a {@code Feature}.
 */
public interface RevisionParticipant {
  /** Reads its stored state again: at the start, and after Raft's snapshot. */
  default void onLoad(ReadTxn txn) {}

  /**
   * Copies what reads need into the keyspace of a reader thread, which gets no {@link #onLoad}.
   * Called on the apply thread, between two revisions.
   *
   * @param source the participant of the same class in the keyspace that writes
   */
  default void onReaderSnapshot(RevisionParticipant source) {}

  /** Writes its last rows of the revision. They do not count against the command's budget. */
  default void beforeCommit(WriteTxn txn) {}

  /** The revision is in the store. Its transaction is closed. */
  default void afterCommit() {}

  /** Undoes in memory what has changed since the last commit. */
  default void onDiscard() {}

  /** Writes rows that are stored once for each log entry, after the entry's last revision. */
  default void onEntryEnd(WriteTxn txn) {}
}
