package heartwood.server.keyspace.event;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Records the names of written keys while a watch is open. The leader uses them to find the blocked
 * clients that a script or a transaction may serve. Confined to the thread of its keyspace, except
 * {@link #beginWatch}.
 */
public final class WrittenKeys {
  /** The memory for names. An entry that writes more keys counts as writing all keys. */
  private static final int MAX_BYTES = 2 << 20;

  /** The memory of a name besides its bytes. */
  private static final int NAME_BYTES = 128;

  private final AtomicInteger watchCount = new AtomicInteger();

  /** Null if any key may have been written. */
  private @Nullable Set<ByteBuffer> names = new HashSet<>();

  private long bytes;

  /** Opens a watch. Any thread. */
  public void beginWatch() {
    watchCount.incrementAndGet();
  }

  /**
   * Ends a watch. Watches may overlap; each write is reported by the first one that ends after it.
   *
   * @return the names of the written keys of all databases, or null if any key may have been
   *     written
   */
  public @Nullable Set<ByteBuffer> endWatch() {
    watchCount.decrementAndGet();
    Set<ByteBuffer> written = names;
    names = new HashSet<>();
    bytes = 0;
    return written;
  }

  void add(byte[] key) {
    if (watchCount.get() > 0 && names != null) {
      bytes += names.add(ByteBuffer.wrap(key)) ? NAME_BYTES + key.length : 0;
      names = bytes > MAX_BYTES ? null : names;
    }
  }

  void addAll() {
    if (watchCount.get() > 0) {
      names = null;
    }
  }
}
