package heartwood.engine.keyspace.usage;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Walks over the current and former rows of a range. A row without history costs no lookup.
 * Confined to the thread of its keyspace.
 */
final class VersionedRows implements AutoCloseable {
  /** Sorts after all raw keys. */
  private static final byte[] END = {-1};

  private final Past past;
  private final Cursor current;
  private final Cursor changed;

  // Invariant: key is the lesser of the other two.
  private byte[] key = {};
  private byte[] currentKey = key;
  private byte[] changedKey = key;

  VersionedRows(Keyspace keyspace, byte[] from, byte[] to) {
    past = keyspace.history().past();
    changed = past.changedKeys(from, to);
    current = keyspace.reads().scan(from, to);
  }

  boolean next() {
    currentKey = advance(current, currentKey);
    changedKey = advance(changed, changedKey);
    key = Arrays.compareUnsigned(currentKey, changedKey) < 0 ? currentKey : changedKey;
    return !Arrays.equals(key, END);
  }

  private byte[] advance(Cursor cursor, byte[] at) {
    byte[] next = at;
    while (Arrays.equals(next, key)) {
      next = cursor.next() ? KeyLayout.bytes(cursor.key()) : END;
    }
    return next;
  }

  byte[] key() {
    return key;
  }

  /** See {@link Past#versions}. */
  Past.Versions versions(LongSupplier first, long last) {
    if (Arrays.equals(key, changedKey) || current.born() > last) {
      return past.versions(key, first.getAsLong(), Math.max(0, last));
    }
    return new Past.Versions() {
      private int moves;

      @Override
      public boolean next() {
        return moves++ == 0;
      }

      @Override
      public long born() {
        return current.born();
      }

      @Override
      public long died() {
        return ALIVE;
      }

      @Override
      public ByteBuffer value() {
        return current.value();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void close() {
    current.close();
    changed.close();
  }
}
