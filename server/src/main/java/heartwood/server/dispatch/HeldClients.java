package heartwood.server.dispatch;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.leadership.LeaderWait;
import heartwood.server.leadership.Leadership;
import heartwood.server.leadership.LeadershipView;
import heartwood.server.replication.apply.AppliedView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Keeps clients whose next command has to wait for a leader or for a future moment. Later they are
 * resumed, and dispatch the command again. Confined to an event loop.
 */
final class HeldClients {
  private final Executor loop;
  private final LeadershipView leadership;
  private final AppliedView applied;
  private final LeaderWait leaderWait;

  private final ArrayDeque<DispatchedClient> withoutLeader = new ArrayDeque<>();
  private final ArrayDeque<DispatchedClient> aheadOfTime = new ArrayDeque<>();
  private final Set<DispatchedClient> retrying = new LinkedHashSet<>();

  /** Whether any client waits for a future moment. The apply thread reads this. */
  private volatile boolean hasAheadOfTime;

  HeldClients(
      Executor loop, LeadershipView leadership, AppliedView applied, LeaderWait leaderWait) {
    this.loop = loop;
    this.leadership = leadership;
    this.applied = applied;
    this.leaderWait = leaderWait;
    applied.onProgress(
        () -> {
          if (hasAheadOfTime) {
            loop.execute(this::resumeAheadOfTime);
          }
        });
    leadership.onChange(() -> loop.execute(this::resumeWithoutLeader));
  }

  /**
   * Holds a client until there is a leader. Returns false if the time limit for that has already
   * passed.
   */
  boolean tryHoldForLeader(DispatchedClient client, Leadership present) {
    if (leaderWait.isOver(present.sinceNanos())) {
      return false;
    }
    withoutLeader.addLast(client);
    return true;
  }

  /**
   * Holds a client's read until a new cluster has its initial state. Returns false if the client
   * was not held. The first leader sends the first entry at once, so the time limit is the same as
   * for waiting for a leader.
   */
  boolean tryHoldForFirstEntry(DispatchedClient client) {
    AppliedView.Point reached = applied.present();
    if (applied.isBorn() || leaderWait.isOver(leadership.present().sinceNanos())) {
      return false;
    }
    holdForMoment(client, reached);
    return true;
  }

  /** Holds a client until another node leads, or until the next {@link #onTick}. */
  void holdForRetry(DispatchedClient client) {
    retrying.add(client);
  }

  /** Holds a client until this node has applied more, or until the next {@link #onTick}. */
  void holdBriefly(DispatchedClient client) {
    holdForMoment(client, applied.present());
  }

  /**
   * @param reached how far the log was applied when the client was found to be too early
   */
  void holdForMoment(DispatchedClient client, AppliedView.Point reached) {
    aheadOfTime.addLast(client);
    hasAheadOfTime = true;
    if (!applied.present().equals(reached)) {
      loop.execute(
          this::resumeAheadOfTime); // The apply thread may have checked just before this client was
      // held.
    }
  }

  /**
   * To be called regularly. Resumes clients that have waited long enough, so that they get an
   * error.
   */
  void onTick() {
    resumeAheadOfTime();
    resume(retrying);
    Leadership present = leadership.present();
    if (!withoutLeader.isEmpty() && !present.isKnown() && leaderWait.isOver(present.sinceNanos())) {
      resumeWithoutLeader();
    }
  }

  private void resumeAheadOfTime() {
    hasAheadOfTime = false;
    resume(aheadOfTime);
  }

  private void resumeWithoutLeader() {
    resume(retrying);
    resume(withoutLeader);
  }

  private static void resume(Collection<DispatchedClient> held) {
    List<DispatchedClient> resumed = new ArrayList<>(held);
    held.clear();
    resumed.forEach(client -> client.inFlight().goOn());
  }
}
