package heartwood.storage;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The reads that readers and writers share. Confined to one thread at a time. */
public interface TablesView extends AutoCloseable {
  /**
   * The value under a key, or null. The buffer is new, read-only and big endian; its bytes belong
   * to the store and are valid until this view is renewed, written to or closed. The position of
   * {@code key} does not change.
   *
   * @throws StorageException.Corrupt when the tables cannot be read
   */
  @Nullable ByteBuffer get(Table table, ByteBuffer key);

  /** Opens a cursor that is not positioned on a row yet. Close it before this view. */
  TableCursor cursor(Table table);

  /** How many rows a table should have, if the store counts them apart from the rows. */
  default OptionalLong rowCount(Table table) {
    return OptionalLong.empty();
  }

  /** The bytes of a table's pages, if this is a reader of a store that has pages. */
  default OptionalLong byteCount(Table table) {
    return OptionalLong.empty();
  }

  @Override
  void close();
}
