package heartwood.server.dispatch;

import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.tracking.TrackingTable;
import heartwood.raft.node.NodeClock;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.concurrent.TimeUnit;

/**
 * Knows whether a client of any node would notice a late sweep: through keyspace notifications,
 * invalidations or the change feed. Other reads hide expired keys by themselves. Thread-safe.
 */
public final class ExpiryListeners {
  /**
   * How long a listener counts after it was last seen. That is longer than the pauses between a
   * peer's gossip, and between the reads of a feed.
   */
  private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ReplicatedKeyspace state;
  private final SubscriberRegistry subscribers;
  private final TrackingTable tracking;
  private final NodeClock clock;

  private volatile long localUntilNanos;
  private volatile long remoteUntilNanos;

  ExpiryListeners(
      ReplicatedKeyspace state,
      SubscriberRegistry subscribers,
      TrackingTable tracking,
      NodeClock clock) {
    this.state = state;
    this.subscribers = subscribers;
    this.tracking = tracking;
    this.clock = clock;
    localUntilNanos = clock.monotonicNanos();
    remoteUntilNanos = localUntilNanos;
  }

  /** Whether this node has had a listener recently. */
  public boolean areLocal() {
    long nowNanos = clock.monotonicNanos();
    if (state.feeds().takeUse() || tracking.isWanted() || hasSubscribers()) {
      localUntilNanos = nowNanos + HOLD_NANOS;
    }
    return nowNanos - localUntilNanos < 0;
  }

  private boolean hasSubscribers() {
    return state.listeners().isNotifying()
        && subscribers.nameCount(ChannelKind.CHANNEL) + subscribers.nameCount(ChannelKind.PATTERN)
            > 0;
  }

  /** Records whether a peer's gossip has reported listeners. */
  public void heard(boolean hasListeners) {
    if (hasListeners) {
      remoteUntilNanos = clock.monotonicNanos() + HOLD_NANOS;
    }
  }

  boolean exist() {
    return areLocal() || clock.monotonicNanos() - remoteUntilNanos < 0;
  }
}
