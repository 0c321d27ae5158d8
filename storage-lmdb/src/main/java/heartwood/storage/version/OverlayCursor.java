package heartwood.storage.version;

import heartwood.storage.KeySpan;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over an overlay at a revision, even while it is being written. Rows newer than the
 * revision are not visible.
 *
 * <p>Confined to one thread, which may differ from the overlay's writer.
 */
final class OverlayCursor extends IndexCursor {
  private static final int PREFETCHED_ROWS = 24;

  private final Overlay overlay;
  private final long sinceRevision;
  private int version;
  private @Nullable Prefetch prefetch;

  /**
   * @param sinceRevision see {@link TombstoneRun}
   */
  OverlayCursor(Overlay overlay, OrderedIndex index, long revision, long sinceRevision) {
    super(index, revision);
    this.overlay = overlay;
    this.sinceRevision = sinceRevision;
  }

  @Override
  byte[] keyBytes(int ofRow) {
    return overlay.keyBytes(ofRow);
  }

  @Override
  void onRow() {
    version = overlay.versionAt(row(), revision());
  }

  @Override
  boolean seesNewestVersions() {
    return overlay.lastRevision() <= revision();
  }

  @Override
  TombstoneRun newRun() {
    return new TombstoneRun(overlay.shadowed(), revision(), sinceRevision);
  }

  @Override
  public int prefetch() {
    if (revision() != Long.MAX_VALUE) {
      return Integer.MAX_VALUE; // The overlay may be changing.
    }
    if (prefetch == null) {
      prefetch = new Prefetch(PREFETCHED_ROWS);
    }
    prefetch.newestVersions(overlay, this);
    return PREFETCHED_ROWS;
  }

  @Override
  public boolean isVisible() {
    return version != Overlay.NONE;
  }

  @Override
  public ByteBuffer key() {
    return overlay.key(row());
  }

  @Override
  public void pointAtKey(KeySpan span) {
    overlay.pointAtKey(row(), span);
  }

  @Override
  public boolean isDeletion() {
    return overlay.isDeletion(version);
  }

  @Override
  public long born() {
    return overlay.born(version);
  }

  @Override
  public ByteBuffer value() {
    return overlay.value(version);
  }

  int version() {
    return version;
  }

  /** The revision and the value, in the format of the table {@code current}. */
  ByteBuffer bornAndValue() {
    return overlay.bornAndValue(version);
  }
}
