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
   * Called on the apply thread when the entry with the retry was applied.
   *
   * @param isDone whether the client was answered; if not, it keeps waiting
   */
  void tried(boolean isDone);

  /**
   * Called on the raft loop instead of {@link #tried} if the log was cut, so that the retry may not
   * have run.
   */
  void skipped();

  /**
   * Called on the raft loop when the entry with the retry has failed.
   *
   * @param isUnknown whether the entry may still take effect, or already has
   */
  void failed(boolean isUnknown);
}
