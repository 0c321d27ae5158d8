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

  /** The reads that have failed, and those that came after them. Each tick retries them. */
  private final ArrayDeque<PendingRead> parked = new ArrayDeque<>();

  private static final long LATE_LOG_TIME_NANOS = 3_000_000;

  /** Work that waits for a read index. It is offered to Raft again after each failure. */
  private abstract class PendingRead implements ReadRequest {
    private final @Nullable NodeId peer;
    private final long term;
    private final long sinceNanos = leaderWait.nowNanos();

    /** This node's role when it last asked for the read index. */
    Reads.Mode mode = Reads.Mode.LEADER;

    PendingRead(@Nullable NodeId peer, long term) {
      this.peer = peer;
      this.term = term;
    }

    /** No leader has given a read index in time. Runs on the apply thread. */
    abstract void giveUp();

    @Override
    public final void failed() {
      park(this);
    }
  }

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
   * Whether a commit takes so long that the last applied timestamp is often too old for commands
   * such as TTL. Any thread.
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
    askOrPark(
        new PendingRead(peer, term) {
          @Override
          public void ready() {
            completion.read(batch, mode);
          }

          @Override
          void giveUp() {
            completion.readsNotExecuted(batch);
          }

          @Override
          public boolean isQuick() {
            return completion.tryAdmitInline(batch);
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
    askOrPark(
        new PendingRead(null, 0) {
          @Override
          public void ready() {
            onDone.run();
          }

          @Override
          void giveUp() {
            onFailed.run();
          }

          @Override
          public boolean isQuick() {
            return true;
          }
        });
  }

  private void askOrPark(PendingRead read) {
    if (parked.isEmpty()) {
      askForReadIndex(read);
    } else {
      parked.addLast(read);
    }
  }

  /** To be called once a tick. */
  public void tick() {
    if (!needsTicks()) {
      return;
    }
    List<PendingRead> again = List.copyOf(parked);
    parked.clear();
    for (PendingRead read : again) {
      if (parked.isEmpty()) {
        askForReadIndex(read);
      } else {
        park(read);
      }
    }
  }

  public boolean needsTicks() {
    return !parked.isEmpty();
  }

  private void askForReadIndex(PendingRead read) {
    read.mode = currentMode();
    NodeId peer = read.peer;
    if (peer == null) {
      node.readIndex(read);
    } else {
      node.readIndex(read, peer, read.term);
    }
  }

  private Reads.Mode currentMode() {
    if (!node.isLeader()) {
      return Reads.Mode.FOLLOWER;
    }
    Configuration configuration = node.core().configuration();
    boolean isAlone =
        configuration.members().size() == 1 && configuration.isVoter(node.core().self());
    return isAlone ? Reads.Mode.ALONE : Reads.Mode.LEADER;
  }

  private void park(PendingRead read) {
    if (leaderWait.isOver(read.sinceNanos)) {
      apply.execute(read::giveUp);
    } else {
      parked.addLast(read);
    }
  }
}
