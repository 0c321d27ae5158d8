package heartwood.server.replication;

import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A queue of deadlines, the earliest first, so that a tick visits only those that are due. The
 * caller chooses the unit. Confined to one thread.
 */
public final class Deadlines<T> {
  /** The deadline of a wait without a timeout. */
  public static final long NEVER = Long.MAX_VALUE;

  /** A longer timeout counts as none, so that its deadline cannot overflow. */
  private static final long MAX_TIMEOUT_MILLIS = TimeUnit.DAYS.toMillis(36_500);

  /** The handle of one deadline. Equal deadlines keep the order in which they were added. */
  public record Deadline<T>(long at, long order, T owner) implements Comparable<Deadline<T>> {
    @Override
    public int compareTo(Deadline<T> other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private final TreeSet<Deadline<T>> deadlines = new TreeSet<>();
  private long addedCount;

  /** The deadline of a wait, by the monotonic clock. A timeout of 0 gives {@link #NEVER}. */
  public static long after(long beginNanos, long timeoutMillis) {
    return timeoutMillis == 0 || timeoutMillis > MAX_TIMEOUT_MILLIS
        ? NEVER
        : beginNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  /**
   * The time from {@code since} to a deadline: 0 if it has passed, and {@code Long.MAX_VALUE} for
   * {@link #NEVER}.
   */
  public static long until(long deadline, long since) {
    return deadline == NEVER ? Long.MAX_VALUE : Math.max(0, deadline - since);
  }

  /**
   * Adds a deadline and returns its handle. For {@link #NEVER} it adds nothing, and returns null.
   */
  public @Nullable Deadline<T> add(long at, T owner) {
    if (at == NEVER) {
      return null;
    }
    Deadline<T> deadline = new Deadline<>(at, addedCount++, owner);
    deadlines.add(deadline);
    return deadline;
  }

  /** Does nothing for null, or for a deadline that was removed before. */
  public void remove(@Nullable Deadline<T> deadline) {
    if (deadline != null) {
      deadlines.remove(deadline);
    }
  }

  /** The earliest deadline, or {@link #NEVER}. */
  public long first() {
    return deadlines.isEmpty() ? NEVER : deadlines.first().at();
  }

  /** The owner of the earliest deadline, which must exist. */
  public T firstOwner() {
    return deadlines.first().owner();
  }

  /** Removes the earliest deadline, which must exist, and returns its owner. */
  public T removeFirst() {
    Deadline<T> first = deadlines.first();
    deadlines.remove(first);
    return first.owner();
  }
}
