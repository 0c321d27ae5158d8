package heartwood.server.dispatch.consensus;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.read.Reads;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes linearizable reads of clients that have no unanswered writes. A leader first makes sure
 * that it still leads. A follower first asks its leader how far it must apply the log. Confined to
 * the raft loop, except where a method says any thread.
 *
 * <p>Reads change nothing, so a failed read is tried again, for as long as a command may wait for a
 * leader. A leader that was deposed answers it as a follower then. Later reads wait behind it,
 * since they may be of the same client.
 */
public final class ReadPath {
  private final RaftNode node;
  private final Executor apply;
  private final BatchCompletion completion;
  private final BooleanSupplier isOnForFollowers;
  private final LeaderWait leaderWait;
  private final ArrayDeque<Asked> parked = new ArrayDeque<>();

  /** A batch with more reads than this is left to the apply thread. */
  private static final int MAX_QUICK_READS = 64;

  private static final long LATE_LOG_TIME_NANOS = 3_000_000;

  /** Work for the apply thread, once this node has applied everything that was committed. */
  private interface Work {
    void run(Reads.Mode mode);

    /** No leader said in time what is committed. */
    void fail();

    boolean isQuick();

    int count();
  }

  private record Asked(Work work, @Nullable NodeId peer, long term, long sinceNanos) {}

  /**
   * @param isOnForFollowers whether followers may answer reads themselves
   */
  public ReadPath(
      RaftNode node,
      Executor apply,
      BatchCompletion completion,
      BooleanSupplier isOnForFollowers,
      LeaderWait leaderWait) {
    this.node = node;
    this.apply = apply;
    this.completion = completion;
    this.isOnForFollowers = isOnForFollowers;
    this.leaderWait = leaderWait;
  }

  /** Whether a follower answers reads of its proxy port itself. Any thread. */
  public boolean isOnForFollowers() {
    return isOnForFollowers.getAsBoolean();
  }

  /**
   * Whether the newest applied timestamp is often too old for TTL, because a commit takes long. Any
   * thread.
   */
  public boolean isLogTimeLate() {
    return node.distanceNanos() >= LATE_LOG_TIME_NANOS;
  }

  /**
   * Takes a batch of reads.
   *
   * @param peer the node that has forwarded all of them, or null
   * @param term the term in which it did so, or 0
   */
  public void read(CommandBatch batch, @Nullable NodeId peer, long term) {
    take(
        peer,
        term,
        new Work() {
          @Override
          public void run(Reads.Mode mode) {
            completion.read(batch, mode);
          }

          @Override
          public void fail() {
            completion.readsNotExecuted(batch);
          }

          @Override
          public boolean isQuick() {
            return batch.isQuick(MAX_QUICK_READS);
          }

          @Override
          public int count() {
            return batch.count();
          }
        });
  }

  /**
   * Waits until this node has applied everything that is committed now. Then the apply thread runs
   * one of the two actions.
   */
  public void catchUp(Runnable onDone, Runnable onFailed) {
    take(
        null,
        0,
        new Work() {
          @Override
          public void run(Reads.Mode mode) {
            onDone.run();
          }

          @Override
          public void fail() {
            onFailed.run();
          }

          @Override
          public boolean isQuick() {
            return true;
          }

          @Override
          public int count() {
            return 1;
          }
        });
  }

  private void take(@Nullable NodeId peer, long term, Work work) {
    Asked asked = new Asked(work, peer, term, leaderWait.nowNanos());
    if (!parked.isEmpty()) {
      parked.addLast(asked);
    } else {
      ask(asked);
    }
  }

  /** To be called once a tick. */
  public void tick() {
    if (!needsTicks()) {
      return;
    }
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

  public boolean needsTicks() {
    return !parked.isEmpty();
  }

  private void ask(Asked asked) {
    Reads.Mode mode = mode();
    ReadRequest request =
        new ReadRequest() {
          @Override
          public void ready() {
            asked.work().run(mode);
          }

          @Override
          public void failed() {
            park(asked);
          }

          @Override
          public boolean isQuick() {
            return asked.work().isQuick();
          }

          @Override
          public int count() {
            return asked.work().count();
          }
        };
    NodeId peer = asked.peer();
    if (peer == null) {
      node.readIndex(request);
    } else {
      node.readIndex(request, peer, asked.term());
    }
  }

  private Reads.Mode mode() {
    if (!node.isLeader()) {
      return Reads.Mode.FOLLOWER;
    }
    Configuration configuration = node.core().configuration();
    boolean isAlone =
        configuration.members().size() == 1 && configuration.isVoter(node.core().self());
    return isAlone ? Reads.Mode.ALONE : Reads.Mode.LEADER;
  }

  private void park(Asked asked) {
    if (leaderWait.isOver(asked.sinceNanos())) {
      apply.execute(asked.work()::fail);
    } else {
      parked.addLast(asked);
    }
  }
}
