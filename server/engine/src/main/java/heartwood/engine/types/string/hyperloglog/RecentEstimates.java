package heartwood.engine.types.string.hyperloglog;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The last estimates of dense HyperLogLogs, in 1.5 MB. An estimate is used only for the very same
 * bytes. So no result depends on this cache, and nothing has to invalidate it. Thread-safe.
 */
final class RecentEstimates {
  private static final int SLOTS = 128;

  private record Known(HyperLogLog log, long estimate) {}

  private final AtomicReferenceArray<Known> slots = new AtomicReferenceArray<>(SLOTS);

  /**
   * @param key chooses the slot
   * @param log must not be changed afterwards
   */
  long of(byte[] key, HyperLogLog log) {
    if (!log.isDense()) {
      return log.estimate();
    }
    int slot = Math.floorMod(Arrays.hashCode(key), SLOTS);
    Known known = slots.get(slot);
    if (known == null || !Arrays.equals(known.log().bytes(), log.bytes())) {
      known = new Known(log, log.estimate());
      slots.set(slot, known);
    }
    return known.estimate();
  }
}
