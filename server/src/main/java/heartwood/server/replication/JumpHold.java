package heartwood.server.replication;

import heartwood.raft.node.NodeClock;
import java.util.concurrent.TimeUnit;

/**
 * Decides when log time may follow a large jump of the wall clocks. A wrong date would expire keys
 * for good, so a jump must first last for a while, unless a suspend of this machine explains it.
 * Not thread-safe.
 */
final class JumpHold {
  /** Log time follows a jump up to this size at once. */
  static final long MAX_FREE_MILLIS = TimeUnit.DAYS.toMillis(1) + LogClock.TOLERANCE_MILLIS;

  static final long HOLD_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /** A small machine often boots with an old date, and gets the right one within this time. */
  private static final long BOOT_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private final NodeClock clock;
  private final long startMillis;
  private boolean isAlone;

  /**
   * The part of {@link NodeClock#suspendedMillis} that log time has already caught up with, and
   * that therefore cannot explain a new jump.
   */
  private long forgottenMillis;

  /** The size of the current jump when it was first seen; 0 if there is none. */
  private long firstJumpMillis;

  /** When the hold of that jump ends, by the monotonic clock. */
  private long untilMillis;

  private long heldMillis;

  JumpHold(NodeClock clock) {
    this.clock = clock;
    forgottenMillis = clock.suspendedMillis();
    startMillis = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }

  void setAlone(boolean isAlone) {
    this.isAlone = isAlone;
  }

  /** Called with a {@link NodeClock#suspendedMillis} that log time has caught up with. */
  void forgetSuspends(long suspendedMillis) {
    forgottenMillis = suspendedMillis;
  }

  /**
   * @param jumpMillis how far the wall clocks are ahead of log time now
   */
  void update(long jumpMillis, long monotonicMillis) {
    if (jumpMillis <= MAX_FREE_MILLIS || (isAlone && monotonicMillis - startMillis < BOOT_MILLIS)) {
      firstJumpMillis = 0;
    } else if (jumpMillis > firstJumpMillis + MAX_FREE_MILLIS) { // A further jump waits again.
      firstJumpMillis = jumpMillis;
      long unexplainedMillis = jumpMillis - (clock.suspendedMillis() - forgottenMillis);
      untilMillis = monotonicMillis + (unexplainedMillis > MAX_FREE_MILLIS ? HOLD_MILLIS : 0);
    }
    boolean isHeld = firstJumpMillis > 0 && monotonicMillis < untilMillis;
    heldMillis = isHeld ? jumpMillis : 0;
  }

  /** The jump that log time must not follow yet; 0 if there is none. */
  long heldMillis() {
    return heldMillis;
  }
}
