package heartwood.server.dispatch.client;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.read.DryRuns.NoOp;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A write that may need no entry, and that was its client's only unanswered command when it
 * arrived. The raft loop may queue it, and the apply thread may answer it. Whichever {@linkplain
 * #claim claims} it first does so.
 */
public final class LoneWrite {
  public final DispatchedClient client;
  public final int operation;

  /**
   * The reply, if the leader's dry run has found that the write changes nothing; otherwise null.
   * Set by the apply thread.
   */
  public @Nullable NoOp noOp;

  /** Whether it has left its batch, and waits for a majority to confirm the leader. Raft loop. */
  public boolean isWaiting;

  /** The write's batch; null once claimed, so that an idle client keeps no batch alive. */
  private final AtomicReference<@Nullable CommandBatch> batch;

  public LoneWrite(CommandBatch batch, int operation) {
    this.client = (DispatchedClient) batch.client(operation);
    this.operation = operation;
    this.batch = new AtomicReference<>(batch);
  }

  public boolean isClaimed() {
    return batch.get() == null;
  }

  /** Returns its batch to the first caller, and null to all others. Any thread. */
  public @Nullable CommandBatch claim() {
    return batch.getAndSet(null);
  }
}
