package heartwood.storage.version;

import heartwood.storage.Cursor;
import java.nio.ByteBuffer;

/** A cursor that reports each step and each value to its layers. Confined to one thread. */
final class CountedCursor implements Cursor {
  private final Cursor cursor;
  private final Layers layers;

  CountedCursor(Cursor cursor, Layers layers) {
    this.cursor = cursor;
    this.layers = layers;
  }

  @Override
  public boolean next() {
    layers.visit();
    return cursor.next();
  }

  @Override
  public boolean advance(int rows) {
    for (int i = 0; i < rows; i++) {
      layers.visit();
    }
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
    return layers.reported(cursor.value());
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
