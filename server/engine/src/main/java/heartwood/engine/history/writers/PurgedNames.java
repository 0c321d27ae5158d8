package heartwood.engine.history.writers;

import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.Floor;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * A Bloom filter of the keys whose history was purged. Without it, a single purge would cost a
 * lookup for each change of every key. Confined to one thread.
 */
final class PurgedNames {
  private static final int BITS = 1 << 22;

  private final BitSet bits = new BitSet();

  PurgedNames(Keyspace present) {
    byte[] from = KeyLayout.floorKey(new byte[] {KeyLayout.DIRECTORY});
    try (Cursor floors = present.history().latest().scan(from, KeyLayout.after(from))) {
      while (floors.next()) {
        present.budget().onRow();
        ByteBuffer row = floors.key();
        ByteBuffer rawKey = row.slice(row.position() + 1, row.remaining() - 1);
        if (Floor.of(floors.value()).purgedRevision() > 0
            && !KeyLayout.isHashed(rawKey.remaining(), KeyLayout.DIRECTORY_HEAD)) {
          bits.set(bitOf(KeyLayout.tail(rawKey, KeyLayout.DIRECTORY_HEAD)));
        }
      }
    }
  }

  /** A long name may be stored as a hash, so it is never ruled out. */
  boolean mayContain(byte[] name) {
    return name.length >= ChangeScan.MIN_TRUNCATED_BYTES
        || (!bits.isEmpty() && bits.get(bitOf(name)));
  }

  private static int bitOf(byte[] name) {
    return (int) KeyCounter.hash(name) & (BITS - 1);
  }
}
