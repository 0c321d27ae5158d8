package heartwood.storage.lmdb;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/** A read transaction. Confined to one thread at a time. */
final class LmdbReader implements TablesReader {
  /** The native memory of a reader, which the next one can use again. */
  record Parts(Txn<ByteBuffer> txn, KeyBuffer keyBuffer, int pageBytes) {}

  private final LmdbEnvironment env;
  private final Txn<ByteBuffer> txn;
  private final Consumer<Parts> onClose;
  private final KeyBuffer keyBuffer;
  private final int pageBytes;

  /** Created with the reader, so that the first hint does not have to load the C library. */
  private final ReadAhead pages = new ReadAhead();

  /**
   * The most recently closed cursor, kept for reuse. Most scans are short and cost less than
   * opening a cursor.
   */
  private @Nullable Cursor<ByteBuffer> idleCursor;

  private @Nullable Table idleCursorTable;
  private boolean isClosed;

  LmdbReader(LmdbEnvironment env, Parts parts, Consumer<Parts> onClose) {
    this.env = env;
    this.txn = parts.txn();
    this.keyBuffer = parts.keyBuffer();
    this.pageBytes = parts.pageBytes();
    this.onClose = onClose;
  }

  @Override
  public @Nullable ByteBuffer get(Table table, ByteBuffer key) {
    return get(txn(), table, keyBuffer.of(key));
  }

  /**
   * LMDB maps its pages read-only and a write to them would crash the process, so the buffer is
   * read-only.
   */
  static @Nullable ByteBuffer get(Txn<ByteBuffer> txn, Table table, ByteBuffer directKey) {
    try {
      ByteBuffer value = ((LmdbTables.LmdbTable) table).dbi().get(txn, directKey);
      return value == null ? null : value.asReadOnlyBuffer();
    } catch (LmdbException e) {
      throw LmdbEnvironment.translated(e, "get from " + table.name());
    }
  }

  @Override
  public OptionalLong rowCount(Table table) {
    return rowCount(txn(), table);
  }

  @Override
  public OptionalLong byteCount(Table table) {
    Stat stat = stat(txn(), table);
    return OptionalLong.of(LmdbEnvironment.pagesOf(stat) * stat.pageSize);
  }

  static OptionalLong rowCount(Txn<ByteBuffer> txn, Table table) {
    return OptionalLong.of(stat(txn, table).entries);
  }

  private static Stat stat(Txn<ByteBuffer> txn, Table table) {
    try {
      return ((LmdbTables.LmdbTable) table).dbi().stat(txn);
    } catch (LmdbException e) {
      throw LmdbEnvironment.translated(e, "count " + table.name());
    }
  }

  @Override
  public TableCursor cursor(Table table) {
    Cursor<ByteBuffer> cursor = idleCursor;
    if (cursor != null && idleCursorTable == table) {
      idleCursor = null;
    } else {
      cursor = ((LmdbTables.LmdbTable) table).dbi().openCursor(txn());
    }
    // The pages of a file from another system may not be aligned here.
    int alignedBytes = pageBytes <= pages.pageBytes() ? pageBytes : 0;
    return new LmdbCursor(cursor, keyBuffer, alignedBytes, returned -> keep(table, returned));
  }

  private void keep(Table table, Cursor<ByteBuffer> returned) {
    dropIdleCursor();
    idleCursor = returned;
    idleCursorTable = table;
  }

  private void dropIdleCursor() {
    if (idleCursor != null) {
      idleCursor.close();
      idleCursor = null;
    }
  }

  @Override
  public void readAhead(Table table, List<byte[]> keys) {
    readAhead(table, keys, pages);
  }

  void readAhead(Table table, List<byte[]> keys, ReadAhead requests) {
    LeafFinder leaves;
    try {
      leaves = LeafFinder.of(env, txn(), (LmdbTables.LmdbTable) table, requests.pageBytes());
    } catch (LmdbException e) {
      throw LmdbEnvironment.translated(e, "read ahead in " + table.name());
    }
    if (leaves != null) {
      keys.stream()
          .mapToLong(leaves::leafOf)
          .filter(leaf -> leaf != LeafFinder.UNKNOWN)
          .sorted()
          .forEach(leaf -> requests.add(leaf, 1));
      requests.flush();
    }
  }

  @Override
  public long diskReads() {
    return pages.diskReads();
  }

  @Override
  public void renew() {
    dropIdleCursor();
    txn().reset();
    txn.renew();
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      dropIdleCursor();
      onClose.accept(new Parts(txn, keyBuffer, pageBytes));
    }
  }

  /** The transaction of a closed reader may belong to another one. */
  private Txn<ByteBuffer> txn() {
    if (isClosed) {
      throw new IllegalStateException("the reader is closed");
    }
    return txn;
  }
}
