package heartwood.storage.version;

import java.nio.ByteBuffer;

/** All keys of a layer, whether their rows are visible, deleted or not. Confined to one thread. */
record KeySource(RowSource layer) implements RowSource {
  @Override
  public boolean seek(byte[] key) {
    return layer.seek(key);
  }

  @Override
  public boolean seekBefore(byte[] key) {
    return layer.seekBefore(key);
  }

  @Override
  public boolean next() {
    return layer.next();
  }

  @Override
  public boolean previous() {
    return layer.previous();
  }

  @Override
  public ByteBuffer key() {
    return layer.key();
  }

  @Override
  public boolean isDeletion() {
    return false;
  }

  @Override
  public long born() {
    throw new UnsupportedOperationException("a scan of keys has no versions");
  }

  @Override
  public ByteBuffer value() {
    throw new UnsupportedOperationException("a scan of keys has no values");
  }

  @Override
  public void close() {
    layer.close();
  }
}
