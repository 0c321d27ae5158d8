package heartwood.server.disk.directory;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.NodeStatistics.Disk;
import heartwood.server.space.DiskSample;
import heartwood.server.space.StateSpace.Dumps;
import heartwood.storage.DiskAccount;
import heartwood.storage.DiskFault;
import java.nio.file.Path;
import java.util.function.LongFunction;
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
 */
public final class DiskSpace {
  private static final Logger logger = LoggerFactory.getLogger(DiskSpace.class);

  private static final long REFRESH_MILLIS = 500;
  private static final long MIN_REFRESH_MILLIS = 10;

  /** The write speed of a fast disk. The less room is left, the sooner the next check runs. */
  private static final long MAX_BYTES_PER_MILLI = 1 << 20;

  /**
   * A checkpoint might take the last space of a disk that is filling up. So one is requested only
   * after the free space has not fallen for this many checks.
   */
  private static final int STEADY_REFRESHES = 4;

  private final Path directory;
  private final LongFunction<DiskSample> measure;
  private final Runnable onChange;
  private final Runnable freePages;
  private volatile DiskSample sample = new DiskSample(0, 0, 0, 0, 0, 0, 0, Dumps.NONE);
  private volatile Disk disk = new Disk(0, 0, false);
  private volatile @Nullable String whyLow;

  /** The number of checks since the disk last became fuller. Confined to the checking thread. */
  private int steadyRefreshes;

  /**
   * @param measure gets the free bytes of the disk
   * @param onChange called when {@link #isLow} has changed; any thread
   * @param freePages requests a checkpoint, which frees the pages of deleted data
   */
  public DiskSpace(
      Path directory, LongFunction<DiskSample> measure, Runnable onChange, Runnable freePages) {
    this.directory = directory;
    this.measure = measure;
    this.onChange = onChange;
    this.freePages = freePages;
  }

  /** The mark: {@code disk-min-free} if it is set, and else one that suits the disk. May block. */
  public static long minFreeBytes(ServerConfig config, Path directory) {
    return config.isGiven(Directives.DISK_MIN_FREE)
        ? config.get(Directives.DISK_MIN_FREE)
        : DiskAccount.defaultMarkBytes(directory);
  }

  /**
   * Measures the room, and returns the milliseconds until the next check is due. May block.
   *
   * @param isIdle whether the node has written nothing lately. Then it reads only the disk's free
   *     space, unless that is near the mark or has changed much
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
    DiskSample now = measure.apply(freeDiskBytes);
    boolean wasLow = isLow();
    boolean isLow = now.isLow(wasLow);
    steadyRefreshes = now.freeBytes() < sample.freeBytes() ? 0 : steadyRefreshes + 1;
    sample = now;
    whyLow = isLow ? now.describe() : null;
    if (isLow && steadyRefreshes >= STEADY_REFRESHES && now.roomBytes() >= now.markBytes() / 8) {
      freePages.run(); // With less room than required above, the checkpoint itself might not fit.
    }
    long spareBytes = now.freeBytes() - now.keptBytes();
    disk = new Disk(freeDiskBytes, Math.max(0, spareBytes), isLow);
    if (isLow && !wasLow) {
      logger.warn(
          "disk space is low, refusing writes that add data while leading dir={} reason=\"{}\"",
          directory,
          whyLow);
      onChange.run();
    } else if (wasLow && !isLow) {
      logger.info(
          "disk space is sufficient again, accepting all writes dir={} freeBytes={} reusableBytes={}",
          directory,
          freeDiskBytes,
          now.reusableBytes());
      onChange.run();
    }
    return now.markBytes() > 0 ? spareBytes : Long.MAX_VALUE;
  }

  /** What the last check has measured. */
  public DiskSample sample() {
    return sample;
  }

  /** The result of the last check. */
  public Disk disk() {
    return disk;
  }

  public boolean isLow() {
    return whyLow != null;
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
