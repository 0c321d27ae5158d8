package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.pubsub.MessagePace;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.CommitListeners;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds PUBLISH and SPUBLISH while {@link MessagePace} says so, and lets their clients go on in the
 * order in which they came. Confined to an event loop.
 *
 * <p>A held command stays in its client's input buffer, so it takes no memory from pending writes.
 * A forwarded one stays in its link's queue, which the follower's own window bounds. A timer runs
 * only while clients wait. It is simpler than wake-ups from each loop and each peer, and the queued
 * messages keep the subscribers busy in the meantime.
 */
final class PublisherQueue {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final LoopThreads threads;
  private final MessageExchange exchange;
  private final MessagePace pace;
  private final LeadershipView leadership;
  private final CommitListeners listeners;
  private final Set<DispatchedClient> waiting = new LinkedHashSet<>();

  /** The client that is being woken. It may publish although others still wait. */
  private @Nullable DispatchedClient resumed;

  private boolean isTimerSet;

  PublisherQueue(
      LoopThreads threads,
      MessageExchange exchange,
      LeadershipView leadership,
      CommitListeners listeners) {
    this.threads = threads;
    this.exchange = exchange;
    this.leadership = leadership;
    this.listeners = listeners;
    pace = exchange.pace();
  }

  /** Returns why a command must wait, or null if it may be sent now. */
  @Nullable Outcome hold(DispatchedClient client, CommandSpec spec, Request request) {
    if (!spec.publishes()) {
      return null;
    }
    // A message behind a slow command stays unanswered as long. It must not stop all publishers.
    if (!client.inFlight().hasOnlyMessages()
        && !pace.fitsHalfWindow(CommandBatch.commandBytes(request))) {
      return Outcome.AWAITS_REPLIES;
    }
    if ((waiting.isEmpty() || client.equals(resumed)) && pace.isOpen()) {
      return null;
    }
    if (waiting.add(client)) {
      pace.onDelayed();
    }
    retryLater();
    return Outcome.AWAITS_PUSHES;
  }

  /** If the command that was just sent publishes, counts its bytes until it is answered. */
  void onSent(DispatchedClient client, CommandSpec spec, Request request) {
    if (spec.publishes()) {
      client.inFlight().countMessage(pace, CommandBatch.commandBytes(request));
    }
  }

  /**
   * Whether a write that may publish must wait until the client's earlier PUBLISH is answered. A
   * write's messages reach the followers in the log, and that of PUBLISH on a link of its own, so
   * they could change places.
   */
  boolean couldOvertakeMessage(DispatchedClient client, CommandSpec write) {
    return client.inFlight().hasMessage()
        && !leadership.isAlone()
        && (write.carried() != null
            || write.has(CommandTrait.RUNS_SCRIPT)
            || write.has(CommandTrait.TAKES_EFFECT_LOCALLY)
            || listeners.isNotifying());
  }

  private void retryLater() {
    if (!isTimerSet && !waiting.isEmpty()) {
      isTimerSet = true;
      threads.timer().accept(this::retry, RETRY_NANOS);
      if (exchange.needsPoll()) {
        threads.apply().execute(exchange::poll);
      }
    }
  }

  private void retry() {
    isTimerSet = false;
    for (int left = waiting.size(); left > 0 && pace.isOpen(); left--) {
      DispatchedClient next = waiting.iterator().next();
      waiting.remove(next);
      resumed = next;
      next.wake();
    }
    resumed = null;
    retryLater();
  }
}
