package heartwood.server.types.string.hyperloglog;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** MurmurHash64A (Austin Appleby, public domain) with the seed that Redis uses for elements. */
final class ElementHash {
  private static final long SEED = 0xadc83b19L;
  private static final long FACTOR = 0xc6a4a7935bd1e995L;
  private static final int SHIFT = 47;

  private ElementHash() {}

  static long of(byte[] element) {
    ByteBuffer rest = ByteBuffer.wrap(element).order(ByteOrder.LITTLE_ENDIAN);
    long hash = SEED ^ (element.length * FACTOR);
    while (rest.remaining() >= Long.BYTES) {
      hash = (hash ^ (mixed(rest.getLong() * FACTOR) * FACTOR)) * FACTOR;
    }
    if (rest.hasRemaining()) {
      long last = 0;
      for (int shift = 0; rest.hasRemaining(); shift += Byte.SIZE) {
        last |= (rest.get() & 0xffL) << shift;
      }
      hash = (hash ^ last) * FACTOR;
    }
    return mixed(mixed(hash) * FACTOR);
  }

  private static long mixed(long bits) {
    return bits ^ (bits >>> SHIFT);
  }
}
