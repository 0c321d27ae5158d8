package heartwood.engine.tracking;

import java.nio.ByteBuffer;
import java.util.Comparator;

/** Orders keys by their unsigned bytes, as Redis lists them. Stateless. */
enum KeyOrder implements Comparator<ByteBuffer> {
  BY_BYTES;

  @Override
  public int compare(ByteBuffer one, ByteBuffer other) {
    int at = one.mismatch(other);
    if (at < 0) {
      return 0;
    }
    return at == Math.min(one.remaining(), other.remaining())
        ? Integer.compare(one.remaining(), other.remaining())
        : Integer.compare(Byte.toUnsignedInt(one.get(at)), Byte.toUnsignedInt(other.get(at)));
  }
}
