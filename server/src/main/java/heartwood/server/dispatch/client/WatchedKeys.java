package heartwood.server.dispatch.client;

import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.WatchedKey;
import heartwood.engine.history.KeyWatch;
import java.nio.ByteBuffer;

/**
 * The keys that a client watches, in one array with the format of the log. Confined to the client's
 * event loop.
 */
final class WatchedKeys {
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /**
   * A hash table with linear probing. A slot has the offset of a key plus one, or 0 if it is free.
   * Invariant: at most three quarters are used.
   */
  private int[] slots = {};

  private int count;

  int count() {
    return count;
  }

  /** The size of the keys in a log entry. */
  int bytes() {
    return buffer.position();
  }

  ByteBuffer encoded() {
    return buffer.slice(0, bytes());
  }

  long heapBytes() {
    return heapBytesWith(0, 0);
  }

  /** What {@link #heapBytes} will be after {@link #reserve}. */
  long heapBytesWith(int moreCount, long moreBytes) {
    return CommandQueue.capacityFor(buffer, moreBytes)
        + (long) Integer.BYTES * slotCountWith(moreCount);
  }

  private int slotCountWith(int moreCount) {
    int total = count + moreCount;
    return 4L * total <= 3L * slots.length ? slots.length : 2 * total;
  }

  /** Makes space for more keys of this encoded size. */
  void reserve(int moreCount, long moreBytes) {
    buffer = CommandQueue.withSpace(buffer, moreBytes);
    if (slotCountWith(moreCount) > slots.length) {
      slots = new int[slotCountWith(moreCount)];
      for (int offset = 0; offset < bytes(); ) {
        WatchedKey key = WatchedKey.decode(buffer, offset);
        slots[slotOf(key)] = offset + 1;
        offset += key.encodedBytes();
      }
    }
  }

  /** Watches a key, in reserved space. If it is watched already, both conditions must hold. */
  void add(WatchedKey key) {
    int slot = slotOf(key);
    if (slots[slot] == 0) {
      slots[slot] = bytes() + 1;
      key.encode(buffer, bytes());
      buffer.position(bytes() + key.encodedBytes());
      count++;
    } else {
      int offset = slots[slot] - 1;
      long mark = KeyWatch.combine(WatchedKey.decode(buffer, offset).mark(), key.mark());
      new WatchedKey(key.database(), key.key(), mark).encode(buffer, offset);
    }
  }

  /** The slot that has the key, or else the free slot for it. */
  private int slotOf(WatchedKey key) {
    int slot = Math.floorMod(NameHash.of(key.database(), key.key()), slots.length);
    while (slots[slot] != 0 && !key.isAt(buffer, slots[slot] - 1)) {
      slot = (slot + 1) % slots.length;
    }
    return slot;
  }
}
