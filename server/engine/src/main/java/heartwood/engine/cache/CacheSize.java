package heartwood.engine.cache;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.RowSize;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored size of the cache keys, with a {@link Tally} for each database. It counts them once,
 * in short steps called pages that run between log entries, and then follows each write. Confined
 * to the apply thread.
 *
 * <p>A count begins at zero, and a large value counts only once it is measured. So an unfinished
 * count evicts too little, never too much.
 */
final class CacheSize {
  /*
   * No size is extrapolated, because a value's first rows say nothing about its others. Yet a
   * delete must not read a large value. So the sizes of large values are remembered, and only small
   * ones are measured when they are deleted.
   *
   * A key can get a large value in three ways. The count or a rename finds it, and pages measure it
   * between the entries. Or a command writes it whole, and its rows are still in memory. Or it
   * grows by many writes: then writes that add rows are sampled, and their values are measured at
   * the end of the entry. A value escapes that only while it is small: at ten times the threshold,
   * the odds are 1 in 8,000.
   */

  private static final Logger logger = LoggerFactory.getLogger(CacheSize.class);

  /** The work of one page, in the rows of {@link RowMeter}: about a millisecond. */
  static final int PAGE_ROWS = 4096;

  /**
   * After this much work in one entry, the large values that it renames are left for later pages to
   * measure.
   */
  private static final int MAX_ENTRY_ROWS = 8 * PAGE_ROWS;

  /**
   * A page does {@link #PAGE_ROWS} of work for each value that waits to be measured, up to this
   * many.
   */
  private static final int MAX_PAGE_FACTOR = 32;

  // The positions of keys and the sizes of large values each take about 1/64 of the heap at most.
  private static final int HEAP_BYTES_PER_POSITION = 64 * 16;
  private static final int HEAP_BYTES_PER_SIZE = 64 * 100;

  /** The most {@link KeyPositions} to keep. A larger table would take too long to resize. */
  private static final int MAX_POSITIONS = 1 << 20;

  /**
   * If fewer than one in this many keys is evictable, seeking to each is cheaper than scanning all.
   */
  private static final int SPARSE_KEYS = 8;

  private final Keyspace keyspace;

  /** Only the choice of keys and {@code cache-evicts} matter here, and not the limit. */
  private final CacheSettings settings;

  private final ObjLongConsumer<byte[]> onMeasured;
  private final long maxPositions;
  private final long maxSizes;

  /** A tally belongs to a namespace, the prefix of a database's rows, so it survives a SWAPDB. */
  private final List<Tally> tallies = new ArrayList<>();

  /** The metadata keys of this entry's sampled writes, whose values are measured at its end. */
  private final List<byte[]> sampled = new ArrayList<>();

  private final Random sampling = new Random(0);
  private double rowsUntilSample;

  /**
   * A value is large if measuring it takes this much work. It doubles whenever too many are large.
   */
  private int largeRows = 64;

  /**
   * The value whose element rows were written last. Its stored metadata row may be outdated,
   * because a key is saved after its elements.
   */
  private long lastEditedObject = KeyEntry.NO_OBJECT;

  private RowMeter meter;
  private long miscounts;

  /**
   * Begins at zero.
   *
   * @param onMeasured gets a metadata key and its bytes, whenever the size of its value is known
   */
  CacheSize(
      Keyspace keyspace,
      CacheSettings settings,
      long heapBytes,
      ObjLongConsumer<byte[]> onMeasured) {
    this.keyspace = keyspace;
    this.settings = settings;
    this.onMeasured = onMeasured;
    maxPositions = Math.min(MAX_POSITIONS, heapBytes / HEAP_BYTES_PER_POSITION);
    maxSizes = heapBytes / HEAP_BYTES_PER_SIZE;
    meter = new RowMeter(keyspace);
    for (int database = 0; database < keyspace.databases().count(); database++) {
      if (settings.mayCover(database)) {
        tallies.add(newTally(keyspace.databases().namespace(database), false));
      }
    }
  }

  private Tally newTally(int namespace, boolean isEmpty) {
    boolean areAllEvictable =
        settings.hasDatabase(keyspace.databases().numberOf(namespace))
            && !settings.evictsOnlyExpiring();
    return new Tally(namespace, isEmpty, areAllEvictable ? null : new KeyPositions());
  }

  /** Finds or creates a key's tally. A missing one belongs to a later flush, so it begins empty. */
  private Tally tallyOf(byte[] metadataKey) {
    int namespace = KeyLayout.namespaceOf(metadataKey);
    for (int i = 0; i < tallies.size(); i++) {
      if (tallies.get(i).namespace == namespace) {
        return tallies.get(i);
      }
    }
    tallies.add(newTally(namespace, true));
    return tallies.get(tallies.size() - 1);
  }

  /**
   * Whether other settings name the same cache keys and evictable keys, so that this count stays
   * valid.
   */
  boolean suits(CacheSettings other) {
    return other.keepsKeysOf(settings)
        && other.evictsOnlyExpiring() == settings.evictsOnlyExpiring();
  }

  List<Tally> tallies() {
    return tallies;
  }

  Amount total() {
    Amount total = new Amount();
    tallies.forEach(each -> total.add(each.amount()));
    return total;
  }

  boolean isCounted() {
    return tallies.stream().allMatch(Tally::isCounted);
  }

  /** How often a tally has broken its invariant. */
  long miscounts() {
    return miscounts;
  }

  /** Whether few of a namespace's keys are evictable. */
  boolean isSparse(Tally tally, ReadTxn txn) {
    int database = keyspace.databases().numberOf(tally.namespace);
    return tally.amount().evictableKeys * SPARSE_KEYS
        < keyspace.databases().rowCount(database, txn);
  }

  /**
   * The size of a key with its value. Call it between two entries. It is too low for a large value
   * that the count has not measured yet.
   */
  long keyBytes(byte[] metadataKey, ByteBuffer row, RowMeter pageMeter, ReadTxn txn) {
    long bytes = RowMeter.metadataBytes(metadataKey.length, row);
    if (!hasElementRows(row)) {
      return bytes;
    }
    ValueSize size = tallyOf(metadataKey).largeValues.get(objectOf(row));
    return bytes
        + (size != null ? size : measure(metadataKey, row, PAGE_ROWS, pageMeter, txn)).bytes();
  }

  private ValueSize measure(
      byte[] metadataKey, ByteBuffer row, long maxRows, RowMeter by, ReadTxn txn) {
    return objectOf(row) == lastEditedObject
        ? by.resume(ValueSize.unmeasured(metadataKey, objectOf(row)), row, maxRows, txn)
        : by.measure(metadataKey, row, maxRows, txn);
  }

  private static long objectOf(@Nullable ByteBuffer row) {
    return row == null ? KeyEntry.NO_OBJECT : MetadataRow.objectIdOf(row);
  }

  static boolean hasElementRows(ByteBuffer row) {
    return objectOf(row) != KeyEntry.NO_OBJECT && !MetadataRow.isPacked(row);
  }

  /** Whether {@code cache-evicts} allows the key with this row to be evicted. */
  boolean isEvictable(ByteBuffer row) {
    return !settings.evictsOnlyExpiring() || MetadataRow.expiryOf(row) != KeyEntry.NO_EXPIRY;
  }

  // The following methods report writes. Those with a result return by how many bytes the key
  // grows.

  long onSave(byte[] metadataKey, boolean wasStored, byte @Nullable [] next, ReadTxn txn) {
    Tally tally = tallyOf(metadataKey);
    if (!tally.hasPassed(metadataKey)) {
      return 0;
    }
    Row stored = wasStored ? txn.get(metadataKey) : null;
    ByteBuffer before = stored == null ? null : stored.value();
    ByteBuffer after = next == null ? null : ByteBuffer.wrap(next);
    boolean keepsObject = objectOf(before) == objectOf(after);
    boolean keepsKey = before != null && after != null && isEvictable(before) == isEvictable(after);
    long grownBytes = 0;
    if (before != null) {
      if (!keepsKey) {
        tally.addKey(metadataKey, isEvictable(before), -1);
      }
      grownBytes -= RowMeter.metadataBytes(metadataKey.length, before);
      grownBytes -= keepsObject ? 0 : removeValue(tally, metadataKey, before, txn);
    }
    if (after != null) {
      if (!keepsKey) {
        tally.addKey(metadataKey, isEvictable(after), 1);
      }
      long rowBytes = RowMeter.metadataBytes(metadataKey.length, after);
      long maxRows = meter.workRows() < MAX_ENTRY_ROWS ? PAGE_ROWS : largeRows;
      long valueBytes = keepsObject ? 0 : addValue(tally, metadataKey, after, maxRows, meter, txn);
      grownBytes += rowBytes + valueBytes;
      ValueSize size = hasElementRows(after) ? tally.largeValues.get(objectOf(after)) : null;
      onMeasured.accept(metadataKey, rowBytes + (size == null ? valueBytes : size.bytes()));
    }
    tally.addBytes(grownBytes);
    return grownBytes;
  }

  /**
   * Forgets a value, and returns the bytes that it contributed to the tally. Even a packed value is
   * measured, because it may have got element rows since its key was saved.
   */
  private long removeValue(Tally tally, byte[] metadataKey, ByteBuffer row, ReadTxn txn) {
    if (objectOf(row) == KeyEntry.NO_OBJECT) {
      return 0;
    }
    ValueSize size = tally.largeValues.get(objectOf(row));
    if (size == null) {
      return measure(metadataKey, row, RowMeter.UNBOUNDED, meter, txn).bytes();
    }
    tally.largeValues.put(objectOf(row), null);
    return size.countedBytes();
  }

  /**
   * Measures a value, remembers its size if it is large, and returns the bytes that count now. That
   * is 0 if {@code maxRows} did not suffice, and pages must measure the rest.
   */
  private long addValue(
      Tally tally, byte[] metadataKey, ByteBuffer row, long maxRows, RowMeter by, ReadTxn txn) {
    if (!hasElementRows(row)) {
      return 0;
    }
    ValueSize size = measure(metadataKey, row, maxRows, by, txn);
    if (!size.isComplete() || size.workRows() >= largeRows) {
      tally.largeValues.put(objectOf(row), size);
    }
    return size.countedBytes();
  }

  long onElement(byte[] metadataKey, byte[] elementKey, byte @Nullable [] value, ReadTxn txn) {
    Tally tally = tallyOf(metadataKey);
    long objectId = KeyLayout.objectIdOf(elementKey);
    lastEditedObject = objectId;
    ValueSize size = tally.largeValues.get(objectId);
    if (!tally.hasPassed(metadataKey) || (size != null && !size.includes(elementKey))) {
      return 0;
    }
    Row stored = txn.get(elementKey);
    long grownBytes =
        (value == null ? 0 : RowSize.storedBytes(elementKey.length, value.length))
            - (stored == null
                ? 0
                : RowSize.storedBytes(elementKey.length, stored.value().remaining()));
    double grownRows =
        (value == null ? 0 : 1)
            - (stored == null ? 0 : 1)
            + (double) grownBytes / RowMeter.BYTES_PER_ROW;
    if (size == null) {
      maybeSample(metadataKey, grownRows);
    }
    return grow(tally, objectId, size, grownBytes, grownRows);
  }

  /**
   * Samples about one write in every {@link #largeRows} added rows. The gaps are random, or a
   * regular pattern of writes could always miss one key.
   */
  private void maybeSample(byte[] metadataKey, double grownRows) {
    rowsUntilSample -= Math.max(0, grownRows);
    if (rowsUntilSample < 0) {
      rowsUntilSample = sampling.nextExponential() * largeRows;
      sampled.add(metadataKey);
    }
  }

  private static long grow(
      Tally tally, long objectId, @Nullable ValueSize size, long bytes, double workRows) {
    if (size != null) {
      tally.largeValues.put(objectId, size.plus(bytes, workRows));
    }
    long countedBytes = size == null || size.isComplete() ? bytes : 0;
    tally.addBytes(countedBytes);
    return countedBytes;
  }

  void onUnlink(byte[] metadataKey, byte[] from, byte[] to, ReadTxn txn) {
    Tally tally = tallyOf(metadataKey);
    long objectId = KeyLayout.objectIdOf(from);
    ValueSize size = tally.largeValues.get(objectId);
    if (!tally.hasPassed(metadataKey) || (size != null && !size.includes(from))) {
      return;
    }
    ValueSize range =
        meter.resume(
            ValueSize.from(metadataKey, from),
            size == null || size.includes(to) ? to : size.next(),
            size == null
                ? RowMeter.UNBOUNDED
                : Math.max(PAGE_ROWS, MAX_ENTRY_ROWS - meter.workRows()),
            txn);
    if (size == null || range.isComplete()) {
      grow(tally, objectId, size, -range.bytes(), -range.workRows());
      // The removed range is too large to measure now, so pages measure the remaining value again.
    } else {
      tally.addBytes(-size.countedBytes());
      tally.largeValues.put(objectId, ValueSize.unmeasured(metadataKey, objectId));
    }
  }

  void keep() {
    for (int i = 0; i < tallies.size(); i++) {
      tallies.get(i).keep();
    }
  }

  void discard() {
    tallies.forEach(Tally::discard);
  }

  void endEntry(ReadTxn txn) {
    sampled.forEach(each -> maybeRemember(each, txn));
    sampled.clear();
    meter = new RowMeter(keyspace);
    tallies.removeIf(each -> keyspace.databases().numberOf(each.namespace) < 0);
    long positionCount = limitMemory();
    for (int i = 0; i < tallies.size(); i++) {
      Tally tally = tallies.get(i);
      // A tally that has dropped its positions gets them back once it has far fewer keys.
      boolean wantsPositions =
          tally.positions == null
              && tally.isCounted()
              && positionCount + tally.amount().evictableKeys < maxPositions / 4
              && isSparse(tally, txn);
      if (!check(tally) || wantsPositions) {
        tallies.set(i, newTally(tally.namespace, false));
      }
    }
  }

  private void maybeRemember(byte[] metadataKey, ReadTxn txn) {
    Row row = txn.get(metadataKey);
    if (row == null || !hasElementRows(row.value())) {
      return;
    }
    Tally tally = tallyOf(metadataKey);
    if (tally.largeValues.get(objectOf(row.value())) == null) {
      // Its bytes are in the tally already.
      onMeasured.accept(
          metadataKey, addValue(tally, metadataKey, row.value(), RowMeter.UNBOUNDED, meter, txn));
      tally.keep();
    }
  }

  /**
   * Whether a tally is consistent. If not, it logs an error and does not stop the node, because all
   * nodes have the same writes, and would stop at the same one.
   */
  private boolean check(Tally tally) {
    if (tally.isSound()) {
      return true;
    }
    miscounts++;
    Amount amount = tally.amount();
    logger.error(
        "cache size is inconsistent, counting again bytes={} keys={} evictableKeys={}",
        amount.bytes,
        amount.keys,
        amount.evictableKeys);
    return false;
  }

  /**
   * Forgets sizes and positions if they are too many. Returns the number of positions before that.
   */
  private long limitMemory() {
    long sizeCount = 0;
    long positionCount = 0;
    for (Tally each : tallies) {
      sizeCount += each.largeValues.count() - each.largeValues.incompleteCount();
      positionCount += each.positionCount();
    }
    if (sizeCount > maxSizes) {
      largeRows *= 2;
      tallies.forEach(each -> each.largeValues.forgetBelow(largeRows));
    }
    if (positionCount > maxPositions) {
      Collections.max(tallies, Comparator.comparingInt(Tally::positionCount)).positions = null;
    }
    return positionCount;
  }

  // Counting.

  boolean isCounting() {
    return tallies.stream().anyMatch(Tally::isCounting);
  }

  /** Counts one page, between two entries. */
  void countPage(ReadTxn txn) {
    RowMeter pageMeter = new RowMeter(keyspace);
    // An entry can move many large values, and the pages must keep up.
    int waitingCount = tallies.stream().mapToInt(each -> each.largeValues.incompleteCount()).sum();
    long pageRows = (long) PAGE_ROWS * Math.max(1, Math.min(MAX_PAGE_FACTOR, waitingCount));
    for (Tally each : tallies) {
      while (each.largeValues.incompleteCount() > 0 && pageMeter.workRows() < pageRows) {
        resumeValue(each, pageRows - pageMeter.workRows(), pageMeter, txn);
      }
    }
    for (Tally each : tallies) {
      byte[] from = each.next();
      if (from != null && pageMeter.workRows() < PAGE_ROWS) {
        each.endPage(countKeys(each, from, pageMeter, txn));
      }
    }
    limitMemory();
  }

  private void resumeValue(Tally tally, long maxRows, RowMeter pageMeter, ReadTxn txn) {
    long objectId = tally.largeValues.oldestIncomplete();
    ValueSize before = requireNonNull(tally.largeValues.get(objectId));
    Row row = requireNonNull(txn.get(before.metadataKey()), "the key of a value in the cache");
    ValueSize size = pageMeter.resume(before, row.value(), maxRows, txn);
    tally.largeValues.put(objectId, size);
    tally.addBytes(size.countedBytes());
    tally.endPage(tally.next());
    onMeasured.accept(before.metadataKey(), size.countedBytes());
  }

  /** Counts the keys of one page. Returns the first key of the next page, or null at the end. */
  private byte @Nullable [] countKeys(Tally tally, byte[] from, RowMeter pageMeter, ReadTxn txn) {
    int database = keyspace.databases().numberOf(tally.namespace);
    try (Cursor rows = txn.scan(from, tally.end())) {
      while (rows.next()) {
        if (pageMeter.workRows() >= PAGE_ROWS) {
          return KeyLayout.bytes(rows.key());
        }
        ByteBuffer row = rows.value();
        pageMeter.onVisit(row);
        if (settings.covers(database, MetadataRow.keyOf(rows.key(), row))) {
          byte[] metadataKey = KeyLayout.bytes(rows.key());
          tally.addKey(metadataKey, isEvictable(row), 1);
          tally.addBytes(
              RowMeter.metadataBytes(metadataKey.length, row)
                  + addValue(tally, metadataKey, row, PAGE_ROWS, pageMeter, txn));
        }
      }
    }
    return null;
  }
}
