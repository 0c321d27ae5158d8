package heartwood.server.net.connection;

import heartwood.server.cluster.leadership.LeadershipView;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the <i>standstills</i> of a node: the times that its process was stopped, swapped out or
 * collecting garbage for so long that another node may have become the master. Its clients may have
 * timed out meanwhile, and written newer values there. Thread-safe.
 *
 * <p>Whichever thread runs first afterwards finds the standstill, because the last tick of Raft is
 * too old. A node without peers has none: no other node can have taken its clients.
 */
public final class StandstillDetector {
  private static final Logger logger = LoggerFactory.getLogger(StandstillDetector.class);

  /**
   * The shortest standstill. An idle node ticks only every 100 ms, so a much lower limit would
   * count its sleep as one.
   */
  private static final long MIN_LIMIT_MILLIS = 300;

  private final LongSupplier clockNanos;
  private final LeadershipView leadership;
  private final long limitNanos;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Whether the node had peers at its last tick. Without any, it may sleep for a second. */
  private volatile boolean hadPeers;

  private volatile boolean isStopped;

  /** When the process was last seen running. Invariant: it is written after {@link #count}. */
  private volatile long lastNanos;

  private volatile long count;

  /**
   * @param limitMillis how long a master may be silent before the leader names another one
   */
  public StandstillDetector(LongSupplier clockNanos, LeadershipView leadership, long limitMillis) {
    this.clockNanos = clockNanos;
    this.leadership = leadership;
    limitNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(MIN_LIMIT_MILLIS, limitMillis));
  }

  /** The listener is called after each standstill, on any thread. */
  void onStandstill(Runnable listener) {
    listeners.add(listener);
  }

  /** To be called with each tick of Raft. Nothing is counted before the first call. */
  public synchronized void tick() {
    long nowNanos = clockNanos.getAsLong();
    if (isOverdue(nowNanos)) {
      long before = count;
      count = before + 1;
      logger.warn(
          "process stood still, dropping the writes that waited for it stoppedMs={}",
          TimeUnit.NANOSECONDS.toMillis(nowNanos - lastNanos));
      listeners.forEach(Runnable::run);
    }
    lastNanos = nowNanos;
    hadPeers = !leadership.isAlone();
  }

  /** No more ticks will come, because the node is stopping. */
  public void stop() {
    isStopped = true;
  }

  /** The number of standstills up to now. */
  long count() {
    if (isOverdue(clockNanos.getAsLong())) {
      tick();
    }
    return count;
  }

  private boolean isOverdue(long nowNanos) {
    return hadPeers && nowNanos - lastNanos >= limitNanos && !isStopped;
  }
}
