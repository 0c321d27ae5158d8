package heartwood.storage.lmdb;

import com.kenai.jffi.MemoryIO;
import heartwood.storage.KeySpan;
import heartwood.storage.RowBatch;
import heartwood.storage.TableCursor;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;

/** Walks over an LMDB table. Confined to the thread of its transaction. */
final class LmdbCursor implements TableCursor {
  private final Cursor<ByteBuffer> cursor;
  private final KeyBuffer keyBuffer;
  private final Consumer<Cursor<ByteBuffer>> onClose;
  private final int pageBytes;
  private boolean isClosed;

  /**
   * @param keyBuffer shared with the transaction; LMDB reads it only during a move
   * @param pageBytes 0 unless all pages lie in the map, at multiples of their size
   * @param onClose gets LMDB's cursor back, to close or reuse it
   */
  LmdbCursor(
      Cursor<ByteBuffer> cursor,
      KeyBuffer keyBuffer,
      int pageBytes,
      Consumer<Cursor<ByteBuffer>> onClose) {
    this.pageBytes = pageBytes;
    this.cursor = cursor;
    this.keyBuffer = keyBuffer;
    this.onClose = onClose;
  }

  @Override
  public boolean first() {
    return move(cursor::first);
  }

  @Override
  public boolean last() {
    return move(cursor::last);
  }

  @Override
  public boolean seek(ByteBuffer key) {
    return move(() -> cursor.get(keyBuffer.of(key), GetOp.MDB_SET_RANGE));
  }

  @Override
  public boolean seekBefore(ByteBuffer key) {
    return move(
        () -> cursor.get(keyBuffer.of(key), GetOp.MDB_SET_RANGE) ? cursor.prev() : cursor.last());
  }

  @Override
  public boolean next() {
    return move(cursor::next);
  }

  @Override
  public boolean previous() {
    return move(cursor::prev);
  }

  /** A large value lies in pages of its own, and LMDB finds their address without reading them. */
  @Override
  public void readAhead(long bytes, int bytesOfEach) {
    ReadAhead pages = new ReadAhead();
    long left = bytes;
    do {
      pages.add(cursor.val(), Math.min(bytesOfEach, cursor.val().remaining()));
      left -= cursor.key().remaining() + cursor.val().remaining();
    } while (left > 0 && next());
    pages.flush();
  }

  /** Copies the present leaf, which saves a native call and two buffers for each of its rows. */
  @Override
  public void peek(RowBatch target) {
    byte[] page = target.reset(pageBytes);
    if (pageBytes == 0) {
      return;
    }
    long key = ReadAhead.addressOf(cursor.key());

    MemoryIO.getInstance().getByteArray(key & -pageBytes, page, 0, pageBytes);
    new TreePage(ByteBuffer.wrap(page).order(ByteOrder.nativeOrder()), false)
        .listRowsAfter((int) (key & (pageBytes - 1)), target);
  }

  /** Seeks a later key of the present leaf. Unless the page is damaged, that finds its row. */
  @Override
  public int skip(int maxRows, @Nullable KeySpan limit) {
    if (pageBytes == 0) {
      return 0;
    }
    long key = ReadAhead.addressOf(cursor.key());
    MappedLeaf leaf = new MappedLeaf(key & -pageBytes, pageBytes);
    int from = leaf.rowAt(key);
    int farthest = from + Math.min(maxRows, leaf.rowCount() - 1 - from);
    int to = limit == null ? farthest : leaf.lastBefore(limit, from, farthest);
    if (to > from
        && (!seek(ByteBuffer.wrap(leaf.key(to)))
            || ReadAhead.addressOf(cursor.key()) != leaf.keyAddress(to))) {
      throw MappedLeaf.damaged();
    }
    return to - from;
  }

  @Override
  public ByteBuffer key() {
    return cursor.key().asReadOnlyBuffer();
  }

  @Override
  public ByteBuffer value() {
    return cursor.val().asReadOnlyBuffer();
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      onClose.accept(cursor);
    }
  }

  private interface Move {
    boolean make();
  }

  private static boolean move(Move move) {
    try {
      return move.make();
    } catch (LmdbException e) {
      throw LmdbEnvironment.translated(e, "move a cursor");
    }
  }
}
