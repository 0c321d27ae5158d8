package heartwood.engine.history;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.Slots;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;

/**
 * Stores the revision of the last purge in each hash slot. A reply that ONCE stored before that, or
 * an entry of the slow log, may hold a purged value. Slots keep the table small, and free of the
 * purged names. Stateless.
 */
public final class PurgedSlots {
  /** The slot number under which the last purge of any slot is stored. */
  public static final int ANY = Slots.COUNT;

  private PurgedSlots() {}

  public static void add(Keyspace keyspace, int slot) {
    if (keyspace.has(Feature.PURGED_COPIES)) {
      byte[] revision =
          ByteBuffer.allocate(Long.BYTES).putLong(keyspace.context().revision()).array();
      keyspace.writer().rows().putRow(KeyLayout.purgedSlotKey(slot), revision);
      keyspace.writer().rows().putRow(KeyLayout.purgedSlotKey(ANY), revision);
    }
  }

  public static boolean isPurgedAfter(ReadTxn txn, int slot, long revision) {
    return lastPurge(txn, slot) > revision;
  }

  /** The revision of the slot's last purge, or 0 if it had none. */
  public static long lastPurge(ReadTxn txn, int slot) {
    Row row = txn.get(KeyLayout.purgedSlotKey(slot));
    return row == null ? 0 : row.value().slice().getLong();
  }
}
