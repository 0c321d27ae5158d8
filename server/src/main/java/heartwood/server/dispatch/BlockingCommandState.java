package heartwood.server.dispatch;

import heartwood.server.dispatch.BlockedClient.Ending;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state of a blocking command that the client's own node keeps across leader changes. Confined
 * to the client's event loop.
 */
final class BlockingCommandState {
  private final long beginNanos;
  private final long timeoutMillis;

  /** What CLIENT UNBLOCK has asked for. The leader may die before it ends the wait. */
  @Nullable Ending ending;

  /**
   * @param timeoutMillis the timeout, or 0 for none
   */
  BlockingCommandState(long beginNanos, long timeoutMillis) {
    this.beginNanos = beginNanos;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * The remaining timeout to send to the next leader, or 0 for none. A wait that is already over
   * gets one millisecond, because only a leader can confirm that there is no element.
   */
  long restMillis(long nowNanos) {
    if (ending != null) {
      return 1;
    }
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - beginNanos);
    return timeoutMillis == 0 ? 0 : Math.max(1, timeoutMillis - waitedMillis);
  }
}
