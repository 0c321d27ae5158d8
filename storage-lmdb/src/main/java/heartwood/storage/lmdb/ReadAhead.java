package heartwood.storage.lmdb;

import java.nio.ByteBuffer;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import jnr.ffi.Pointer;
import jnr.ffi.annotations.Out;
import jnr.ffi.types.size_t;
import jnr.ffi.types.uintptr_t;
import org.jspecify.annotations.Nullable;

/**
 * Asks the operating system to load parts of a mapped file, without waiting for them. The state is
 * mapped for random access, so a scan would otherwise wait for the disk once for each page.
 * Confined to one thread.
 */
final class ReadAhead {
  private static final int POSIX_MADV_WILLNEED = 3;

  /** Linux shortens a request that exceeds the disk's own limits, so requests are kept small. */
  private static final int MAX_REQUEST_BYTES = 128 << 10;

  private static final int RUSAGE_THREAD = 1;

  // The struct rusage of 64-bit Linux, as an array.
  private static final int USAGE_FIELDS = 18;
  private static final int MAJOR_FAULTS = 9;
  private static final int BLOCKS_READ = 11;
  private static final int BLOCK_BYTES = 512;

  private static final boolean HAS_THREAD_USAGE =
      Platform.getNativePlatform().getOS() == Platform.OS.LINUX
          && Platform.getNativePlatform().is64Bit();

  /**
   * The functions of the C library. Public, because the binding implements them in another class
   * loader.
   */
  public interface Posix {
    int getpagesize();

    int posix_madvise(@uintptr_t long address, @size_t long bytes, int advice);

    int getrusage(int who, @Out long[] usage);
  }

  /** Null on systems without these functions. */
  private static final @Nullable Posix SYSTEM = load();

  private final @Nullable Posix posix;
  private final int pageBytes;

  // The adjacent pages that were added and not requested yet.
  private long from;
  private long until;

  ReadAhead() {
    this(SYSTEM);
  }

  ReadAhead(@Nullable Posix posix) {
    this.posix = posix;
    this.pageBytes = posix == null ? 1 : posix.getpagesize();
  }

  static @Nullable Posix load() {
    try {
      Posix loaded =
          LibraryLoader.create(Posix.class)
              .load(Platform.getNativePlatform().getStandardCLibraryName());
      // The binding reports a missing function at its first call.
      loaded.getpagesize();
      loaded.posix_madvise(0, 0, POSIX_MADV_WILLNEED);
      if (HAS_THREAD_USAGE) {
        loaded.getrusage(RUSAGE_THREAD, new long[USAGE_FIELDS]);
      }
      return loaded;
    } catch (UnsatisfiedLinkError e) {
      return null;
    }
  }

  /**
   * About how many pages the calling thread has read from a disk so far; always 0 on systems other
   * than 64-bit Linux. A page that was requested ahead causes no major fault, and some file systems
   * count no blocks. So the higher count is used.
   */
  long diskReads() {
    long[] usage = new long[USAGE_FIELDS];
    if (posix == null || !HAS_THREAD_USAGE || posix.getrusage(RUSAGE_THREAD, usage) != 0) {
      return 0;
    }
    return Math.max(usage[MAJOR_FAULTS], usage[BLOCKS_READ] * BLOCK_BYTES / pageBytes);
  }

  /** Adds the pages with the first bytes of a direct buffer. */
  void add(ByteBuffer value, int bytes) {
    add(addressOf(value), bytes);
  }

  static long addressOf(ByteBuffer direct) {
    return Pointer.wrap(jnr.ffi.Runtime.getSystemRuntime(), direct).address();
  }

  /** The system's page size; 1 if it has no read-ahead. */
  int pageBytes() {
    return pageBytes;
  }

  void add(long address, int bytes) {
    long first = address & -pageBytes;
    if (first < from || first > until) {
      flush();
      from = first;
    }
    until = Math.max(until, (address + bytes + pageBytes - 1) & -pageBytes);
  }

  /** Requests the pages that were added. A refusal only costs speed. */
  void flush() {
    for (long at = from; posix != null && at < until; at += MAX_REQUEST_BYTES) {
      posix.posix_madvise(at, Math.min(MAX_REQUEST_BYTES, until - at), POSIX_MADV_WILLNEED);
    }
    from = 0;
    until = 0;
  }
}
