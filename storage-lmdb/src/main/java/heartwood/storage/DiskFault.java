package heartwood.storage;

import heartwood.raft.log.LogException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Explains a disk error to an operator: what failed, where, how many bytes are free, and what to
 * do. Stateless.
 *
 * <p>Java and LMDB report the system's error only as text. LMDB also reports a write that was cut
 * short as an input/output error, so such an error on a disk without free space means a full disk.
 */
public final class DiskFault {
  /** With less free space than this, an LMDB write may have been cut short by a full disk. */
  private static final long NO_ROOM_BYTES = 1 << 20;

  private DiskFault() {}

  /**
   * Describes a failure in a sentence or two if a disk caused it; null otherwise.
   *
   * @param directory the node's data directory
   */
  public static @Nullable String describe(Path directory, Throwable failure) {
    String room = room(directory);
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof StorageException.MapFull) {
        return mapFull(directory, room); // The most specific cause, so it is looked for first.
      }
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String said = String.valueOf(cause.getMessage());
      if (cause instanceof StorageException.Corrupt && !mayPass(cause)) {
        return "The state in "
            + directory
            + " is damaged: "
            + said
            + ". The node no longer serves it.";
      }
      boolean isFull = saysFull(said) || isOwnFull(cause);
      if (isFull || (saysBroken(said) && freeBytes(directory) < NO_ROOM_BYTES)) {
        return "No space left on device: "
            + directory
            + " has "
            + room
            + ". Free some space or move the directory to a larger disk, then start the node again."
            + " No acknowledged write is lost.";
      }
      if (saysBroken(said)) {
        return "Input/output error: the disk of "
            + directory
            + " has failed ("
            + room
            + "). Check the system log for errors of this device, and check the data with heartwood"
            + " verify before you start the node again. If the data is lost, remove the node and"
            + " add a new one, or salvage a single node with heartwood recover --salvage.";
      }
    }
    return null;
  }

  /** Whether a lack of space is among the causes of a failure. */
  public static boolean isFull(Throwable failure) {
    Throwable cause = failure.getCause();
    return (isOwnFull(failure) && !(failure instanceof StorageException.MapFull))
        || (failure instanceof IOException && saysFull(String.valueOf(failure.getMessage())))
        || (cause != null && isFull(cause));
  }

  /** Whether a call to the system has failed. That says nothing about the bytes in the file. */
  public static boolean mayPass(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof IOException || (cause != null && mayPass(cause));
  }

  private static String mapFull(Path directory, String room) {
    return "A file in "
        + directory
        + " has reached its maximum map size, though the disk has "
        + room
        + ". Start the node again: it will map as much as the disk can hold. If this happens again,"
        + " the system limits the address space of a process (ulimit -v): raise that limit, or set"
        + " state-map-size and log-map-size higher. No acknowledged write is lost.";
  }

  private static boolean isOwnFull(Throwable cause) {
    return cause instanceof StorageException.Full || cause instanceof LogException.Full;
  }

  private static boolean saysFull(String message) {
    return message.contains("No space left on device")
        || message.contains("ENOSPC")
        || message.contains("Disk quota exceeded")
        || message.contains("EDQUOT");
  }

  private static boolean saysBroken(String message) {
    return message.toLowerCase(Locale.ROOT).contains("input/output error")
        || message.contains("EIO");
  }

  private static String room(Path directory) {
    try {
      FileStore store = Files.getFileStore(directory);
      return store.getUsableSpace() + " bytes free of " + store.getTotalSpace();
    } catch (IOException e) {
      return "an unknown number of bytes free (" + FileFault.describe(e) + ")";
    }
  }

  /** Free bytes on the disk that holds a directory; {@code Long.MAX_VALUE} if unknown. */
  public static long freeBytes(Path directory) {
    long bytes = directory.toFile().getUsableSpace();
    try {
      // A FileStore tells an error from a full disk, but reads the table of mounts.
      return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }

  /** Names a directory and the device that holds it, as in "/data on /dev/sdb1". */
  public static String nameOf(Path directory) {
    try {
      return directory + " on " + Files.getFileStore(directory).name();
    } catch (IOException e) {
      return directory.toString();
    }
  }
}
