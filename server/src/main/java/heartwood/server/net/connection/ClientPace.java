package heartwood.server.net.connection;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.acl.User;
import heartwood.server.threads.Loop;
import org.jspecify.annotations.Nullable;

/**
 * Delays the requests of one connection to the rate of its user. The client gets backpressure, and
 * no error. Confined to the event loop.
 */
final class ClientPace {
  /** A waiting request is looked at this often, so that a change of the limits takes effect. */
  private static final long MAX_SLEEP_NANOS = 200_000_000;

  private final Connections server;
  private final Loop loop;
  private final boolean isExempt;
  private final Runnable resume;

  /** The rates in which the next request has reserved its turn; null if it has not. */
  private @Nullable UserRates reservedIn;

  private long turnNanos;
  private boolean isSleeping;

  ClientPace(Connections server, Loop loop, PortKind portKind, Runnable resume) {
    this.server = server;
    this.loop = loop;
    this.isExempt = portKind == PortKind.SENTINEL;
    this.resume = resume;
  }

  /**
   * Whether the next request must wait. If so, the connection is resumed later. A request is
   * charged once, however often it is dispatched before {@link #onTaken}.
   */
  boolean mustWait(ClientState state, int requestBytes) {
    UserRates rates = server.rates();
    if (rates.isOff()) {
      return false;
    }
    long nowNanos = loop.nowNanos();
    if (reservedIn != rates) {
      RateBucket bucket = bucketOf(state, rates, nowNanos);
      long waitNanos = bucket == null ? 0 : bucket.reserve(requestBytes, nowNanos);
      reservedIn = rates;
      turnNanos = nowNanos + waitNanos;
      if (waitNanos > 0) {
        server.statistics().delayedCommands.increment();
      }
    }
    long leftNanos = turnNanos - nowNanos;
    if (leftNanos > 0 && !isSleeping) {
      isSleeping = true;
      loop.schedule(this::wake, Math.min(leftNanos, MAX_SLEEP_NANOS));
    }
    return leftNanos > 0;
  }

  private void wake() {
    isSleeping = false;
    resume.run();
  }

  void onTaken() {
    reservedIn = null;
  }

  /** Charges replies and pushed messages. */
  void onSent(ClientState state, int bytes) {
    UserRates rates = server.rates();
    if (!rates.isOff()) {
      long nowNanos = loop.nowNanos();
      RateBucket bucket = bucketOf(state, rates, nowNanos);
      if (bucket != null) {
        bucket.charge(bytes, nowNanos);
      }
    }
  }

  /** A client that has not logged in must not use up the rate of the default user. */
  private @Nullable RateBucket bucketOf(ClientState state, UserRates rates, long nowNanos) {
    return isExempt || !state.isAuthenticated() || state.login().number() == User.RESCUE.number()
        ? null
        : rates.bucketOf(state.login().name(), nowNanos);
  }
}
