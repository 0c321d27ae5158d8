package heartwood.server.dispatch.blocking;

import heartwood.engine.command.BlockingRequest;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.dispatch.consensus.WritePath;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.BlockedExecution;
import java.util.Arrays;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A client in a blocking command that only reads, such as XREAD. It reads again when one of its
 * keys has something for it. These reads are not written to the log. Confined to the raft loop.
 *
 * <p>Each answer is linearizable. The first read proves that this node leads. Later ones see a
 * state that this node has applied since, so it was the latest at some time during the wait.
 */
final class BlockedReader extends Waiter {
  /** What all readers of a node use. */
  record Shared(
      Executor raftLoop,
      Executor apply,
      WritePath writes,
      BlockedExecution execution,
      Waiters waiters) {}

  private final Shared shared;

  /** When the command arrived, by this node's clock. */
  private final long sinceMillis;

  private boolean hasGuessed;

  /** Whether the timeout or CLIENT UNBLOCK had already come when the last read began. */
  private boolean wasEnding;

  BlockedReader(Shared shared, CommandBatch batch, BlockingRequest asked) {
    super(batch, asked);
    this.shared = shared;
    this.sinceMillis = shared.execution().nowMillis();
  }

  /** Reads for the first time. The client waits if there is nothing. */
  void begin(RaftNode node) {
    becomeRunning();
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            read(true);
          }

          @Override
          public void failed() {
            shared.waiters().giveBack(BlockedReader.this);
          }
        });
  }

  /**
   * Reads again right after the entry that is about to be proposed, which may add to one of the
   * keys. That saves a check. It happens only once for each wait, because a read visits all keys.
   */
  void serveOnGuess() {
    if (state() == State.IDLE && !hasGuessed) {
      hasGuessed = true;
      becomeRunning();
      shared.raftLoop().execute(() -> shared.writes().afterOpenEntries(() -> read(false)));
    }
  }

  @Override
  void serve() {
    becomeRunning();
    shared.apply().execute(() -> read(false));
  }

  /**
   * Marks the queues as exhausted, because the coming read sees all writes that were signalled so
   * far. A key that is signalled later is checked after the read.
   */
  private void becomeRunning() {
    become(State.RUNNING);
    wasEnding = ending != null;
    places.forEach(place -> place.queue.isExhausted = true);
  }

  /** On the apply thread. The command does not change while the client is running. */
  private void read(boolean isFirstRead) {
    BlockedExecution.Attempt attempt =
        new BlockedExecution.Attempt(
            batch(),
            asked(),
            isFirstRead,
            sinceMillis,
            rest -> shared.raftLoop().execute(() -> onRead(rest)),
            () -> shared.raftLoop().execute(() -> shared.waiters().giveBack(this)));
    shared.execution().readBlocked(attempt);
  }

  /**
   * Takes the result of a read.
   *
   * @param rest the command with which the client keeps waiting, or null if the client was answered
   */
  private void onRead(@Nullable CommandBatch rest) {
    if (rest == null) {
      shared.waiters().remove(this);
      return;
    }
    if (rest != batch()) {
      byte[] command = Arrays.copyOf(rest.sideBytes(), rest.sideEnd(0));
      client().loop().execute(() -> client().onWaitResolved(command));
      rewrite(rest);
    }
    if (missingPlaceCount() > 0) {
      shared.waiters().addMissingPlaces(this);
    } else if (ending != null
        && !wasEnding
        && places.stream().anyMatch(place -> !place.queue.isExhausted)) {
      serve(); // This read may have missed a write from before the timeout.
    } else {
      shared.waiters().rest(this);
    }
  }
}
