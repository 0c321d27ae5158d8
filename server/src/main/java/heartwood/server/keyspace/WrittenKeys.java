package heartwood.server.keyspace;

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
  /** The most names to hold. An entry that writes more keys counts as writing all keys. */
  private static final int MAX_NAMES = 10_000;

  private final AtomicInteger watchCount = new AtomicInteger();

  /** Null if any key may have been written. */
  private @Nullable Set<ByteBuffer> names = new HashSet<>();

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
    return written;
  }

  void add(byte[] key) {
    if (watchCount.get() > 0 && names != null) {
      names.add(ByteBuffer.wrap(key));
      names = names.size() > MAX_NAMES ? null : names;
    }
  }

  void addAll() {
    if (watchCount.get() > 0) {
      names = null;
    }
  }
}
