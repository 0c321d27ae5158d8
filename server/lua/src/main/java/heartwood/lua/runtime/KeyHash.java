package heartwood.lua.runtime;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Hashes the keys of tables. A lookup costs one step, so a script must not be able to choose keys
 * that collide: the seeds differ between processes. No result and no charge depends on a hash,
 * because a table keeps its keys in the order of their insertion. Thread-safe.
 */
final class KeyHash {
  private static final long START = ThreadLocalRandom.current().nextLong();
  private static final long FACTOR = ThreadLocalRandom.current().nextLong() | 1;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private KeyHash() {}

  static int of(byte[] bytes) {
    long hash = mix(START ^ bytes.length, FACTOR);
    int i = 0;
    for (; i <= bytes.length - Long.BYTES; i += Long.BYTES) {
      hash = mix(hash ^ (long) LONGS.get(bytes, i), FACTOR);
    }
    long rest = 0;
    for (; i < bytes.length; i++) {
      rest = rest << Byte.SIZE | (bytes[i] & 0xff);
    }
    return of(hash ^ rest);
  }

  static int of(long bits) {
    return (int) mix(mix(bits ^ START, FACTOR), GOLDEN_RATIO);
  }

  /** Folds a product of 128 bits. */
  private static long mix(long a, long b) {
    return Math.multiplyHigh(a, b) ^ (a * b);
  }
}
