package heartwood.engine.history.writers;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Counts distinct hashes in bounded memory. Up to its limit, the count is exact. Beyond it, only
 * hashes with enough leading zeros are kept, and the count is scaled up (adaptive sampling). The
 * standard error is about {@code 1.2 / sqrt(limit)}. Confined to one thread.
 */
final class KeyCounter {
  private static final int FIRST_SLOTS = 16;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final int maxSlots;

  /** A hash set with linear probing. 0 marks a free slot. */
  private long[] slots = new long[FIRST_SLOTS];

  private int usedCount;
  private int leadingZeros;

  /**
   * @param maxSlots a power of two. The count is exact up to three quarters of this number
   */
  KeyCounter(int maxSlots) {
    this.maxSlots = maxSlots;
  }

  /** A hash with well-mixed bits. It takes eight bytes at a time. */
  static long hash(byte[] bytes) {
    long hash = mix(bytes.length);
    int i = 0;
    for (; i + Long.BYTES <= bytes.length; i += Long.BYTES) {
      hash = mix(hash ^ (long) LONGS.get(bytes, i));
    }
    long rest = 0;
    for (; i < bytes.length; i++) {
      rest = rest << 8 | (bytes[i] & 0xff);
    }
    return mix(mix(hash) ^ rest);
  }

  /** The output function of SplitMix64. */
  static long mix(long value) {
    long bits = value + 0x9e3779b97f4a7c15L;
    bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return bits ^ (bits >>> 31);
  }

  void add(long hash) {
    if (hash == 0 || Long.numberOfLeadingZeros(hash) < leadingZeros) {
      return;
    }
    int mask = slots.length - 1;
    int slot = (int) hash & mask;
    for (; slots[slot] != 0; slot = (slot + 1) & mask) {
      if (slots[slot] == hash) {
        return;
      }
    }
    slots[slot] = hash;
    if (++usedCount > slots.length / 4 * 3) {
      boolean mayGrow = slots.length < maxSlots;
      rebuild(mayGrow ? 2 * slots.length : maxSlots, leadingZeros + (mayGrow ? 0 : 1));
    }
  }

  void addAll(KeyCounter other) {
    rebuild(slots.length, Math.max(leadingZeros, other.leadingZeros));
    for (long hash : other.slots) {
      add(hash);
    }
  }

  private void rebuild(int slotCount, int newLeadingZeros) {
    long[] old = slots;
    slots = new long[slotCount];
    usedCount = 0;
    leadingZeros = newLeadingZeros;
    for (long hash : old) {
      add(hash);
    }
  }

  long count() {
    return (long) usedCount << leadingZeros;
  }

  boolean isEstimate() {
    return leadingZeros > 0;
  }
}
