package heartwood.engine.keyspace;

import heartwood.storage.Hash64;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The revision numbers that restores, recoveries and copies have skipped. Immutable.
 *
 * <p>A lost cluster may have used numbers after the last one that survived, and clients may have
 * stored them. The new cluster continues at a number from the clock, which grows by 200,000 a
 * second. That is above the numbers of all earlier clusters, also of those that were restored from
 * the same backup, unless one took more revisions than that on average.
 */
public final class RevisionGaps {
  public static final RevisionGaps NONE = new RevisionGaps(List.of());

  private static final int MIN_LENGTH_BITS = 40;
  private static final long MIN_LENGTH = 1L << MIN_LENGTH_BITS;
  private static final int GAP_BYTES = 2 * Long.BYTES;

  /** The start of 2026. At this rate, revisions have the 14 digits that Lua prints until 2041. */
  private static final long EPOCH_MICROS = 1_767_225_600_000_000L;

  private static final long MICROS_A_REVISION = 5;

  /** A clock is plausible from September 2026 to the year 2115. */
  private static final long MIN_BY_CLOCK = 1L << 42;

  private static final long MAX_BY_CLOCK = 1L << 49;

  /**
   * The numbers between two revisions. Both revisions exist.
   *
   * @param before the last revision that survived
   * @param after the first revision of the new cluster
   */
  public record Gap(long before, long after) {
    long length() {
      return after - before - 1;
    }

    /** Says why a number in this gap names no revision. */
    public String explain(long number) {
      return "@"
          + number
          + " is a revision of another cluster: this one was restored or recovered at @"
          + before
          + ", and continues at @"
          + after;
    }
  }

  /** The oldest first. */
  private final List<Gap> gaps;

  private RevisionGaps(List<Gap> gaps) {
    this.gaps = gaps;
  }

  /** The gap that ends at a time. It is a random one if the clock is implausible or behind. */
  public static Gap until(long lastRevision, long clockMicros) {
    long byClock = (clockMicros - EPOCH_MICROS) / MICROS_A_REVISION;
    return byClock > Math.max(lastRevision, MIN_BY_CLOCK) && byClock < MAX_BY_CLOCK
        ? new Gap(lastRevision, byClock)
        : draw(lastRevision, Hash64.mix(lastRevision, clockMicros));
  }

  /** A gap of 2^40 to 2^41 numbers. The upper 40 bits of the seed decide its length. */
  public static Gap draw(long lastRevision, long seed) {
    long length = MIN_LENGTH + (seed >>> (Long.SIZE - MIN_LENGTH_BITS));
    return new Gap(lastRevision, lastRevision + length + 1);
  }

  /** Reads the rest of a buffer. */
  static RevisionGaps decode(ByteBuffer bytes) {
    List<Gap> gaps = new ArrayList<>();
    while (bytes.remaining() >= GAP_BYTES) {
      gaps.add(new Gap(bytes.getLong(), bytes.getLong()));
    }
    return new RevisionGaps(List.copyOf(gaps));
  }

  /** Encodes all gaps, then {@code next}. Each is {@code before 8 │ after 8}, big endian. */
  byte[] encodeWith(Gap next) {
    ByteBuffer bytes = ByteBuffer.allocate((gaps.size() + 1) * GAP_BYTES);
    gaps.forEach(gap -> bytes.putLong(gap.before()).putLong(gap.after()));
    return bytes.putLong(next.before()).putLong(next.after()).array();
  }

  /** The gap that has this number, or null. */
  public @Nullable Gap around(long number) {
    for (Gap gap : gaps) {
      if (gap.before() < number && number < gap.after()) {
        return gap;
      }
    }
    return null;
  }

  /** The number of revisions r with {@code from < r <= to}. Neither bound may be in a gap. */
  public long distance(long from, long to) {
    long distance = to - from;
    for (Gap gap : gaps) {
      if (from <= gap.before() && gap.after() <= to) {
        distance -= gap.length();
      }
    }
    return distance;
  }

  /** The revision at a {@link #distance} from another. */
  public long advance(long from, long distance) {
    long to = from + distance;
    for (Gap gap : gaps) {
      if (from <= gap.before() && gap.before() < to) {
        to += gap.length();
      }
    }
    return to;
  }
}
