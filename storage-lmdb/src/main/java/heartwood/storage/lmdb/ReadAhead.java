package heartwood.storage.lmdb;

import java.nio.ByteBuffer;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import jnr.ffi.Pointer;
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

  /**
   * The functions of the C library. Public, because the binding implements them in another class
   * loader.
   */
  public interface Posix {
    int getpagesize();

    int posix_madvise(@uintptr_t long address, @size_t long bytes, int advice);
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
      return loaded;
    } catch (UnsatisfiedLinkError e) {
      return null;
    }
  }

  /** Adds the pages with the first bytes of a direct buffer. */
  void add(ByteBuffer value, int bytes) {
    add(Pointer.wrap(jnr.ffi.Runtime.getSystemRuntime(), value).address(), bytes);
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
