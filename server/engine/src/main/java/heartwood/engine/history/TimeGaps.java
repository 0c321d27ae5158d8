package heartwood.engine.history;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The stretches of log time in which the cluster did not run: it was stopped, or the clocks jumped.
 * The rest is <em>running time</em>, and only that counts towards history-retention. Immutable.
 *
 * <p>The list is bounded. Gaps before the horizon are dropped. Beyond {@link #MAX_GAPS}, two
 * neighbours become one gap, which keeps the running time between them as a sum. The history of
 * that time then ages as if it were written at its beginning, so none stays too long.
 *
 * <pre>
 *   42 │ 36   →   format 1 (1 byte) │ for each gap, the oldest first: from 8 │ to 8 │ running 8
 * </pre>
 */
public final class TimeGaps {
  static final int MAX_GAPS = 128;
  static final TimeGaps NONE = new TimeGaps(List.of());

  private static final byte FORMAT = 1;

  /**
   * @param runningMillis the running time inside a gap that was merged; otherwise 0
   */
  public record Gap(long fromMillis, long toMillis, long runningMillis) {
    public Gap(long fromMillis, long toMillis) {
      this(fromMillis, toMillis, 0);
    }

    public long lengthMillis() {
      return toMillis - fromMillis;
    }
  }

  private final List<Gap> gaps;

  private TimeGaps(List<Gap> gaps) {
    this.gaps = gaps;
  }

  /** The gaps as a command sees them. One of an older entry reads no row. */
  public static TimeGaps of(Keyspace keyspace) {
    return keyspace.has(Feature.RUNNING_TIME) ? read(keyspace.reads()) : NONE;
  }

  public static TimeGaps read(ReadTxn txn) {
    Row row = txn.get(KeyLayout.timeGapsKey());
    if (row == null) {
      return NONE;
    }
    List<Gap> gaps = new ArrayList<>();
    for (ByteBuffer value = row.value().slice().position(1); value.hasRemaining(); ) {
      gaps.add(new Gap(value.getLong(), value.getLong(), value.getLong()));
    }
    return new TimeGaps(gaps);
  }

  public void write(WriteTxn txn) {
    ByteBuffer row = ByteBuffer.allocate(1 + gaps.size() * 3 * Long.BYTES).put(FORMAT);
    gaps.forEach(
        gap -> row.putLong(gap.fromMillis).putLong(gap.toMillis).putLong(gap.runningMillis));
    txn.put(KeyLayout.timeGapsKey(), row.array());
  }

  /** Forgets all gaps in the open revision, because log time is about to go back. */
  public static void clear(Keyspace keyspace) {
    if (!of(keyspace).gaps.isEmpty()) {
      keyspace.writer().rows().deleteRow(KeyLayout.timeGapsKey());
    }
  }

  /** The log time since which the cluster has run for a duration. */
  public long before(long nowMillis, long runningMillis) {
    long time = nowMillis;
    long left = runningMillis;
    for (int i = gaps.size() - 1; i >= 0; i--) {
      Gap gap = gaps.get(i);
      long afterGap = Math.max(0, time - gap.toMillis);
      if (left <= afterGap) {
        break;
      } else if (left <= afterGap + gap.runningMillis) {
        return gap.toMillis - 1;
      }
      left -= afterGap + gap.runningMillis;
      time = gap.fromMillis;
    }
    return time - left;
  }

  public boolean overlaps(Gap other) {
    return gaps.stream()
        .anyMatch(gap -> gap.fromMillis < other.toMillis && other.fromMillis < gap.toMillis);
  }

  /**
   * These gaps and one that {@link #overlaps} none of them.
   *
   * @param horizonMillis the time of the oldest moment that history keeps
   */
  public TimeGaps with(Gap added, long horizonMillis) {
    List<Gap> next = new ArrayList<>(gaps);
    next.removeIf(gap -> gap.toMillis <= horizonMillis);
    next.add(added);
    next.sort(Comparator.comparingLong(Gap::fromMillis));
    if (next.size() > MAX_GAPS) {
      int best = 0;
      for (int i = 1; i < next.size() - 1; i++) {
        best = merged(next, i).runningMillis < merged(next, best).runningMillis ? i : best;
      }
      next.set(best, merged(next, best));
      next.remove(best + 1);
    }
    return new TimeGaps(next);
  }

  private static Gap merged(List<Gap> gaps, int position) {
    Gap first = gaps.get(position);
    Gap second = gaps.get(position + 1);
    long between = second.fromMillis - first.toMillis;
    return new Gap(
        first.fromMillis, second.toMillis, first.runningMillis + between + second.runningMillis);
  }
}
