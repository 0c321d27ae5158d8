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

  /** Whether the log's time is known to be late enough, whatever the read finds. */
  boolean isTimeSettled;

  /** Whether its reply has turned out not to be small. */
  boolean isLarge;

  /** Its reserved place among its client's replies. Invariant: with one, its time is settled. */
  @Nullable DeferredReply reply;

  /** Answers it instead of running it. Invariant: then it has no reserved place. */
  @Nullable ObjIntConsumer<CommandBatch> refusal;

  PendingRead(ReadBatch batch, int operation) {
    this.batch = batch;
    this.operation = operation;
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
