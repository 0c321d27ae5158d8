package heartwood.server.dispatch.blocking;

import heartwood.server.command.Arguments;
import heartwood.server.command.BlockingRequest;
import heartwood.server.command.CommandSpec;
import heartwood.server.dispatch.client.BlockedState.Ending;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.WaitedKey;
import heartwood.server.dispatch.consensus.RaftLoopRequest;
import heartwood.server.replication.CommandBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client in a blocking command, as the leader sees it. Confined to the raft loop. */
abstract class Waiter {
  static final long FOR_EVER = Long.MAX_VALUE;

  private final DispatchedClient client;
  private final long untilNanos;
  private final Arguments args;
  private final int database;
  private final List<WaitedKey> keys;

  /** How the wait must end if the pending check, read or retry finds nothing. */
  @Nullable Ending ending;

  /**
   * @param batch has only the client's command
   * @param untilNanos when the wait ends, by the monotonic clock, or {@link #FOR_EVER}
   */
  Waiter(CommandBatch batch, BlockingRequest asked, long untilNanos) {
    this.client = (DispatchedClient) batch.client(0);
    this.untilNanos = untilNanos;
    this.args = batch.arguments(0);
    this.database = batch.database(0);
    this.keys = WaitedKey.all(asked, args, database);
  }

  /** A batch with only the client's command. */
  abstract CommandBatch batch();

  /** Whether the apply thread may be answering the client, so that nothing else may. */
  abstract boolean mayBeServed();

  final DispatchedClient client() {
    return client;
  }

  final CommandSpec spec() {
    return batch().spec(0);
  }

  final Arguments args() {
    return args;
  }

  final int database() {
    return database;
  }

  final List<WaitedKey> keys() {
    return keys;
  }

  final boolean isOver(long nowNanos) {
    return untilNanos != FOR_EVER && nowNanos - untilNanos >= 0;
  }

  final RaftLoopRequest request() {
    return new RaftLoopRequest(
        client, spec(), args, database, batch().version(0), batch().isSilent(0));
  }
}
