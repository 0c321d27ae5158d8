package heartwood.storage.version;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The key ranges in which a layer shadows every live row of the layers below it. A scan moves the
 * lower layers past such a range with one seek each.
 *
 * <p>Scans find the ranges while they step over tombstones, so writes do no work for them. No write
 * can make a range wrong: a layer never loses a key, and the rows below it never change. A
 * checkpoint only moves those rows from one lower layer to another.
 *
 * <p>Thread-safe. No thread ever waits here.
 */
final class ShadowedRanges {
  /**
   * A shorter run of tombstones is not recorded, because a seek costs as much as several steps. So
   * a layer has at most one range for this many rows.
   */
  static final int MIN_TOMBSTONES = 8;

  /** The memory of a range: its entry in the map and two buffers that point at the layer's keys. */
  static final int RANGE_BYTES = 192;

  /**
   * Both keys are included, and the layer has a row for each of them.
   *
   * @param sinceRevision readers of older revisions must ignore the range
   */
  record Range(ByteBuffer first, ByteBuffer last, long sinceRevision) {}

  /** By first key. Invariant: the ranges do not overlap. */
  private final ConcurrentNavigableMap<ByteBuffer, Range> ranges =
      new ConcurrentSkipListMap<>(MergeCursor::compare);

  private final ReentrantLock adding = new ReentrantLock();
  private volatile int rangeCount;

  /** The range that contains a key and holds at a revision, or null. */
  @Nullable Range find(ByteBuffer key, long revision) {
    Range range = rangeCount == 0 ? null : containing(key);
    return range != null && range.sinceRevision <= revision ? range : null;
  }

  private @Nullable Range containing(ByteBuffer key) {
    Map.Entry<ByteBuffer, Range> floor = ranges.floorEntry(key);
    return floor != null && MergeCursor.compare(key, floor.getValue().last) <= 0
        ? floor.getValue()
        : null;
  }

  /**
   * Records a range, and joins it with those that it overlaps. Does nothing while another thread
   * adds one: a later scan will find the range again.
   */
  void add(Range added) {
    if (!adding.tryLock()) {
      return;
    }
    try {
      Range before = containing(added.first);
      ByteBuffer first = before == null ? added.first : before.first;
      ByteBuffer last = added.last;
      long since = added.sinceRevision;
      Map<ByteBuffer, Range> overlapped = ranges.subMap(first, true, added.last, true);
      int count = rangeCount + 1;
      for (Range each : overlapped.values()) {
        last = MergeCursor.compare(each.last, last) > 0 ? each.last : last;
        since = Math.max(since, each.sinceRevision);
        count--;
      }
      overlapped.clear();
      ranges.put(first, new Range(first, last, since));
      rangeCount = count;
    } finally {
      adding.unlock();
    }
  }

  /** Removes all ranges. No thread may be reading. */
  void clear() {
    if (rangeCount != 0) {
      ranges.clear();
      rangeCount = 0;
    }
  }

  long bytes() {
    return (long) RANGE_BYTES * rangeCount;
  }
}
