package heartwood.engine.keyspace;

import heartwood.engine.keyspace.name.Slots;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;

/**
 * Draws a hash slot, with a chance that follows its number of keys. Confined to the thread of its
 * keyspace, and used for one draw.
 */
final class SlotDraw {
  /*
   * No row has the size of a slot, but its keys are in the order of a hash. So the hash of its
   * sixteenth key tells the size, to about a quarter.
   *
   * The draw walks from a random slot, and picks among the slots that it has measured. It stops
   * early if these have at least half of the keys that an even spread would give them. If they stay
   * sparser, most keys are elsewhere, under a few hash tags. Then it measures all slots.
   */

  private static final int ROWS_A_SLOT = 16;
  private static final int MIN_SLOTS = 4;
  private static final int MAX_EARLY_SLOTS = 64;

  private final Keyspace keyspace;
  private final int namespace;
  private final long allKeys;

  private int first;
  private int drawn;
  private int measuredSlots;
  private long measuredKeys;
  private boolean isDone;

  SlotDraw(Keyspace keyspace, int namespace) {
    this.keyspace = keyspace;
    this.namespace = namespace;
    this.allKeys = keyspace.databases().rowCount();
  }

  /** Returns the given slot if there are no keys. Expired keys count until they are swept. */
  int from(int randomSlot) {
    first = randomSlot;
    drawn = randomSlot;
    walk(randomSlot, Slots.COUNT);
    walk(0, randomSlot);
    return drawn;
  }

  private void walk(int from, int to) {
    int next = from;
    while (next < to && !isDone) {
      next = walkToLargeSlot(next, to) + 1;
    }
  }

  /** Measures slots with one cursor, until it must skip the rest of one. Returns that slot. */
  private int walkToLargeSlot(int from, int to) {
    byte[] begin = KeyLayout.directoryPosition(namespace, from, 0);
    byte[] end = KeyLayout.directoryPosition(namespace, to, 0);
    int slot = from;
    int rows = 0;
    try (Cursor cursor = keyspace.reads().scan(begin, end)) {
      while (!isDone && cursor.next()) {
        keyspace.budget().onRow();
        ByteBuffer rawKey = cursor.key();
        if (KeyScan.slotOf(rawKey) != slot) {
          add(slot, rows);
          slot = KeyScan.slotOf(rawKey);
          rows = 0;
        }
        if (++rows == ROWS_A_SLOT) {
          add(slot, Math.min(allKeys, Math.round((rows - 1) / KeyScan.placeInSlot(rawKey))));
          return slot;
        }
      }
    }
    add(slot, rows);
    return to;
  }

  private void add(int slot, long keys) {
    if (keys == 0 || isDone) {
      return;
    }
    measuredKeys += keys;
    measuredSlots++;
    drawn = keyspace.random().next(measuredKeys) < keys ? slot : drawn;
    long span = Math.floorMod(slot - first, Slots.COUNT) + 1L;
    isDone =
        measuredSlots >= MIN_SLOTS
            && measuredSlots <= MAX_EARLY_SLOTS
            && 2 * measuredKeys * Slots.COUNT >= span * allKeys;
  }
}
