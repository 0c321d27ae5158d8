package heartwood.server.admin.status;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a figure for a short time, because reading it from the system is slow. Thread-safe. */
final class RecentReading<T> {
  private record Sampled<T>(T value, long nanos) {}

  private final long maxAgeNanos;
  private final Supplier<T> source;
  private volatile @Nullable Sampled<T> last;

  RecentReading(long maxAgeMillis, Supplier<T> source) {
    this.maxAgeNanos = TimeUnit.MILLISECONDS.toNanos(maxAgeMillis);
    this.source = source;
  }

  T get() {
    long now = System.nanoTime();
    Sampled<T> reading = last;
    if (reading == null || now - reading.nanos >= maxAgeNanos) {
      reading = new Sampled<>(source.get(), now);
      last = reading;
    }
    return reading.value;
  }
}
