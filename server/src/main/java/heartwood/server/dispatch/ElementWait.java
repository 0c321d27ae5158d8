package heartwood.server.dispatch;

import heartwood.server.dispatch.BlockedClient.Ending;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a client's own node keeps of its blocking command, from one leader to the next. Confined to
 * the client's event loop.
 */
final class ElementWait {
  private final long beginNanos;
  private final long timeoutMillis;

  /** What CLIENT UNBLOCK has asked for. The leader may die before it ends the wait. */
  @Nullable Ending ending;

  /**
   * @param timeoutMillis 0: for ever
   */
  ElementWait(long beginNanos, long timeoutMillis) {
    this.beginNanos = beginNanos;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * The timeout for the next leader; 0: for ever. A wait that is over gets a millisecond, because
   * only a leader can say that there is no element.
   */
  long restMillis(long nowNanos) {
    if (ending != null) {
      return 1;
    }
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - beginNanos);
    return timeoutMillis == 0 ? 0 : Math.max(1, timeoutMillis - waitedMillis);
  }
}
