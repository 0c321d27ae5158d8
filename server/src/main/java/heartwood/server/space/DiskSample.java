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
 * @param markBytes the room that writes leave, or 0 for none
 * @param marginBytes that of the disk's account
 * @param mapBytes how much the maps of the state and the log let them grow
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
  /** History leaves this part of the disk free above the mark. */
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

  /** What an export of this size leaves free for the writes beside it. */
  public long keptByExport(long bytes) {
    return keptBytes() + Math.min(bytes, marginBytes);
  }

  /**
   * The state reuses no pages during an export, and its file never shrinks. So an export that
   * nobody has asked for ends before that growth takes the space of all later ones.
   *
   * @param start the sample at the start of the export
   * @param neededBytes what later exports need beside the files of that time
   */
  public long keptByPeriodicExport(long bytes, DiskSample start, long neededBytes) {
    long laterBytes = reserveBytes() + Math.min(neededBytes, marginBytes) + neededBytes - bytes;
    return Math.max(
        keptByExport(bytes), stateBytes > start.stateBytes ? laterBytes + unwrittenBytes : 0);
  }

  /**
   * No client writes during a stop, so only the space after its export counts. That is about as
   * before, unless the file has grown by more than an eighth of the margin.
   *
   * @param replacedBytes what the disk gets back when the export is complete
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

  /** Whether work that needs temporary space must take small steps. */
  public boolean isTight() {
    return freeDiskBytes < 16 * markBytes;
  }

  /** A larger command cannot be stored in both the log and the state. */
  public long maxCommandBytes() {
    return markBytes > 0 ? Math.min(freeBytes(), roomBytes() / 2) : Long.MAX_VALUE;
  }

  /** The {@link StateSpace} with these two sizes; null if the file or the disk is unknown. */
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
