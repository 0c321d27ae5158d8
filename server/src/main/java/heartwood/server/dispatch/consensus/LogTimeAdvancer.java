package heartwood.server.dispatch.consensus;

import heartwood.raft.node.RaftNode;
import heartwood.server.cluster.leadership.LeaderWait;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Advances log time for reads that wait for it. A leader proposes an entry for that, and a follower
 * asks its leader to do so. The entry or the leader may be lost, so this class asks again until log
 * time has advanced, or until the reads have waited as long as a command may. Confined to the raft
 * loop.
 */
public final class LogTimeAdvancer {
  private static final int ASK_AGAIN_TICKS = 5;

  private final RaftNode node;
  private final WritePath writePath;
  private final Executor apply;
  private final BatchCompletion completion;
  private final BooleanSupplier isWanted;
  private final LeaderWait leaderWait;

  /** Whether reads are waiting for log time to advance. */
  private boolean isAsking;

  private long wantedMillis;

  private long askedSinceNanos;
  private int ticks;

  /**
   * @param isWanted whether reads still wait for log time to advance
   * @param leaderWait after this time the reads fail
   */
  public LogTimeAdvancer(
      RaftNode node,
      WritePath writePath,
      Executor apply,
      BatchCompletion completion,
      BooleanSupplier isWanted,
      LeaderWait leaderWait) {
    this.node = node;
    this.writePath = writePath;
    this.apply = apply;
    this.completion = completion;
    this.isWanted = isWanted;
    this.leaderWait = leaderWait;
  }

  /** Requests an entry with at least this timestamp, because reads on this node wait for it. */
  public void want(long atLeastMillis) {
    isAsking = true;
    wantedMillis = atLeastMillis;
    askedSinceNanos = leaderWait.nowNanos();
    ticks = 0;
    ask();
  }

  /** To be called once a tick. */
  public void tick() {
    if (!isAsking) {
      return;
    }
    if (!isWanted.getAsBoolean()) {
      isAsking = false;
      return;
    }
    boolean isDue = ++ticks % ASK_AGAIN_TICKS == 0;
    if (node.isLeader() && (!isDue || writePath.isMovingTime())) {
      return; // An entry takes a while to be committed and applied.
    }
    if (leaderWait.isOver(askedSinceNanos)) {
      isAsking = false;
      apply.execute(completion::timeStandsStill);
    } else if (isDue) {
      ask();
    }
  }

  public boolean needsTicks() {
    return isAsking;
  }

  private void ask() {
    if (node.isLeader()) {
      writePath.proposeTime(wantedMillis);
    } else {
      node.requestTime();
    }
  }
}
