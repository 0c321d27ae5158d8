package heartwood.storage.lmdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Chooses how much address space an environment gets. Stateless.
 *
 * <p>LMDB refuses every write once its file has reached the size of its map. It can enlarge a map
 * only while the process has no open transaction, and then the pages move: the buffers that readers
 * hold would become invalid. Here some readers are always open (the apply thread, long reads,
 * snapshots), so the map is never enlarged while it is in use. Instead it is larger than the disk
 * from the start. That costs nothing: address space is plentiful (128 TB on x86-64), and a page
 * takes neither memory nor disk space before it is written.
 *
 * <p>If the system does not grant that much (a limit on the address space of the process), the map
 * has the configured size, or else what it can get. {@code FileRoom.growableBytes} shows in time
 * when it will be full.
 */
final class MapSize {
  /**
   * How much larger than the disk the map is, because disks may be enlarged while they are in use.
   */
  private static final long SPARE_BYTES = 1L << 40;

  /** LMDB needs whole pages, which have 64 KB at most. */
  private static final long PAGE_BYTES = 64 << 10;

  private static final long MIN_BYTES = 1L << 30;

  private MapSize() {}

  /** The size to try first. */
  static long wanted(Path directory, LmdbOptions options) {
    if (!options.growsWithDisk()) {
      return options.mapSizeBytes();
    }
    try {
      long disk = Files.getFileStore(directory).getTotalSpace();
      return Math.max(options.mapSizeBytes(), (disk + SPARE_BYTES) / PAGE_BYTES * PAGE_BYTES);
    } catch (IOException e) {
      return Math.max(options.mapSizeBytes(), SPARE_BYTES);
    }
  }

  /** The size to try after the system has refused one; 0 if there is none. */
  static long afterRefusal(long refusedBytes, LmdbOptions options) {
    if (refusedBytes > options.mapSizeBytes()) {
      return options.mapSizeBytes();
    }
    long half = refusedBytes / 2 / PAGE_BYTES * PAGE_BYTES;
    return options.growsWithDisk() && half >= MIN_BYTES ? half : 0;
  }
}
