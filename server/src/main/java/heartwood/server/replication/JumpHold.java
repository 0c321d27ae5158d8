package heartwood.server.replication;

import java.util.concurrent.TimeUnit;

/**
 * Decides when log time may follow a large jump of the wall clocks. A wrong date would expire keys
 * and history for good, so a jump must first last for a while. Not thread-safe.
 */
final class JumpHold {
  /** Log time follows a jump up to this size at once. */
  static final long MAX_FREE_MILLIS = TimeUnit.DAYS.toMillis(1) + LogClock.TOLERANCE_MILLIS;

  static final long HOLD_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /** The size of the present jump when it was first seen; 0 if there is none. */
  private long firstJumpMillis;

  /** When that was, by the monotonic clock. */
  private long sinceMillis;

  private long heldMillis;

  /**
   * @param jumpMillis how far the wall clocks are ahead of log time now
   */
  void update(long jumpMillis, long monotonicMillis) {
    if (jumpMillis <= MAX_FREE_MILLIS) {
      firstJumpMillis = 0;
    } else if (jumpMillis > firstJumpMillis + MAX_FREE_MILLIS) { // A further jump waits again.
      firstJumpMillis = jumpMillis;
      sinceMillis = monotonicMillis;
    }
    boolean isHeld = firstJumpMillis > 0 && monotonicMillis - sinceMillis < HOLD_MILLIS;
    heldMillis = isHeld ? jumpMillis : 0;
  }

  /** The jump that log time must not follow yet; 0 if there is none. */
  long heldMillis() {
    return heldMillis;
  }
}
