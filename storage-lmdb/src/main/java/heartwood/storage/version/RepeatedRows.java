package heartwood.storage.version;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the small rows of a table that are read repeatedly, and the absence of such rows. Every
 * entry reads settings, and scripts check the same keys for each job. No overlay has these rows,
 * because they seldom change.
 *
 * <p>A key has one slot, chosen by its hash. It is cached when it comes to that slot twice in a
 * row, so keys that are read once cost no copy. Confined to one thread.
 */
final class RepeatedRows {
  private static final int MAX_ROW_BYTES = 256;

  private static final int SLOTS = 256;

  /** The row is a copy, because a mapped page may be evicted and come back damaged. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or exposed.
  private record Cached(byte[] key, @Nullable ByteBuffer row) {}

  private final Function<byte[], @Nullable ByteBuffer> table;
  private final long[] lastHashes = new long[SLOTS];
  private final @Nullable Cached[] slots = new Cached[SLOTS];

  /**
   * @param table returns a row, or null if it is absent
   */
  RepeatedRows(Function<byte[], @Nullable ByteBuffer> table) {
    this.table = table;
  }

  @Nullable ByteBuffer get(byte[] key, long keyHash) {
    int slot = (int) keyHash & (SLOTS - 1);
    if (lastHashes[slot] != keyHash) {
      lastHashes[slot] = keyHash;
      return table.apply(key);
    }
    Cached cached = slots[slot];
    if (cached != null && Arrays.equals(cached.key(), key)) {
      return cached.row() == null ? null : cached.row().asReadOnlyBuffer();
    }
    ByteBuffer row = table.apply(key);
    if (row == null) {
      slots[slot] = new Cached(key.clone(), null);
    } else if (row.remaining() <= MAX_ROW_BYTES) {
      ByteBuffer copy = ByteBuffer.allocate(row.remaining()).put(row.duplicate()).flip();
      slots[slot] = new Cached(key.clone(), copy);
    }
    return row;
  }

  /** Must be called whenever the table may have changed. */
  void clear() {
    Arrays.fill(slots, null);
  }
}
