package heartwood.engine.types.string.hyperloglog;

import heartwood.engine.command.Arguments;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** MurmurHash64A (Austin Appleby, public domain) with the seed that Redis uses for elements. */
final class ElementHash {
  private static final long SEED = 0xadc83b19L;
  private static final long FACTOR = 0xc6a4a7935bd1e995L;
  private static final int SHIFT = 47;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private ElementHash() {}

  static long of(Arguments args, int element) {
    byte[] bytes = args.array();
    int at = args.offset(element);
    int end = at + args.length(element);
    long hash = SEED ^ (args.length(element) * FACTOR);
    for (; at <= end - Long.BYTES; at += Long.BYTES) {
      hash = (hash ^ (mixed((long) LONG.get(bytes, at) * FACTOR) * FACTOR)) * FACTOR;
    }
    if (at < end) {
      long last = 0;
      for (int shift = 0; at < end; shift += Byte.SIZE) {
        last |= (bytes[at++] & 0xffL) << shift;
      }
      hash = (hash ^ last) * FACTOR;
    }
    return mixed(mixed(hash) * FACTOR);
  }

  private static long mixed(long bits) {
    return bits ^ (bits >>> SHIFT);
  }
}
