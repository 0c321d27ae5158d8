package heartwood.server.replication;

/**
 * A blocked client whose command is retried in a log entry. The retry follows the commands that may
 * have added elements.
 */
public interface ScheduledRetry {
  /** A batch with only the client's command, as a write. Any thread. */
  CommandBatch batch();

  /**
   * The log command, with its header, that retries the blocked command. Called on the raft loop.
   *
   * @param keyIndex see {@code BlockedRetry#request}
   */
  byte[] logCommand(int keyIndex);

  /**
   * The entry was applied. Apply thread.
   *
   * @param isDone whether the client was answered; if not, it keeps waiting
   */
  void tried(boolean isDone);

  /** The log was cut, so the retry may not have run. Replaces {@link #tried}. Raft loop. */
  void skipped();

  /**
   * The entry has failed. Raft loop.
   *
   * @param isUnknown whether the entry may still take effect, or already has
   */
  void failed(boolean isUnknown);
}
