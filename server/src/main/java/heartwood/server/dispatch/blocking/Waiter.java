package heartwood.server.dispatch.blocking;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandSpec;
import heartwood.server.dispatch.blocking.WaitQueue.Place;
import heartwood.server.dispatch.client.BlockedState.Ending;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.WaitedKey;
import heartwood.server.dispatch.consensus.RaftLoopRequest;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.Deadlines.Deadline;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client in a blocking command, as the leader sees it. Confined to the raft loop. */
abstract class Waiter {
  enum State {
    /** Its keys were not checked yet. */
    NEW,
    /** Nothing is in progress for it. */
    IDLE,
    /** An element was found for it, so the next entry retries its command. */
    DUE,
    /** Its command is in an entry or is being read, so only the apply thread may answer it. */
    RUNNING,
    ENDED;

    boolean isTaking() {
      return this == DUE || this == RUNNING;
    }
  }

  private final DispatchedClient client;
  private final BlockingRequest asked;
  private final int database;
  private CommandBatch batch;
  private Arguments args;
  private State state = State.NEW;

  /**
   * The client's place in the queue of each of its keys, in their order. A reader with many keys
   * gets them in slices.
   */
  final List<Place> places;

  /** True until nothing was found for the client once. Before that, it must not time out. */
  boolean isFirst = true;

  /** How the wait must end if the pending check, read or retry finds nothing. */
  @Nullable Ending ending;

  @Nullable Deadline<Waiter> timeout;

  /**
   * @param batch has only the client's command
   */
  Waiter(CommandBatch batch, BlockingRequest asked) {
    this.client = (DispatchedClient) batch.client(0);
    this.asked = asked;
    this.batch = batch;
    this.args = batch.arguments(0);
    this.database = batch.database(0);
    this.places = new ArrayList<>(asked.keyCount());
  }

  /** Runs the client's command soon, because a check has found something for it. */
  abstract void serve();

  final int missingPlaceCount() {
    return asked.keyCount() - places.size();
  }

  final State state() {
    return state;
  }

  final void become(State next) {
    State former = state;
    state = next;
    for (Place place : places) {
      place.onStateChanged(former, next);
    }
  }

  /** Whether a timeout or CLIENT UNBLOCK must wait for the result of work on the client. */
  final boolean isBusy() {
    return state != State.IDLE || isFirst;
  }

  /** A batch with only the client's command. */
  public final CommandBatch batch() {
    return batch;
  }

  /** Replaces the command by one with the same keys in the same positions. */
  final void rewrite(CommandBatch rewritten) {
    batch = rewritten;
    args = rewritten.arguments(0);
  }

  final DispatchedClient client() {
    return client;
  }

  final BlockingRequest asked() {
    return asked;
  }

  final CommandSpec spec() {
    return batch.spec(0);
  }

  /** Any thread may read the result. */
  final Arguments args() {
    return args;
  }

  final WaitedKey key(int keyIndex) {
    return WaitedKey.at(asked.firstKey() + keyIndex, args, database);
  }

  final int database() {
    return database;
  }

  final RaftLoopRequest request() {
    return new RaftLoopRequest(client, spec(), args, database, batch.version(0), batch.isSilent(0));
  }
}
