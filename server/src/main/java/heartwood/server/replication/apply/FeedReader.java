package heartwood.server.replication.apply;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.command.feed.FeedRead;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.Deadlines.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * A client in an XREAD or XRANGE of the change feed. Confined to the apply thread once it is added.
 */
public final class FeedReader {
  final CommandBatch batch;
  final Arguments args;
  final byte[] name;
  final long deadlineNanos;
  final Runnable onRealKey;
  final Runnable onAnswered;

  /** Whether the reader keeps waiting if there is nothing to read. */
  boolean mayWait;

  boolean isDone;

  /** The progress of the read; null until the reader's first turn. */
  @Nullable FeedRead read;

  // Set when the reader first waits.
  @Nullable Deadline<FeedReader> timeout;
  @Nullable Deadline<FeedReader> age;

  /**
   * @param batch has only the client's command
   * @param deadlineNanos when a wait ends, by the monotonic clock
   * @param onRealKey takes the command over if a key has the feed's name
   * @param onAnswered runs after the reply was written
   */
  public FeedReader(
      CommandBatch batch,
      boolean mayWait,
      long deadlineNanos,
      Runnable onRealKey,
      Runnable onAnswered) {
    this.batch = batch;
    this.args = batch.arguments(0);
    this.name = args.bytes(FeedName.positionIn(batch.spec(0), args));
    this.mayWait = mayWait;
    this.deadlineNanos = deadlineNanos;
    this.onRealKey = onRealKey;
    this.onAnswered = onAnswered;
  }

  Client client() {
    return batch.client(0);
  }

  long heldBytes() {
    return read == null ? 0 : read.bytes();
  }
}
