package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The LRU order of the stored scripts that were never loaded. It mirrors their rows, so a use reads
 * nothing and writes at most one row. Confined to the thread of its keyspace.
 *
 * <pre>
 *   44 │ 02 │ place 4    →   SHA-1 20 │ number of the last use 8
 * </pre>
 *
 * A row from before cluster version 8 has no number. Those rows form a ring in order of arrival.
 */
public final class ScriptPlaces {
  /** As in Redis. */
  public static final int COUNT = 500;

  private record Place(int number, byte[] sha1, long lastUse) {}

  private final @Nullable Place[] byNumber = new Place[COUNT];
  private final Map<ByteBuffer, Place> bySha1 = new HashMap<>();
  private final TreeSet<Place> byUse = new TreeSet<>(Comparator.comparingLong(Place::lastUse));

  /** The places that the open revision has changed. */
  private final BitSet changed = new BitSet(COUNT);

  ScriptPlaces(ReadTxn txn) {
    Row next = txn.get(new byte[] {KeyLayout.SCRIPT, KeyLayout.SCRIPT_NEXT_PLACE});
    int ringStart = next == null ? 0 : next.value().slice().getInt();
    byte[] from = {KeyLayout.SCRIPT, KeyLayout.SCRIPT_PLACE};
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        int number = cursor.key().slice().getInt(from.length);
        byte[] sha1 = new byte[ScriptText.SHA1_BYTES];
        ByteBuffer rest = cursor.value().slice().get(sha1);
        long use = rest.hasRemaining() ? rest.getLong() : Math.floorMod(number - ringStart, COUNT);
        put(new Place(number, sha1, use));
      }
    }
    changed.clear();
  }

  /** Makes a script the most recently used. Returns false if it has no place. */
  public boolean tryRenew(byte[] sha1) {
    Place place = bySha1.get(ByteBuffer.wrap(sha1));
    if (place != null && place.lastUse != byUse.last().lastUse) {
      byUse.remove(place);
      put(new Place(place.number, sha1, nextUse()));
    }
    return place != null;
  }

  /** Gives a new script a place. Returns the SHA-1 of the script that loses it, if any. */
  public byte @Nullable [] add(byte[] sha1) {
    byte[] evicted = byUse.size() == COUNT ? byUse.first().sha1 : null;
    if (evicted != null) {
      remove(evicted);
    }
    int free = 0;
    while (byNumber[free] != null) {
      free++;
    }
    put(new Place(free, sha1, nextUse()));
    return evicted;
  }

  /** Frees the place of a script, if it has one. */
  public void remove(byte[] sha1) {
    Place place = bySha1.remove(ByteBuffer.wrap(sha1));
    if (place != null) {
      byUse.remove(place);
      byNumber[place.number] = null;
      changed.set(place.number);
    }
  }

  private long nextUse() {
    return byUse.isEmpty() ? 0 : byUse.last().lastUse + 1;
  }

  private void put(Place place) {
    byNumber[place.number] = place;
    bySha1.put(ByteBuffer.wrap(place.sha1), place);
    byUse.add(place);
    changed.set(place.number);
  }

  /** Writes the changed places. */
  void write(WriteTxn txn) {
    for (int number = changed.nextSetBit(0); number >= 0; number = changed.nextSetBit(number + 1)) {
      Place place = byNumber[number];
      byte[] key = KeyLayout.scriptPlaceKey(number);
      if (place == null) {
        txn.delete(key);
      } else {
        ByteBuffer row = ByteBuffer.allocate(ScriptText.SHA1_BYTES + Long.BYTES);
        txn.put(key, row.put(place.sha1).putLong(place.lastUse).array());
      }
    }
    changed.clear();
  }
}
