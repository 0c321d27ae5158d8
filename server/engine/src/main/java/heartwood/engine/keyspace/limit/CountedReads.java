package heartwood.engine.keyspace.limit;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rows as an unlogged read sees them. Its cursors report each move to the budget, so a long
 * scan leaves the apply thread even if its command announces nothing. Confined to the thread of its
 * keyspace.
 */
public record CountedReads(ReadTxn txn, ReadBudget budget) implements ReadTxn {
  @Override
  public @Nullable Row get(byte[] key) {
    return txn.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return new Counted(txn.scan(from, to), budget);
  }

  @Override
  public Cursor scanReverse(byte[] from, byte[] to) {
    return new Counted(txn.scanReverse(from, to), budget);
  }

  private record Counted(Cursor cursor, ReadBudget budget) implements Cursor {
    @Override
    public boolean next() {
      budget.onCursorMoves(1);
      return cursor.next();
    }

    @Override
    public boolean advance(int rows) {
      budget.onCursorMoves(rows);
      return cursor.advance(rows);
    }

    @Override
    public void reuseBuffers() {
      cursor.reuseBuffers();
    }

    @Override
    public ByteBuffer key() {
      return cursor.key();
    }

    @Override
    public ByteBuffer value() {
      return cursor.value();
    }

    @Override
    public long born() {
      return cursor.born();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
