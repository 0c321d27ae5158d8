package heartwood.raft.node;

import java.util.function.LongSupplier;

/** The clocks of this machine. Any thread. */
public interface NodeClock {
  NodeClock SYSTEM = of(System::nanoTime, System::currentTimeMillis);

  /** A clock with other time sources, for tests that control the time. */
  static NodeClock of(LongSupplier monotonicNanos, LongSupplier wallMillis) {
    return new NodeClock() {
      @Override
      public long monotonicNanos() {
        return monotonicNanos.getAsLong();
      }

      @Override
      public long wallMillis() {
        return wallMillis.getAsLong();
      }
    };
  }

  /** A moment, read from both clocks. */
  record Moment(long nanos, long wallMillis) {}

  default Moment now() {
    return new Moment(monotonicNanos(), wallMillis());
  }

  /**
   * The time elapsed since a moment, according to whichever clock has advanced more. The monotonic
   * clock may stop while the machine is suspended, but the wall clock is correct after it wakes.
   */
  default long nanosSince(Moment moment) {
    long wallNanos = (wallMillis() - moment.wallMillis()) * 1_000_000;
    return Math.max(monotonicNanos() - moment.nanos(), wallNanos);
  }

  /** The monotonic clock. It never goes backwards, but may stop while the machine is suspended. */
  long monotonicNanos();

  /** The time of day. It may be set forward or back. */
  long wallMillis();

  /** The same clock in microseconds. */
  default long wallMicros() {
    return wallMillis() * 1000;
  }

  /**
   * Grows by the length of each suspend of the machine, if the system shows that. Only differences
   * have a meaning. It may read a file of {@code /proc}.
   */
  default long suspendedMillis() {
    return 0;
  }

  /**
   * How far a test has moved the wall clock forward to let time pass. Such a step counts as time in
   * which the node ran, and not as a change of the date.
   */
  default long advancedMillis() {
    return 0;
  }
}
