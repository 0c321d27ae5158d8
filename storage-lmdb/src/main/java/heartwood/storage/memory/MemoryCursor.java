package heartwood.storage.memory;

import heartwood.storage.TableCursor;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Walks over sorted rows. Confined to one thread. */
final class MemoryCursor implements TableCursor {
  /** Asked at each move, because a cursor of the writer sees its later writes. */
  private final Supplier<RowTree> rows;

  private RowTree.@Nullable Node row;

  MemoryCursor(Supplier<RowTree> rows) {
    this.rows = rows;
  }

  @Override
  public boolean first() {
    return stand(rows.get().first());
  }

  @Override
  public boolean last() {
    return stand(rows.get().last());
  }

  @Override
  public boolean seek(ByteBuffer key) {
    return stand(rows.get().ceiling(MemoryReader.bytes(key)));
  }

  @Override
  public boolean seekBefore(ByteBuffer key) {
    return stand(rows.get().lower(MemoryReader.bytes(key)));
  }

  @Override
  public boolean next() {
    return stand(rows.get().higher(row().key));
  }

  @Override
  public boolean previous() {
    return stand(rows.get().lower(row().key));
  }

  @Override
  public ByteBuffer key() {
    return ByteBuffer.wrap(row().key).asReadOnlyBuffer();
  }

  @Override
  public ByteBuffer value() {
    return ByteBuffer.wrap(row().value).asReadOnlyBuffer();
  }

  @Override
  public void close() {
    row = null;
  }

  private boolean stand(RowTree.@Nullable Node found) {
    row = found;
    return found != null;
  }

  private RowTree.Node row() {
    if (row == null) {
      throw new IllegalStateException("the cursor is not positioned on a row");
    }
    return row;
  }
}
