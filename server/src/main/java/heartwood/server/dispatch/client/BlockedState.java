package heartwood.server.dispatch.client;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a client waits for, as its own node knows it. A wait for elements outlasts a change of
 * leader. Confined to the client's event loop, except for its volatile fields.
 */
public final class BlockedState {
  /** How a wait ends without an element. */
  public enum Ending {
    TIMEOUT,
    ERROR
  }

  /** The sequence number of the current wait, or 0 if there is none. */
  private volatile long number;

  /** The keys of a wait that is forwarded to the leader; null for any other state. */
  public volatile @Nullable List<WaitedKey> forwardedKeys;

  private long lastNumber;
  private boolean isForElements;
  private long beginNanos;
  private long timeoutMillis;

  /** What CLIENT UNBLOCK has asked for. The leader may die before it ends the wait. */
  public @Nullable Ending ending;

  /** When the next command began to wait for a future moment, by the monotonic clock. */
  private @Nullable Long momentSinceNanos;

  public long number() {
    return number;
  }

  /** Begins a wait such as WAIT. */
  public void begin() {
    number = ++lastNumber;
  }

  /**
   * Begins a wait such as BLPOP.
   *
   * @param newTimeoutMillis 0 for none
   */
  public void beginForElements(long nowNanos, long newTimeoutMillis) {
    isForElements = true;
    beginNanos = nowNanos;
    timeoutMillis = newTimeoutMillis;
    ending = null;
    begin();
  }

  boolean isForElements() {
    return isForElements;
  }

  void end() {
    isForElements = false;
    if (number != 0) { // Writing a volatile field costs more than reading it.
      number = 0;
      forwardedKeys = null;
    }
  }

  /**
   * The remaining timeout to send to the next leader, or 0 for none. A wait that is already over
   * gets one millisecond, because only a leader can confirm that there is no element.
   */
  public long restMillis(long nowNanos) {
    if (ending != null) {
      return 1;
    }
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - beginNanos);
    return timeoutMillis == 0 ? 0 : Math.max(1, timeoutMillis - waitedMillis);
  }

  /** How long the next command has waited for a future moment. The first call starts the wait. */
  public long momentWaitNanos(long nowNanos) {
    if (momentSinceNanos == null) {
      momentSinceNanos = nowNanos;
    }
    return nowNanos - momentSinceNanos;
  }

  public void endMomentWait() {
    momentSinceNanos = null;
  }
}
