package heartwood.server.dispatch.client;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A share of the heap for what clients may keep on a node for as long as they like, such as queued
 * commands. It is separate from {@link PendingBytes}, so that idle clients cannot stop the commands
 * of others. Thread-safe.
 *
 * <p>A few large holders must not shut out ordinary clients either. So they leave a quarter of the
 * share free, and a very small holder is never refused: {@code maxclients} bounds those.
 */
public final class KeptMemory {
  private static final int SMALL_BYTES = 4 << 10;
  private static final int LARGE_BYTES = 1 << 20;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public KeptMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  private boolean tryChange(long fromBytes, long toBytes) {
    long limit = toBytes > LARGE_BYTES ? limitBytes - limitBytes / 4 : limitBytes;
    long used;
    do {
      used = usedBytes.get();
      if (toBytes > Math.max(SMALL_BYTES, fromBytes) && used - fromBytes + toBytes > limit) {
        return false;
      }
    } while (!usedBytes.compareAndSet(used, used - fromBytes + toBytes));
    return true;
  }

  /** What one client holds of a share. Confined to the client's event loop. */
  public static final class Part {
    private @Nullable KeptMemory charged;
    private long bytes;

    /** Returns false, and changes nothing, if the part would grow and does not fit. */
    public boolean tryResize(long newBytes, KeptMemory share) {
      if (!share.tryChange(bytes, newBytes)) {
        return false;
      }
      charged = share;
      bytes = newBytes;
      return true;
    }

    /** Lowers the part to this size. */
    void shrink(long newBytes) {
      if (charged != null && newBytes < bytes) {
        tryResize(newBytes, charged);
      }
    }
  }
}
