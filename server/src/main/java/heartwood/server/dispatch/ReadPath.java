package heartwood.server.dispatch;

import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.replication.CommandBatch;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Takes linearizable reads of clients that have no unanswered writes. A leader first makes sure
 * that it still leads. A follower first asks its leader how far it must apply the log. Confined to
 * the raft loop, except where a method says any thread.
 *
 * <p>Reads change nothing, so a failed read is tried again, for as long as a command may wait for a
 * leader. A leader that was deposed answers it as a follower then. Later reads wait behind it,
 * since they may be of the same client.
 */
final class ReadPath {
  private final RaftNode node;
  private final Executor apply;
  private final BatchCompletion ends;
  private final BooleanSupplier isWanted;
  private final LeaderWait leaderWait;
  private final ArrayDeque<Asked> parked = new ArrayDeque<>();

  /** A batch with more reads than this is left to the apply thread. */
  private static final int MAX_QUICK_READS = 64;

  private record Asked(CommandBatch batch, long sinceNanos) {}

  /**
   * @param isWanted whether followers may answer reads themselves
   */
  ReadPath(
      RaftNode node,
      Executor apply,
      BatchCompletion ends,
      BooleanSupplier isWanted,
      LeaderWait leaderWait) {
    this.node = node;
    this.apply = apply;
    this.ends = ends;
    this.isWanted = isWanted;
    this.leaderWait = leaderWait;
  }

  /** Whether a follower answers reads of its proxy port itself. Any thread. */
  boolean isWanted() {
    return isWanted.getAsBoolean();
  }

  /** Takes a batch of reads. */
  void read(CommandBatch batch) {
    Asked asked = new Asked(batch, leaderWait.nowNanos());
    if (!parked.isEmpty()) {
      parked.addLast(asked);
    } else {
      ask(asked);
    }
  }

  /** To be called once a tick. */
  void tick() {
    List<Asked> again = List.copyOf(parked);
    parked.clear();
    for (Asked asked : again) {
      if (parked.isEmpty()) {
        ask(asked);
      } else {
        park(asked);
      }
    }
  }

  private void ask(Asked asked) {
    boolean isLeader = node.isLeader();
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            if (isLeader) {
              ends.execute(asked.batch());
            } else {
              ends.executeAtFollower(asked.batch());
            }
          }

          @Override
          public void failed() {
            park(asked);
          }

          @Override
          public boolean isQuick() {
            return asked.batch().isQuick(MAX_QUICK_READS);
          }

          @Override
          public int count() {
            return asked.batch().count();
          }
        });
  }

  private void park(Asked asked) {
    if (leaderWait.isOver(asked.sinceNanos())) {
      apply.execute(() -> ends.readsNotExecuted(asked.batch()));
    } else {
      parked.addLast(asked);
    }
  }
}
