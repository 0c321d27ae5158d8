package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.server.cluster.leadership.Leadership;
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
  private final LeaderAvailability leader;
  private final AppliedView applied;
  private final Set<DispatchedClient> withoutLeader = new LinkedHashSet<>();
  private final Set<DispatchedClient> awaitingProgress = new LinkedHashSet<>();
  private final Set<DispatchedClient> awaitingTick = new LinkedHashSet<>();

  /** Whether {@link #awaitingProgress} has a client. The apply thread reads this. */
  private volatile boolean isAnyAwaitingProgress;

  HeldClients(Executor loop, LeaderAvailability leader, AppliedView applied) {
    this.loop = loop;
    this.leader = leader;
    this.applied = applied;
    applied.onProgress(
        () -> {
          if (isAnyAwaitingProgress) {
            loop.execute(this::resumeAwaitingProgress);
          }
        });
    leader.view().onChange(() -> loop.execute(this::resumeWithoutLeader));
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
      case AWAITS_TICK -> awaitingTick.add(client);
      case AWAITS_SCRIPT_FLAGS ->
          requireNonNull(client.scriptLookup).flags().thenRun(() -> loop.execute(client::wake));
      case AWAITS_RATE, AWAITS_SOCKET ->
          throw new IllegalArgumentException("only a connection holds for " + outcome);
    }
    return outcome;
  }

  private void awaitProgress(DispatchedClient client, AppliedView.Point reached) {
    awaitingProgress.add(client);
    isAnyAwaitingProgress = true;
    // The apply thread may have checked just before this client was held.
    if (!applied.present().equals(reached)) {
      loop.execute(this::resumeAwaitingProgress);
    }
  }

  /**
   * To be called regularly. Resumes clients that have waited long enough, so that they get an
   * error.
   */
  void onTick() {
    resumeAwaitingProgress();
    resume(awaitingTick);
    Leadership present = leader.present();
    if (!withoutLeader.isEmpty() && !present.isKnown() && !leader.mayAwait(present)) {
      resumeWithoutLeader();
    }
  }

  private void resumeAwaitingProgress() {
    isAnyAwaitingProgress = false;
    resume(awaitingProgress);
  }

  private void resumeWithoutLeader() {
    resume(awaitingTick);
    resume(withoutLeader);
  }

  private static void resume(Collection<DispatchedClient> held) {
    List<DispatchedClient> resumed = new ArrayList<>(held);
    held.clear();
    resumed.forEach(DispatchedClient::wake);
  }
}
