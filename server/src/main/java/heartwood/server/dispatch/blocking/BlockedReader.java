package heartwood.server.dispatch.blocking;

import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.command.BlockingRequest;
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

  BlockedReader(Shared shared, CommandBatch batch, BlockingRequest asked) {
    super(batch, asked);
    this.shared = shared;
    this.sinceMillis = shared.execution().nowMillis();
  }

  /** Reads for the first time. The client waits if there is nothing. */
  void begin(RaftNode node) {
    become(State.RUNNING);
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
   * The entry that is about to be proposed may add to one of the keys, so reading right after it
   * saves a check. A read visits all keys, so after a wrong guess only checks wake the client.
   */
  void serveOnGuess() {
    if (state() == State.IDLE && !hasGuessed) {
      hasGuessed = true;
      become(State.RUNNING);
      shared.raftLoop().execute(() -> shared.writes().afterOpenEntries(() -> read(false)));
    }
  }

  @Override
  void serve() {
    become(State.RUNNING);
    shared.apply().execute(() -> read(false));
  }

  /** On the apply thread. The command does not change while the client is running. */
  private void read(boolean isFirstRead) {
    shared
        .execution()
        .readBlocked(
            batch(),
            isFirstRead,
            sinceMillis,
            rest -> shared.raftLoop().execute(() -> onRead(rest)),
            () -> shared.raftLoop().execute(() -> shared.waiters().giveBack(this)));
  }

  /**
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
    places.forEach(place -> place.queue.isExhausted = true);
    shared.waiters().rest(this);
  }
}
