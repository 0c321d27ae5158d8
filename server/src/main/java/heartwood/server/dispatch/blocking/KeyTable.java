package heartwood.server.dispatch.blocking;

import heartwood.server.dispatch.client.WaitedKey;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of the keys that clients wait for, with linear probing. It stores no names, because
 * the clients' requests have them. So a key takes about 16 bytes, and not the 150 of a map.
 * Confined to the raft loop, except where a method says any thread.
 */
final class KeyTable {
  /** What the table has for one key. */
  interface Entry {
    WaitedKey key();
  }

  private static final int FREE = 0;
  private static final int TOMBSTONE = 1;
  private static final int MIN_SLOTS = 64;

  /**
   * The hash in each slot, or {@link #FREE} or {@link #TOMBSTONE}. A hash never moves within an
   * array, so other threads can probe it without a lock.
   */
  private volatile AtomicIntegerArray hashes = new AtomicIntegerArray(MIN_SLOTS);

  private @Nullable Entry[] entries = new Entry[MIN_SLOTS];
  private int count;

  /** The slots with a key or a tombstone. Invariant: at most three quarters of all. */
  private int usedCount;

  int size() {
    return count;
  }

  /** True for each key in the table, and very rarely for another. Any thread. */
  boolean mayContain(WaitedKey key) {
    AtomicIntegerArray slots = hashes;
    int hash = hashOf(key);
    for (int slot = hash % slots.length();
        slots.get(slot) != FREE;
        slot = (slot + 1) % slots.length()) {
      if (slots.get(slot) == hash) {
        return true;
      }
    }
    return false;
  }

  @Nullable Entry get(WaitedKey key) {
    return entries[slotOf(key, hashOf(key))];
  }

  void put(WaitedKey key, Entry entry) {
    int hash = hashOf(key);
    int slot = slotOf(key, hash);
    if (entries[slot] == null) {
      slot =
          emptySlot(
              hash); // Reusing tombstones keeps the probes short for a key that comes and goes.
      usedCount += hashes.getAndSet(slot, hash) == FREE ? 1 : 0;
      count++;
    }
    entries[slot] = entry;
    maybeRebuild();
  }

  /** The key must be in the table. */
  void remove(WaitedKey key) {
    int slot = slotOf(key, hashOf(key));
    entries[slot] = null;
    hashes.set(slot, TOMBSTONE);
    count--;
    maybeRebuild();
  }

  /** The slot of a key, or else a free one. */
  private int slotOf(WaitedKey key, int hash) {
    for (int slot = hash % entries.length; ; slot = (slot + 1) % entries.length) {
      int found = hashes.get(slot);
      Entry entry = entries[slot];
      if (found == FREE || (found == hash && entry != null && entry.key().equals(key))) {
        return slot;
      }
    }
  }

  private int emptySlot(int hash) {
    int slot = hash % entries.length;
    while (entries[slot] != null) {
      slot = (slot + 1) % entries.length;
    }
    return slot;
  }

  private void maybeRebuild() {
    int slotCount = Math.max(MIN_SLOTS, 2 * count);
    if (usedCount < entries.length / 4 * 3 && slotCount > entries.length / 4) {
      return;
    }
    @Nullable Entry[] former = entries;
    AtomicIntegerArray rebuilt = new AtomicIntegerArray(slotCount);
    entries = new Entry[slotCount];
    for (int i = 0; i < former.length; i++) {
      if (former[i] != null) {
        int slot = emptySlot(hashes.get(i));
        entries[slot] = former[i];
        rebuilt.setPlain(slot, hashes.get(i));
      }
    }
    usedCount = count;
    hashes = rebuilt;
  }

  private static int hashOf(WaitedKey key) {
    return Math.max(TOMBSTONE + 1, (int) key.hash() >>> 1);
  }
}
