package heartwood.server.replication.read;

import heartwood.engine.command.CommandAction.PubSub;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.DeferredReply;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** One unanswered operation of a batch. Confined to the apply thread. */
final class PendingRead {
  final ReadBatch batch;
  final int operation;

  /** Whether the read need not wait for the log's time, whatever keys it finds. */
  boolean isTimeSettled;

  /**
   * Whether a run with little memory has failed, so that the read must wait until memory is free.
   */
  boolean isLarge;

  /**
   * False for a read that must run, or get its snapshot, before the present task goes on. A read in
   * an entry, for example, must not see the next write of its client.
   */
  boolean mayAwaitApplyThread;

  /**
   * The place that is reserved for its reply among its client's replies, or null. Invariant: if
   * there is one, {@link #isTimeSettled} is true.
   */
  @Nullable DeferredReply reply;

  /**
   * If not null, this answers the read instead of running it. Invariant: {@link #reply} is null
   * then.
   */
  @Nullable ObjIntConsumer<CommandBatch> refusal;

  PendingRead(ReadBatch batch, int operation) {
    this.batch = batch;
    this.operation = operation;
    this.mayAwaitApplyThread = batch.mode != Reads.Mode.IN_ENTRY;
    isTimeSettled = batch.sinceMillis == 0;
  }

  Client client() {
    return batch.commands.client(operation);
  }

  boolean isSilent() {
    return batch.commands.isSilent(operation);
  }

  /** Whether this is PUBLISH, SPUBLISH or PUBSUB. */
  boolean isPubSub() {
    return batch.commands.spec(operation).action() instanceof PubSub;
  }
}
