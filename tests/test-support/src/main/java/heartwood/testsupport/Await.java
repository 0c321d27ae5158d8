package heartwood.testsupport;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits until a condition holds, up to a time limit. Stateless. */
public final class Await {
  /** The usual limit, which is enough on a slow and busy machine. */
  public static final Duration BOUND = Duration.ofMinutes(2);

  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** More frequent checks would take CPU time from the nodes. */
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(16);

  private Await() {}

  public static void until(String what, BooleanSupplier condition) {
    until(what, BOUND, condition);
  }

  public static void until(Supplier<String> what, BooleanSupplier condition) {
    until(what, BOUND, condition);
  }

  /** Returns when the condition holds. Fails if it does not hold in time. */
  public static void until(String what, Duration bound, BooleanSupplier condition) {
    until(() -> what, bound, condition);
  }

  /**
   * Like {@link #until(String, Duration, BooleanSupplier)}, but builds the description only on
   * failure.
   *
   * @param what describes the progress, for the message of a failure
   */
  public static void until(Supplier<String> what, Duration bound, BooleanSupplier condition) {
    long deadline = System.nanoTime() + bound.toNanos();
    long pauseNanos = FIRST_PAUSE_NANOS;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("not within " + bound.toMillis() + " ms: " + what.get());
      }
      if (Thread.interrupted()) { // The test's own time limit has passed.
        throw new AssertionError("interrupted while it waited for: " + what.get());
      }
      LockSupport.parkNanos(pauseNanos);
      pauseNanos = Math.min(LONGEST_PAUSE_NANOS, 2 * pauseNanos);
    }
  }

  public static <T> T value(String what, Supplier<T> read, Predicate<T> isWanted) {
    return value(what, BOUND, read, isWanted);
  }

  /** Reads a value until it is the wanted one, and returns it. A failure shows the last value. */
  public static <T> T value(String what, Duration bound, Supplier<T> read, Predicate<T> isWanted) {
    AtomicReference<T> last = new AtomicReference<>();
    until(
        () -> what + ", last seen: " + last.get(),
        bound,
        () -> {
          T value = read.get();
          last.set(value);
          return isWanted.test(value);
        });
    return Objects.requireNonNull(last.get());
  }
}
