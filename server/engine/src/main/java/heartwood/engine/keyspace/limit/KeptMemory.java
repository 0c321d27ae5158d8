package heartwood.engine.keyspace.limit;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A share of the heap for what clients may keep on a node for as long as they like, such as queued
 * commands. It is separate from the backlog of commands, so that idle clients cannot stop the
 * commands of others. The shares of a node have a common limit too, because a command that uses its
 * whole budget must still fit beside them. Thread-safe.
 *
 * <p>A few large holders must not shut out ordinary clients either. So they leave an eighth of the
 * share free, and a very small holder is never refused: {@code maxclients} bounds those.
 */
public final class KeptMemory {
  /** Ends each error about a share. */
  public static final String OR_ALL = ", or all that clients keep would exceed 5/16 of it";

  private static final int SMALL_BYTES = 4 << 10;
  private static final int LARGE_BYTES = 1 << 20;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  private final @Nullable KeptMemory whole;

  public KeptMemory(long limitBytes) {
    this(limitBytes, null);
  }

  private KeptMemory(long limitBytes, @Nullable KeptMemory whole) {
    this.limitBytes = limitBytes;
    this.whole = whole;
  }

  /** A share that also counts in this one. */
  public KeptMemory share(long shareBytes) {
    return new KeptMemory(shareBytes, this);
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /**
   * Whether the share can grow, and leave a tenth of the common limit to its other shares. Threads
   * that ask at the same time may all get a yes. Each has one request.
   */
  public boolean hasRoom(long moreBytes) {
    return fits(moreBytes) && (whole == null || whole.fits(moreBytes + whole.limitBytes / 10));
  }

  /** Whether the share is within what large holders may use. */
  public boolean fitsLarge() {
    return fits(limitBytes / 8);
  }

  private boolean fits(long moreBytes) {
    return usedBytes.get() + moreBytes <= limitBytes && (whole == null || whole.fits(moreBytes));
  }

  /** Counts bytes, or releases them if the number is negative. */
  public void add(long moreBytes) {
    usedBytes.addAndGet(moreBytes);
    if (whole != null) {
      whole.add(moreBytes);
    }
  }

  private boolean tryChange(long fromBytes, long toBytes) {
    add(toBytes - fromBytes); // First, so that two threads cannot both take the last room.

    boolean fits =
        toBytes <= Math.max(SMALL_BYTES, fromBytes)
            || (toBytes > LARGE_BYTES ? fitsLarge() : fits(0));
    if (!fits) {
      add(fromBytes - toBytes);
    }
    return fits;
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
    public void shrink(long newBytes) {
      if (charged != null && newBytes < bytes) {
        tryResize(newBytes, charged);
      }
    }
  }
}
