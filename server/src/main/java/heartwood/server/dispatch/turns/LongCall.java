package heartwood.server.dispatch.turns;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.SlicedWrite;
import org.jspecify.annotations.Nullable;

/**
 * A script or a sliced command that may outlast its client's timeout, and must not run twice.
 * Confined to the raft loop, except where noted.
 */
final class LongCall {
  final DispatchedClient client;

  /** Null once the hash is known, so that a call does not keep its batch. */
  private @Nullable WriteScripts write;

  private long hash;

  /** The client of the last retry that was refused. */
  private @Nullable DispatchedClient refused;

  /** Whether a refusal has reached a client. The apply thread sets it. */
  private volatile boolean isReported;

  private LongCall(DispatchedClient client, WriteScripts write) {
    this.client = client;
    this.write = write;
  }

  /**
   * The call that an operation makes, if it is a script or begins a sliced write. Null for others,
   * and for those that are safe to repeat: a dry run, a transaction with WATCH, and a call with
   * ONCE, whose retry gets the first reply.
   */
  static @Nullable LongCall of(CommandBatch batch, int operation) {
    SlicedWrite sliced = batch.sliced();
    if (sliced != null) {
      boolean isCall = SlicedWrite.isBegin(batch.spec(0)) && !sliced.isDryRun();
      return isCall ? unlessOnce(sliced.request(), 0, new WriteScripts(sliced.request(), 0)) : null;
    }
    if (!mayRunScript(batch, operation)) {
      return null;
    }
    WriteScripts write = new WriteScripts(batch, operation);
    return write.count() == 0 || write.hasWatched() ? null : unlessOnce(batch, operation, write);
  }

  private static boolean mayRunScript(CommandBatch batch, int operation) {
    CommandSpec spec = batch.spec(operation);
    return batch.isWrite(operation)
        && WriteScripts.mayRunLua(spec)
        && !spec.has(CommandTrait.LOADS_LIBRARY);
  }

  private static @Nullable LongCall unlessOnce(
      CommandBatch batch, int operation, WriteScripts write) {
    return CommandHeader.token(batch.writeBytes(), batch.commandOffset(operation)) == null
        ? new LongCall((DispatchedClient) batch.client(operation), write)
        : null;
  }

  /** A hash of the user, the database and the arguments, which a retry shares. */
  long hash() {
    if (write != null) {
      hash = write.callHash();
      write = null;
    }
    return hash;
  }

  /** Whether its client has left, and no retry has learned yet that the outcome is unknown. */
  boolean awaitsRetry() {
    return client.hasLeft() && (refused == null || refused.hasLeft()) && !isReported;
  }

  /** Returns what the apply thread must run just before it sends the refusal. */
  Runnable onRefused(DispatchedClient retry) {
    refused = retry;
    return () -> {
      if (!retry.hasLeft()) {
        isReported = true;
      }
    };
  }
}
