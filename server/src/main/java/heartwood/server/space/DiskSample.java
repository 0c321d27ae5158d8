package heartwood.server.space;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.server.space.StateSpace.Dumps;
import org.jspecify.annotations.Nullable;

/**
 * One measurement of a node's disk, and all limits that follow from it. Immutable.
 *
 * <pre>
 *   room = what the state's file may grow + its free pages - writes that are still in memory
 *          the smaller of free disk          deletes add to them,
 *          and what is left of its map       so writes work again
 * </pre>
 *
 * @param markBytes disk-min-free, called the mark: the room that writes must leave, or 0 for none
 * @param marginBytes what every copy or export leaves free, so that the log can grow
 * @param mapBytes how far the state and the log can grow within their memory maps
 * @param stateBytes the size of the state's file; 0 while it is being replaced
 */
public record DiskSample(
    long markBytes,
    long marginBytes,
    long freeDiskBytes,
    long mapBytes,
    long stateBytes,
    long reusableBytes,
    long unwrittenBytes,
    Dumps dumps) {
  /** History leaves 1/8 of the state's space free, in addition to the mark. */
  private static final int HISTORY_MARGIN = 8;

  private static final long MAX_HISTORY_MARGIN_BYTES = 2L << 30;

  public long freeBytes() {
    return Math.min(freeDiskBytes, mapBytes);
  }

  public long roomBytes() {
    return freeBytes() + reusableBytes - unwrittenBytes;
  }

  /**
   * The part of the mark that must be free on the disk itself. The log cannot use the state's free
   * pages, and one command of the greatest size may enlarge it at once.
   */
  private long reserveBytes() {
    return Math.max(markBytes / 8, Math.min(markBytes / 2, 2L * MemoryBounds.MAX_COMMAND_BYTES));
  }

  /** What must stay free on the disk, so that writes are accepted. */
  public long keptBytes() {
    return Math.max(reserveBytes(), markBytes - reusableBytes + unwrittenBytes);
  }

  /** The bytes that an export of this size must leave free, for the writes that run meanwhile. */
  public long keptByExport(long bytes) {
    return keptBytes() + Math.min(bytes, marginBytes);
  }

  /**
   * The bytes that a periodic export must leave free. The state reuses no pages during an export,
   * and its file never shrinks. So such an export gives up before that growth takes the space of
   * all later ones.
   *
   * @param start the sample at the start of the export
   * @param neededBytes the space that later exports need, in addition to the files of that time
   */
  public long keptByPeriodicExport(long bytes, DiskSample start, long neededBytes) {
    long laterBytes = reserveBytes() + Math.min(neededBytes, marginBytes) + neededBytes - bytes;
    return Math.max(
        keptByExport(bytes), stateBytes > start.stateBytes ? laterBytes + unwrittenBytes : 0);
  }

  /**
   * The bytes that the export at a stop must leave free. No client writes then, so only the space
   * after the export counts. That is about as before, unless the file has grown by more than an
   * eighth of the margin.
   *
   * @param replacedBytes the size of the older export, which is freed when this one is complete
   */
  public long keptByLastExport(long bytes, long replacedBytes) {
    boolean hasGrown = bytes > replacedBytes + marginBytes / 8;
    return Math.max(
        Math.min(reserveBytes(), marginBytes), hasGrown ? keptBytes() - replacedBytes : 0);
  }

  /** The room at which writes are accepted again. */
  private long resumeBytes() {
    return markBytes + markBytes / 8;
  }

  public boolean isLow(boolean wasLow) {
    return markBytes > 0 && (freeBytes() < keptBytes() || (wasLow && roomBytes() < resumeBytes()));
  }

  /** Whether so little is free that work with temporary files must take small steps. */
  public boolean isTight() {
    return freeDiskBytes < 16 * markBytes;
  }

  /** The size of the largest command that still fits into both the log and the state. */
  public long maxCommandBytes() {
    return markBytes > 0 ? Math.min(freeBytes(), roomBytes() / 2) : Long.MAX_VALUE;
  }

  /**
   * The disk's limits for the state; null if the size of its file or of the disk is unknown. The
   * parameters become the components of the same names.
   */
  public @Nullable StateSpace forState(long tableBytes, long missingBytes) {
    long bytes = stateBytes + freeBytes();
    if (stateBytes == 0 || bytes < 0) {
      return null;
    }
    long maxBytes = Math.max(markBytes, bytes) - resumeBytes();
    long margin =
        Math.max(marginBytes / 2, Math.min(MAX_HISTORY_MARGIN_BYTES, bytes / HISTORY_MARGIN));
    boolean hasReserve = freeBytes() >= reserveBytes();
    return new StateSpace(tableBytes, maxBytes, margin, hasReserve, dumps, missingBytes);
  }

  public String describe() {
    String left =
        mapBytes < freeDiskBytes
            ? "left in the map of its files (a restart of the node enlarges the map; see state-map-size)"
            : "free on the disk";
    return ("%s bytes %s, and %s free in the file of the state, of which recent writes still need %s"
            + " (disk-min-free is %s, of which %s must be free outside that file; writes resume at %s)")
        .formatted(
            freeBytes(),
            left,
            reusableBytes,
            unwrittenBytes,
            markBytes,
            reserveBytes(),
            resumeBytes());
  }
}
