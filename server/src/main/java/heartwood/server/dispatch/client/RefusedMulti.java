package heartwood.server.dispatch.client;

import java.util.concurrent.TimeUnit;

/**
 * Remembers a refused MULTI. The commands after it are refused too, because a transaction must not
 * run in part. Clients send MULTI, the commands and EXEC together, so the commands arrive before
 * the client knows about the refusal. They are refused until EXEC or DISCARD, just as Redis refuses
 * a transaction that has an error in it. Confined to the client's event loop.
 *
 * <p>A client that waits for each reply knows about the refusal. It may go on without a
 * transaction, and then no EXEC comes. So a pause between two commands also ends the refused
 * transaction.
 */
public final class RefusedMulti {
  /** Longer than the gap between two packets of a pipeline, even if one must be sent again. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private boolean isOpen;

  /** When the client last sent something, by its event loop's clock. */
  private long sentNanos;

  /** MULTI itself was refused. */
  public void begin(long nowNanos) {
    isOpen = true;
    sentNanos = nowNanos;
  }

  public boolean isOpen() {
    return isOpen;
  }

  /**
   * The client has sent something.
   *
   * @param isFirst whether everything that it sent before has been dispatched; if not, this node
   *     may have caused the pause
   */
  public void onSent(long nowNanos, boolean isFirst) {
    if (isOpen && isFirst && nowNanos - sentNanos >= PAUSE_NANOS) {
      isOpen = false;
    }
    sentNanos = nowNanos;
  }

  public void end() {
    isOpen = false;
  }
}
