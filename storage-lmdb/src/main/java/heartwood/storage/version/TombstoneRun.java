package heartwood.storage.version;

import heartwood.storage.version.ShadowedRanges.Range;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Follows one scan through the tombstones of a layer that shadow lower rows. Looks up the layer's
 * {@link ShadowedRanges}, and adds to them when a long run ends. Confined to the scan's thread.
 */
final class TombstoneRun {
  /** In place of a revision: the scan uses ranges, but records none. */
  static final long NOT_RECORDED = -1;

  private final ShadowedRanges ranges;
  private final long revision;
  private final long sinceRevision;

  /** The ends of the run, in the direction of the scan. Null between runs. */
  private @Nullable ByteBuffer begin;

  private @Nullable ByteBuffer end;
  private int tombstoneCount;

  /**
   * @param revision the revision that the scan reads
   * @param sinceRevision the revision from which the scan's findings hold, or {@link #NOT_RECORDED}
   */
  TombstoneRun(ShadowedRanges ranges, long revision, long sinceRevision) {
    this.ranges = ranges;
    this.revision = revision;
    this.sinceRevision = sinceRevision;
  }

  /**
   * Adds a tombstone to the run.
   *
   * @param key must stay valid as long as the layer does
   * @return the farthest key up to which the lower layers are known to be shadowed
   */
  ByteBuffer extend(ByteBuffer key, boolean isForward) {
    Range known = ranges.find(key, revision);
    ByteBuffer farthest = known == null ? key : isForward ? known.last() : known.first();
    if (begin == null) {
      begin = key;
    }
    end = farthest;
    tombstoneCount++;
    return farthest;
  }

  /** Ends the run. The scan calls this before it passes a lower row that may not be shadowed. */
  void finish(boolean isForward) {
    boolean isWorthRecording =
        tombstoneCount >= ShadowedRanges.MIN_TOMBSTONES && sinceRevision != NOT_RECORDED;
    if (isWorthRecording && begin != null && end != null) {
      ranges.add(new Range(isForward ? begin : end, isForward ? end : begin, sinceRevision));
    }
    begin = null;
    end = null;
    tombstoneCount = 0;
  }
}
