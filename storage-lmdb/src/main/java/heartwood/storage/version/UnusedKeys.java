package heartwood.storage.version;

import heartwood.storage.RowKinds;
import heartwood.storage.StorageException;
import heartwood.storage.TableCursor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys after a table's last {@linkplain RowKinds#rising rising} row. The rows of new values lie
 * there, so a lookup in the table would be in vain. Confined to one thread.
 */
final class UnusedKeys {
  private final byte kind;
  private final byte[] end;
  private final Supplier<TableCursor> table;

  /** Null until it is needed. Invariant: the table has no key from here to {@link #end}. */
  private byte @Nullable [] first;

  UnusedKeys(byte kind, Supplier<TableCursor> table) {
    this.kind = kind;
    this.end = new byte[] {(byte) (kind + 1)};
    this.table = table;
  }

  boolean contains(byte[] key) {
    if (key.length == 0 || key[0] != kind) {
      return false;
    }
    if (first == null) {
      first = findFirst();
    }
    return Arrays.compareUnsigned(key, first) >= 0;
  }

  boolean containsRange(byte[] from, byte[] to) {
    return to.length > 0 && to[0] == kind && contains(from);
  }

  /** Must be called when the table may have changed. */
  void forget() {
    first = null;
  }

  /**
   * A misplaced page could name an early row as the last, and so hide the rows of sound pages. A
   * second search, from that row, must therefore agree. After any doubt no key counts as unused, so
   * each lookup reaches the table, and fails there if its own row is damaged.
   */
  private byte[] findFirst() {
    try (TableCursor rows = table.get()) {
      byte[] found = {kind};
      if (rows.seekBefore(ByteBuffer.wrap(end)) && isOfKind(rows.key())) {
        byte[] last = MergeCursor.bytesOf(rows.key());
        found = Arrays.copyOf(last, last.length + 1);
      }
      rows.first(); // Otherwise LMDB would search the same page again.
      return rows.seek(ByteBuffer.wrap(found)) && isOfKind(rows.key()) ? end : found;
    } catch (StorageException.Corrupt e) {
      return end;
    }
  }

  private boolean isOfKind(ByteBuffer key) {
    return key.get(key.position()) == kind;
  }
}
