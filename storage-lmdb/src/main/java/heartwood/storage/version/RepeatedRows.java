package heartwood.storage.version;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the small rows of a table that are read repeatedly, and the absence of such rows. Every
 * entry reads settings, scripts check the same keys for each job, and the commands of a sorted set
 * pass the same inner nodes. No overlay has these rows, because they seldom change.
 *
 * <p>A key has one slot, chosen by its hash. It is cached when it comes to that slot twice in a
 * row, so keys that are read once cost no copy. Confined to one thread.
 */
final class RepeatedRows {
  private static final int MAX_ROW_BYTES = 2048;

  /** The cache is emptied when it has copied this much. */
  private static final int MAX_BYTES = 2 << 20;

  private static final int SLOTS = 4096;

  /** The row is a copy, because a mapped page may be evicted and come back damaged. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or exposed.
  private record Cached(byte[] key, @Nullable ByteBuffer row) {}

  private final Function<byte[], @Nullable ByteBuffer> table;
  private final @Nullable Cached[] slots = new Cached[SLOTS];

  /**
   * For each slot, the upper halves of two hashes: of the cached key, and of the last other one.
   */
  private final int[] hashes = new int[2 * SLOTS];

  private int copiedBytes;

  /**
   * @param table returns a row, or null if it is absent
   */
  RepeatedRows(Function<byte[], @Nullable ByteBuffer> table) {
    this.table = table;
  }

  @Nullable ByteBuffer get(byte[] key, long keyHash) {
    int slot = (int) keyHash & (SLOTS - 1);
    int hash = (int) (keyHash >>> 32);
    Cached cached = hashes[2 * slot] == hash ? slots[slot] : null;
    if (cached != null && Arrays.equals(cached.key(), key)) {
      return cached.row() == null ? null : cached.row().asReadOnlyBuffer();
    }
    ByteBuffer row = table.apply(key);
    if (hashes[2 * slot + 1] == hash && (row == null || row.remaining() <= MAX_ROW_BYTES)) {
      slots[slot] = copy(key, row);
      hashes[2 * slot] = hash;
    }
    hashes[2 * slot + 1] = hash;
    return row;
  }

  private Cached copy(byte[] key, @Nullable ByteBuffer row) {
    if (copiedBytes >= MAX_BYTES) {
      clear();
    }
    int rowBytes = row == null ? 0 : row.remaining();
    copiedBytes += key.length + rowBytes;
    return new Cached(
        key.clone(),
        row == null ? null : ByteBuffer.allocate(rowBytes).put(row.duplicate()).flip());
  }

  /** Must be called whenever the table may have changed. */
  void clear() {
    Arrays.fill(slots, null);
    copiedBytes = 0;
  }
}
