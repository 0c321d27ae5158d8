package heartwood.storage.lmdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Asks Linux when a file was created. No copy can keep that time, and chown does not change it.
 * Java 17 does not have it, so this uses the library through which LMDB is called. Stateless.
 */
public final class BirthTime {
  // See statx(2). The structure is the same on all architectures.
  private static final int AT_FDCWD = -100;
  private static final int STATX_BTIME = 0x800;
  private static final int STRUCT_BYTES = 256;
  private static final int BTIME_OFFSET = 80;

  private BirthTime() {}

  /** Public only for the binding. */
  public interface Libc {
    int statx(int directory, String path, int flags, int mask, byte[] result);
  }

  /** Null if the file is missing, or if the system or its file system does not have the time. */
  public static @Nullable Instant of(Path file) {
    ByteBuffer result = ByteBuffer.allocate(STRUCT_BYTES).order(ByteOrder.nativeOrder());
    UnsafeAccess.configureJffi();
    try {
      Libc libc =
          LibraryLoader.create(Libc.class)
              .load(Platform.getNativePlatform().getStandardCLibraryName());
      if (libc.statx(AT_FDCWD, file.toString(), 0, STATX_BTIME, result.array()) != 0) {
        return null;
      }
    } catch (UnsatisfiedLinkError e) {
      return null;
    }
    return (result.getInt(0) & STATX_BTIME) == 0
        ? null
        : Instant.ofEpochSecond(
            result.getLong(BTIME_OFFSET), result.getInt(BTIME_OFFSET + Long.BYTES));
  }
}
