package heartwood.server.directory;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.keyspace.limit.MemoryBounds;
import heartwood.server.replication.apply.StateSpace;
import heartwood.server.replication.apply.StateSpace.Dumps;
import heartwood.server.report.NodeStatistics.Disk;
import heartwood.storage.DiskAccount;
import heartwood.storage.DiskAccount.Reservation;
import heartwood.storage.DiskFault;
import heartwood.storage.FileRoom;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the disk space for a node's data. One thread calls {@link #check}; the other methods are
 * thread-safe.
 *
 * <p>When there is less room than the mark ({@code disk-min-free}), a leader refuses commands that
 * add data, and hands leadership to a node with more room. Without this, the disk would become full
 * and the node would stop. Only the leader refuses commands, before it logs them, because every
 * node must apply a logged command.
 *
 * <pre>
 *   room = what the state's file may grow + its free pages - writes that are still in memory
 *          the smaller of free disk          deletes add to them,
 *          and what is left of its map       so writes work again
 * </pre>
 *
 * <p>The log cannot use the free pages, and neither can a value that needs more adjacent pages than
 * are free. So a part of the mark must be free on the disk itself. Copies get the rest from the
 * {@link DiskAccount}.
 */
public final class DiskSpace {
  private static final Logger logger = LoggerFactory.getLogger(DiskSpace.class);

  private static final long REFRESH_MILLIS = 500;
  private static final long MIN_REFRESH_MILLIS = 10;

  /** The write speed of a fast disk. The less room is left, the sooner the next check runs. */
  private static final long MAX_BYTES_PER_MILLI = 1 << 20;

  /** The default mark, in margins of the account: a quarter of the disk, at most 256 MB. */
  private static final int MARGINS_A_MARK = 4;

  /** Writes resume when this part of the mark is free above it. */
  private static final int HYSTERESIS = 8;

  /** While the disk fills up, a checkpoint might take its last space. It waits so many checks. */
  private static final int STEADY_REFRESHES = 4;

  /** The part of the mark that must be free outside the state's file. */
  private static final int RESERVE = 8;

  /** With less than this many marks free, work that needs temporary space takes small steps. */
  private static final int TIGHT = 16;

  /** History leaves this part of the disk free above the mark. */
  private static final int HISTORY_MARGIN = 8;

  private static final long MAX_HISTORY_MARGIN_BYTES = 2L << 30;

  private final Path directory;
  private final LongSupplier minFreeBytes;
  private final Supplier<FileRoom> stateRoom;
  private final Supplier<FileRoom> logRoom;
  private final LongSupplier unwrittenBytes;
  private final LongSupplier stateBytes;
  private final Supplier<Dumps> dumps;
  private final Runnable onChange;
  private final Runnable freePages;
  private volatile @Nullable String whyLow;
  private volatile boolean isTight;
  private volatile Disk disk = new Disk(0, 0, false);

  /** What must stay free on the disk, so that writes are accepted. */
  private volatile long keptBytes;

  /** A larger command cannot be stored in both the log and the state. */
  private volatile long maxCommandBytes = Long.MAX_VALUE;

  /** The result of the last check, without the size of the table. */
  private volatile @Nullable StateSpace stateSpace;

  /** The free bytes at the last check. Confined to the checking thread. */
  private long lastFreeBytes = Long.MAX_VALUE;

  /** The number of checks since the disk last became fuller. Confined to the checking thread. */
  private int steadyRefreshes;

  /**
   * @param minFreeBytes the mark, or 0 for none
   * @param unwrittenBytes the bytes of the state that are in memory and not in its file
   * @param stateBytes the size of the state's file; 0 while it is being replaced
   * @param onChange called when {@link #isLow} has changed; any thread
   * @param freePages requests a checkpoint, which frees the pages of deleted data
   */
  public DiskSpace(
      Path directory,
      LongSupplier minFreeBytes,
      Supplier<FileRoom> stateRoom,
      Supplier<FileRoom> logRoom,
      LongSupplier unwrittenBytes,
      LongSupplier stateBytes,
      Supplier<Dumps> dumps,
      Runnable onChange,
      Runnable freePages) {
    this.directory = directory;
    this.minFreeBytes = minFreeBytes;
    this.stateRoom = stateRoom;
    this.logRoom = logRoom;
    this.unwrittenBytes = unwrittenBytes;
    this.stateBytes = stateBytes;
    this.dumps = dumps;
    this.onChange = onChange;
    this.freePages = freePages;
  }

  /** The mark: {@code disk-min-free} if it is set, and else one that suits the disk. May block. */
  public static long minFreeBytes(ServerConfig config, Path directory) {
    return config.isGiven(Directives.DISK_MIN_FREE)
        ? config.get(Directives.DISK_MIN_FREE)
        : MARGINS_A_MARK * DiskAccount.marginBytes(directory);
  }

  /**
   * Measures the room, and returns the milliseconds until the next check is due. May block.
   *
   * @param isIdle whether the node has written nothing lately. Then only the disk is asked, unless
   *     other programs have changed it much
   */
  public long check(boolean isIdle) {
    long freeBytes = DiskFault.freeBytes(directory);
    long spareBytes = disk.headroomBytes();
    boolean isFarFromMark = spareBytes > REFRESH_MILLIS * MAX_BYTES_PER_MILLI && !isLow();
    if (!isIdle || !isFarFromMark || Math.abs(freeBytes - disk.freeBytes()) > spareBytes / 100) {
      spareBytes = refresh(freeBytes);
    }
    long millis = isLow() ? REFRESH_MILLIS : spareBytes / MAX_BYTES_PER_MILLI;
    return Math.max(MIN_REFRESH_MILLIS, Math.min(REFRESH_MILLIS, millis));
  }

  /** Updates the status from the given free disk space, and returns the room above the mark. */
  long refresh(long freeDiskBytes) {
    long mark = minFreeBytes.getAsLong();
    boolean wasLow = isLow();
    long wanted = wasLow ? mark + mark / HYSTERESIS : mark;
    FileRoom state = stateRoom.get();
    long mapBytes = Math.min(state.growableBytes(), logRoom.get().growableBytes());
    long freeBytes = Math.min(freeDiskBytes, mapBytes);
    long unwritten = unwrittenBytes.getAsLong();
    long roomBytes = freeBytes + state.reusableBytes() - unwritten;
    stateSpace = stateSpace(stateBytes.getAsLong(), freeBytes, mark);
    boolean isLow = mark > 0 && (freeBytes < reserve(mark) || roomBytes < wanted);
    isTight = freeDiskBytes < TIGHT * mark;
    whyLow = isLow ? why(freeDiskBytes, mapBytes, state.reusableBytes(), unwritten, mark) : null;
    steadyRefreshes = freeBytes < lastFreeBytes ? 0 : steadyRefreshes + 1;
    lastFreeBytes = freeBytes;
    if (isLow && steadyRefreshes >= STEADY_REFRESHES && roomBytes >= mark / RESERVE) {
      freePages.run(); // With less room than required above, the checkpoint itself might not fit.
    }
    keptBytes = Math.max(reserve(mark), mark - state.reusableBytes() + unwritten);
    maxCommandBytes = mark > 0 ? Math.min(freeBytes, roomBytes / 2) : Long.MAX_VALUE;
    long spareBytes = freeBytes - keptBytes;
    disk = new Disk(freeDiskBytes, Math.max(0, spareBytes), isLow);
    if (isLow != wasLow) {
      logChange(freeDiskBytes, state.reusableBytes());
      onChange.run();
    }
    return mark > 0 ? spareBytes : Long.MAX_VALUE;
  }

  /**
   * The bytes that must be free on the disk itself, because one command of the greatest size may
   * enlarge the log at once.
   */
  private static long reserve(long mark) {
    return Math.max(mark / RESERVE, Math.min(mark / 2, 2L * MemoryBounds.MAX_COMMAND_BYTES));
  }

  private @Nullable StateSpace stateSpace(long fileBytes, long freeBytes, long mark) {
    long bytes = fileBytes + freeBytes;
    if (fileBytes == 0 || bytes < 0) {
      return null; // One of the two is unknown.
    }
    long margin = Math.min(MAX_HISTORY_MARGIN_BYTES, bytes / HISTORY_MARGIN);
    return new StateSpace(
        0,
        Math.max(0, bytes - mark) - mark / HYSTERESIS,
        Math.max(margin, DiskAccount.marginBytes(directory) / 2),
        freeBytes >= reserve(mark),
        dumps.get(),
        0);
  }

  /** The last check's {@link StateSpace} with these two sizes; null while it is unknown. */
  public @Nullable StateSpace forState(long tableBytes, long missingBytes) {
    StateSpace last = stateSpace;
    return last == null
        ? null
        : new StateSpace(
            tableBytes,
            last.maxBytes(),
            last.marginBytes(),
            last.hasReserve(),
            last.dumps(),
            missingBytes);
  }

  /**
   * Reserves more space for an export, which must not make the node refuse writes. May block.
   *
   * @param writtenBytes its size so far. A small export needs only a small margin
   */
  public Reservation reserve(Path file, long bytes, long writtenBytes) {
    long marginBytes = Math.min(writtenBytes, DiskAccount.marginBytes(directory));
    return DiskAccount.reserveAbove(directory, file, bytes, keptBytes + marginBytes);
  }

  private void logChange(long freeDiskBytes, long reusableBytes) {
    String why = whyLow;
    if (why != null) {
      logger.warn(
          "disk space is low, refusing writes that add data while leading dir={} reason=\"{}\"",
          directory,
          why);
    } else {
      logger.info(
          "disk space is sufficient again, accepting all writes dir={} freeBytes={} reusableBytes={}",
          directory,
          freeDiskBytes,
          reusableBytes);
    }
  }

  private static String why(
      long diskBytes, long mapBytes, long reusableBytes, long unwrittenBytes, long mark) {
    String left =
        mapBytes < diskBytes
            ? "left in the map of its files (a restart of the node enlarges the map; see state-map-size)"
            : "free on the disk";
    return ("%s bytes %s, and %s free in the file of the state, of which recent writes still need %s"
            + " (disk-min-free is %s, of which %s must be free outside that file; writes resume at %s)")
        .formatted(
            Math.min(mapBytes, diskBytes),
            left,
            reusableBytes,
            unwrittenBytes,
            mark,
            reserve(mark),
            mark + mark / HYSTERESIS);
  }

  public long maxCommandBytes() {
    return maxCommandBytes;
  }

  /** The result of the last check. */
  public Disk disk() {
    return disk;
  }

  public boolean isLow() {
    return whyLow != null;
  }

  /** Whether the disk is so full that work with temporary files must be done in small steps. */
  public boolean isTight() {
    return isTight;
  }

  /**
   * The error for a command that adds data, or null if there is room. It has Redis' prefix for a
   * server that cannot persist.
   */
  public @Nullable String refusal() {
    String why = whyLow;
    return why == null
        ? null
        : "MISCONF The leader has only "
            + why
            + ". Commands that may add data are disabled and were not executed; deletes and reads"
            + " still work. Free disk space, or shorten history-retention. Or run heartwood usage to see"
            + " which keys take the space, and heartwood erase --delete to remove unwanted ones.";
  }
}
