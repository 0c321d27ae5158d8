package heartwood.engine.history.diff;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a view whose keys have a prefix. A row's id is the rest of its key.
 *
 * @param view null if there are no rows
 * @param low the lowest raw key, inclusive
 * @param high the highest raw key, exclusive
 */
public record RowRange(@Nullable ReadTxn view, byte[] prefix, byte[] low, byte[] high) {
  public static final RowRange NONE =
      of(null, KeyLayout.elementPosition(KeyEntry.NO_OBJECT, (byte) 0));

  public static RowRange of(@Nullable ReadTxn view, byte[] prefix) {
    return new RowRange(view, prefix, prefix, KeyLayout.after(prefix));
  }

  /** The rows of one kind that belong to a value, such as a hash's fields. */
  public static RowRange of(Keyspace keyspace, KeyEntry entry, byte kind) {
    return entry.hasElementRows()
        ? of(keyspace.reads(), KeyLayout.elementPosition(entry.objectId(), kind))
        : NONE;
  }

  /**
   * Narrows the range to the raw keys from {@code first} to {@code last}. That saves work, because
   * a scan of the past also steps over the rows of other revisions in its range.
   */
  public RowRange between(byte[] first, byte[] last) {
    return new RowRange(view, prefix, first, KeyLayout.after(last));
  }

  public byte[] rawKey(byte[] id) {
    return ByteBuffer.allocate(prefix.length + id.length).put(prefix).put(id).array();
  }

  /** Decodes a row from its raw key and its value. Returns null if there is none. */
  public <T> @Nullable T get(byte[] id, BiFunction<ByteBuffer, ByteBuffer, T> decoder) {
    byte[] rawKey = rawKey(id);
    boolean isInside =
        Arrays.compareUnsigned(low, rawKey) <= 0 && Arrays.compareUnsigned(rawKey, high) < 0;
    Row row = view == null || !isInside ? null : view.get(rawKey);
    return row == null ? null : decoder.apply(ByteBuffer.wrap(rawKey), row.value());
  }

  /**
   * Visits up to {@code max} rows whose ids have the given prefix and are not below {@code from},
   * in order. The visitor gets each id, and must not move the cursor.
   */
  void forEach(byte[] idPrefix, byte[] from, int max, BiConsumer<byte[], Cursor> visitor) {
    if (view == null) {
      return;
    }
    byte[] first = rawKey(idPrefix);
    byte[] start = higher(low, higher(first, rawKey(from)));
    byte[] after = KeyLayout.after(first);
    byte[] end = Arrays.compareUnsigned(high, after) < 0 ? high : after;
    if (Arrays.compareUnsigned(start, end) < 0) {
      try (Cursor rows = view.scan(start, end)) {
        for (int count = 0; count < max && rows.next(); count++) {
          visitor.accept(KeyLayout.bytes(rows.key().slice().position(prefix.length)), rows);
        }
      }
    }
  }

  private static byte[] higher(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) < 0 ? right : left;
  }

  /** The id prefixes of this range's rows that a revision wrote, according to its footprint. */
  List<byte[]> marked(NavigableSet<byte[]> marks) {
    if (view == null) {
      return List.of();
    }
    byte[] head = Arrays.copyOfRange(prefix, KeyLayout.ELEMENT_HEAD - 1, prefix.length);
    List<byte[]> idPrefixes = new ArrayList<>();
    for (byte[] mark : marks.subSet(head, KeyLayout.after(head))) {
      idPrefixes.add(Arrays.copyOfRange(mark, head.length, mark.length));
    }
    return idPrefixes;
  }
}
