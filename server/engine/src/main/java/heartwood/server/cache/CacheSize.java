package heartwood.server.cache;

import heartwood.server.keyspace.GarbageSize;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.MetadataRow;
import heartwood.server.keyspace.settings.CacheSettings;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored size of the cache keys, with a {@link Tally} for each database. It counts them once,
 * in pages, and then follows each write. The changes are exact, except for values that {@link
 * RowMeter} must extrapolate. Only those cause further counts. Confined to the apply thread.
 */
final class CacheSize {
  /** The work of one page of a walk, in the rows of {@link RowMeter}: about a millisecond. */
  static final int PAGE_ROWS = 4096;

  /** Stands for the limit of a cache that has none, in the choice when to count again. */
  private static final long UNLIMITED_BYTES = 64 << 20;

  private final Keyspace keyspace;

  /** Tallies follow their namespaces through a swap. */
  private final List<Tally> tallies = new ArrayList<>();

  /** The change of one write. */
  private final Amount change = new Amount();

  private RowMeter meter;

  /** Begins at zero. */
  CacheSize(Keyspace keyspace, CacheSettings settings) {
    this.keyspace = keyspace;
    meter = new RowMeter(keyspace);
    for (int database = 0; database < keyspace.databases().count(); database++) {
      if (settings.mayCover(database)) {
        tallyOf(keyspace.databases().namespace(database)).forget();
      }
    }
  }

  /** A namespace without a tally comes from a later flush, so it began empty. */
  private Tally tallyOf(int namespace) {
    for (int i = 0; i < tallies.size(); i++) {
      if (tallies.get(i).namespace == namespace) {
        return tallies.get(i);
      }
    }
    tallies.add(new Tally(namespace));
    return tallies.get(tallies.size() - 1);
  }

  List<Tally> tallies() {
    return tallies;
  }

  Amount total() {
    Amount total = new Amount();
    for (Tally each : tallies) {
      Amount amount = each.amount();
      // Estimates may have subtracted more than they had added.
      total.bytes += amount.keys == 0 ? 0 : Math.max(0, amount.bytes);
      total.keys += amount.keys;
      total.expiringKeys += amount.expiringKeys;
    }
    return total;
  }

  boolean isKnown() {
    return tallies.stream().allMatch(Tally::isKnown);
  }

  // Writes. Each returns by how many bytes the key grows.

  long onSave(byte[] metadataKey, boolean wasStored, byte @Nullable [] next, ReadTxn txn) {
    Row stored = wasStored ? txn.get(metadataKey) : null;
    ByteBuffer before = stored == null ? null : stored.value();
    ByteBuffer after = next == null ? null : ByteBuffer.wrap(next);
    boolean keepsObject = objectOf(before) == objectOf(after);
    change.clear();
    if (before != null) {
      change.addKey(before, -1);
      change.bytes -= RowMeter.metadataBytes(metadataKey.length, before);
      change.bytes -= keepsObject ? 0 : meter.objectBytes(metadataKey, before, txn);
    }
    if (after != null) {
      change.addKey(after, 1);
      change.bytes +=
          keepsObject
              ? RowMeter.metadataBytes(metadataKey.length, after)
              : meter.keyBytes(metadataKey, after, txn);
    }
    return addChange(metadataKey);
  }

  private static long objectOf(@Nullable ByteBuffer row) {
    return row == null ? KeyEntry.NO_OBJECT : MetadataRow.objectIdOf(row);
  }

  long onElement(byte[] metadataKey, byte[] elementKey, byte @Nullable [] value, ReadTxn txn) {
    Row stored = txn.get(elementKey);
    change.clear();
    change.bytes =
        (value == null ? 0 : GarbageSize.storedBytes(elementKey.length, value.length))
            - (stored == null
                ? 0
                : GarbageSize.storedBytes(elementKey.length, stored.value().remaining()));
    return addChange(metadataKey);
  }

  void onUnlink(byte[] metadataKey, byte[] from, byte[] to, ReadTxn txn) {
    Tally tally = tallyOf(KeyLayout.namespaceOf(metadataKey));
    long bytes = meter.rangeBytes(from, to, txn);
    if (bytes < 0) {
      tally.forget();
      return;
    }
    tally.doubt(bytes); // The range may still have rows that an earlier write has unlinked.
    change.clear();
    change.bytes = -bytes;
    addChange(metadataKey);
  }

  private long addChange(byte[] metadataKey) {
    Tally tally = tallyOf(KeyLayout.namespaceOf(metadataKey));
    tally.add(metadataKey, change);
    tally.doubt(meter.takeEstimatedBytes());
    return change.bytes;
  }

  void keep() {
    for (int i = 0; i < tallies.size(); i++) {
      tallies.get(i).keep();
    }
  }

  void discard() {
    tallies.forEach(Tally::discard);
  }

  void endEntry(CacheSettings settings) {
    meter = new RowMeter(keyspace);
    tallies.removeIf(each -> keyspace.databases().numberOf(each.namespace) < 0);
    long limitBytes = settings.maxBytes() == 0 ? UNLIMITED_BYTES : settings.maxBytes();
    tallies.forEach(each -> each.maybeRecount(limitBytes / 2));
  }

  // Counting.

  boolean isCounting() {
    return tallies.stream().anyMatch(each -> each.position() != null);
  }

  /** Counts one page, between two entries. */
  void countPage(CacheSettings settings, ReadTxn txn) {
    RowMeter pageMeter = new RowMeter(keyspace);
    for (Tally each : tallies) {
      byte[] from = each.position();
      if (from != null && pageMeter.workRows() < PAGE_ROWS) {
        countPage(each, from, settings, pageMeter, txn);
      }
    }
  }

  private void countPage(
      Tally tally, byte[] from, CacheSettings settings, RowMeter pageMeter, ReadTxn txn) {
    int database = keyspace.databases().numberOf(tally.namespace);
    Amount page = new Amount();
    try (Cursor rows = txn.scan(from, tally.end())) {
      while (rows.next()) {
        if (pageMeter.workRows() >= PAGE_ROWS) {
          tally.onPage(page, KeyLayout.bytes(rows.key()));
          return;
        }
        ByteBuffer row = rows.value();
        pageMeter.onVisit(row);
        if (settings.covers(database, MetadataRow.keyOf(rows.key(), row))) {
          page.addKey(row, 1);
          page.bytes += pageMeter.keyBytes(KeyLayout.bytes(rows.key()), row, txn);
        }
      }
    }
    tally.onPage(page, null);
  }
}
