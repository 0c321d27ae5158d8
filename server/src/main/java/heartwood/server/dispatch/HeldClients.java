package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.apply.AppliedView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Registers the wake-up of each client whose next command the dispatcher holds. {@link Outcome} has
 * the reasons. A client is in each set once, however often it is held. Confined to an event loop.
 */
final class HeldClients {
  private final Executor loop;
  private final LeadershipView leadership;
  private final AppliedView applied;
  private final LeaderWait leaderWait;

  private final Set<DispatchedClient> withoutLeader = new LinkedHashSet<>();
  private final Set<DispatchedClient> aheadOfTime = new LinkedHashSet<>();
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

  /** Whether a command may still wait for a leader. */
  boolean mayAwaitLeader(Leadership present) {
    return !leaderWait.isOver(present.sinceNanos());
  }

  /**
   * Whether a read must wait until a new cluster has its initial state. The first leader sends the
   * first entry at once, so the time limit is the same as for waiting for a leader.
   */
  boolean mustAwaitFirstEntry() {
    return !applied.isBorn() && mayAwaitLeader(leadership.present());
  }

  /**
   * Arranges that a client is woken, unless its command was taken. Returns the outcome.
   *
   * @param reached how far the log was applied before the command was dispatched
   */
  Outcome register(DispatchedClient client, Outcome outcome, AppliedView.Point reached) {
    switch (outcome) {
      case TAKEN, AWAITS_CLOSE -> {}
      case AWAITS_PUSHES -> {} // PublisherQueue has the client.
      case AWAITS_REPLIES ->
          client.ensure(client.unansweredCount() > 0, "a reply will wake the held command");
      case AWAITS_LEADER -> withoutLeader.add(client);
      case AWAITS_PROGRESS -> awaitProgress(client, reached);
      case AWAITS_TICK -> retrying.add(client);
      case AWAITS_SCRIPT_FLAGS ->
          requireNonNull(client.scriptLookup).flags().thenRun(() -> loop.execute(client::wake));
      case AWAITS_RATE, AWAITS_SOCKET ->
          throw new IllegalArgumentException("only a connection holds for " + outcome);
    }
    return outcome;
  }

  private void awaitProgress(DispatchedClient client, AppliedView.Point reached) {
    aheadOfTime.add(client);
    hasAheadOfTime = true;
    // The apply thread may have checked just before this client was held.
    if (!applied.present().equals(reached)) {
      loop.execute(this::resumeAheadOfTime);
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
    resumed.forEach(DispatchedClient::wake);
  }
}
