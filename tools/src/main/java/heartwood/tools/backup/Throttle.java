package heartwood.tools.backup;

import heartwood.server.disk.backup.BackupCommands;
import java.util.concurrent.locks.LockSupport;

/** Limits the bytes per second of a transfer. Confined to one thread. */
final class Throttle {
  private static final int MIN_CHUNK_BYTES = 16 << 10;

  private static final int CHUNKS_PER_SECOND = 80;

  private final long bytesPerSecond;
  private long dueNanos = System.nanoTime();

  /**
   * @param bytesPerSecond 0 for no limit
   */
  Throttle(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** How much to ask for at once. Small chunks delay the node's clients less. */
  int chunkBytes() {
    long wanted = bytesPerSecond == 0 ? Long.MAX_VALUE : bytesPerSecond / CHUNKS_PER_SECOND;
    return (int) Math.max(MIN_CHUNK_BYTES, Math.min(BackupCommands.MAX_CHUNK_BYTES, wanted));
  }

  /** Waits until these bytes were due. A pause of the transfer is not made up by a burst. */
  void pace(int bytes) {
    if (bytesPerSecond > 0) {
      dueNanos = Math.max(dueNanos + bytes * 1_000_000_000L / bytesPerSecond, System.nanoTime());
      LockSupport.parkNanos(dueNanos - System.nanoTime());
    }
  }
}
