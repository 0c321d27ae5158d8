package heartwood.engine.cache;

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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses one batch of keys to evict. It works in short steps called pages, between which log
 * entries may be applied. Confined to the apply thread.
 *
 * <p>In each database, a walk scans the keys in their stored order, which is that of their hashes.
 * It continues where the last search stopped, as the hand of the CLOCK algorithm does. It collects
 * three candidates for each victim, and those that {@link UseTable} ranks coldest are evicted.
 * Where evictable keys are rare, the search seeks to their {@link KeyPositions} instead. If those
 * were too many to remember, it settles for as few as two candidates, so that the eviction keeps
 * up. For the same reason, no walk gets more rows than the one with the most evictable keys has
 * needed.
 *
 * <p>Evicting one small key in three frees no page of the store. So if the cache is far above what
 * the free space allows, three candidates in four are evicted, which empties the scanned pages.
 */
public final class VictimSearch {
  private static final int CANDIDATES_PER_VICTIM = 3;
  private static final int MIN_CANDIDATES_PER_VICTIM = 2;
  private static final int ROWS_PER_VICTIM = 64;
  private static final double CANDIDATES_TO_FREE_PAGES = 4.0 / 3;

  /** The work of a seek, in rows. */
  private static final int SEEK_ROWS = 4;

  /**
   * A search plans for this many victims more than the excess needs, so that even a single victim
   * is chosen from several candidates.
   */
  private static final int MIN_VICTIMS = 4;

  private static final int MAX_VICTIMS = 2048;
  private static final int MAX_BATCH_BYTES = 128 << 10;

  /** The most work to measure the victims. Each node does it again when it deletes them. */
  private static final int MAX_MEASURED_ROWS = 4 * CacheSize.PAGE_ROWS;

  /** The {@link Candidate#bytes} of a key with element rows. Only victims are measured. */
  private static final long UNMEASURED = -1;

  /**
   * A key that may be evicted. The coldest sorts first. Equally cold ones sort by their last write,
   * and then in their stored order, because evicting adjacent keys frees pages.
   *
   * @param position its index in {@link #candidates}
   * @param bytes its size when it was found, or {@link #UNMEASURED}
   */
  private record Candidate(
      int position, byte[] metadataKey, long bytes, double coldness, long writtenRevision)
      implements Comparable<Candidate> {
    @Override
    public int compareTo(Candidate other) {
      int order = Double.compare(other.coldness, coldness);
      if (order == 0) {
        order = Long.compare(writtenRevision, other.writtenRevision);
      }
      return order != 0 ? order : Integer.compare(position, other.position);
    }
  }

  /** The part of the search in one database. */
  private static final class Walk {
    final Tally tally;
    final long evictableKeys;
    final double victims;
    final double candidates;

    /** The key at which the walk began. It ends there at the latest, after wrapping around. */
    final byte[] origin;

    /** The positions of its candidates, to which it seeks; null if it must scan. */
    long @Nullable [] positions;

    int visitedPositions;
    boolean hasWrapped;
    long visitedRows;
    long foundKeys;

    Walk(Tally tally, long evictableKeys, double victims, double candidates) {
      this.tally = tally;
      this.evictableKeys = evictableKeys;
      this.victims = victims;
      this.candidates = candidates;
      origin = tally.hand;
    }

    boolean hasEnough() {
      return foundKeys >= Math.min((double) evictableKeys, candidates)
          || (foundKeys >= victims * MIN_CANDIDATES_PER_VICTIM
              && visitedRows >= victims * ROWS_PER_VICTIM);
    }
  }

  private final Keyspace keyspace;
  private final CacheSettings settings;
  private final UseTable uses;
  private final CacheSize size;
  private final ArrayDeque<Walk> walks = new ArrayDeque<>();
  private final List<Candidate> candidates = new ArrayList<>();
  private final int victimCount;

  /** Whether the walks have seen every evictable key. */
  private boolean isComplete = true;

  private boolean isExhausted;
  private long freedBytes;

  /** The most rows that a walk may scan. It is set when the first walk ends. */
  private long maxWalkRows = Long.MAX_VALUE;

  VictimSearch(
      Keyspace keyspace,
      CacheSettings settings,
      UseTable uses,
      CacheSize size,
      long excessBytes,
      SpaceLimit space,
      ReadTxn txn) {
    this.keyspace = keyspace;
    this.settings = settings;
    this.uses = uses;
    this.size = size;
    Amount total = size.total();
    victimCount =
        (int) Math.min(MAX_VICTIMS, MIN_VICTIMS + (double) excessBytes * total.keys / total.bytes);
    boolean mustFreePages =
        total.bytes > SpaceLimit.farAbove(space.bytes())
            && total.bytes < total.keys * RowSize.PAGE_BYTES;
    double candidatesPerVictim = mustFreePages ? CANDIDATES_TO_FREE_PAGES : CANDIDATES_PER_VICTIM;
    List<Tally> tallies = new ArrayList<>(size.tallies());
    tallies.sort(Comparator.comparingLong(each -> -each.amount().evictableKeys));
    for (Tally each : tallies) {
      long keys = each.amount().evictableKeys;
      if (keys > 0) {
        double victims = (double) victimCount * keys / total.evictableKeys;
        Walk walk = new Walk(each, keys, victims, victims * candidatesPerVictim);
        if (each.positions != null && size.isSparse(each, txn)) {
          walk.positions = each.positions.next((long) Math.ceil(walk.candidates));
          isComplete &= walk.positions.length == keys;
        }
        walks.add(walk);
      }
    }
  }

  /**
   * Makes a key the first victim if it alone exceeds the limit. Evicting other keys would not save
   * it.
   */
  void addIfOversized(byte[] metadataKey, ReadTxn txn) {
    Row row = txn.get(metadataKey);
    int database = keyspace.databases().numberOf(KeyLayout.namespaceOf(metadataKey));
    if (row != null
        && database >= 0
        && isEvictable(database, ByteBuffer.wrap(metadataKey), row.value())
        && size.keyBytes(metadataKey, row.value(), new RowMeter(keyspace), txn)
            > settings.maxBytes()) {
      candidates.add(
          new Candidate(candidates.size(), metadataKey, UNMEASURED, Double.POSITIVE_INFINITY, 0));
    }
  }

  /** Reads one page, and returns whether the candidates are complete. */
  public boolean advance(ReadTxn txn, long stampMillis) {
    RowMeter meter = new RowMeter(keyspace);
    while (!walks.isEmpty() && meter.workRows() < CacheSize.PAGE_ROWS) {
      Walk walk = walks.getFirst();
      int database = keyspace.databases().numberOf(walk.tally.namespace);
      long[] positions = walk.positions;
      if (database < 0) {
        walks.removeFirst(); // The database was flushed.
      } else if (positions != null) {
        if (walk.visitedPositions == positions.length) {
          walks.removeFirst();
        } else {
          seek(walk.tally, database, positions[walk.visitedPositions++], meter, txn, stampMillis);
        }
      } else if (advance(walk, database, meter, txn, stampMillis)) {
        walks.removeFirst();
        if (maxWalkRows == Long.MAX_VALUE) {
          maxWalkRows = Math.max(CacheSize.PAGE_ROWS, walk.visitedRows);
        }
      }
    }
    return walks.isEmpty();
  }

  private void seek(
      Tally tally, int database, long position, RowMeter meter, ReadTxn txn, long stampMillis) {
    meter.addWork(SEEK_ROWS);
    byte[] from = KeyPositions.startOf(tally.namespace, position);
    try (Cursor rows = txn.scan(from, KeyPositions.endOf(tally.namespace, position))) {
      while (rows.next()) {
        meter.onVisit(rows.value());
        if (isEvictable(database, rows.key(), rows.value())) {
          addCandidate(rows, stampMillis);
        }
      }
    }
  }

  /** Returns whether the walk has ended. */
  private boolean advance(Walk walk, int database, RowMeter meter, ReadTxn txn, long stampMillis) {
    Tally tally = walk.tally;
    try (Cursor rows = txn.scan(tally.hand, walk.hasWrapped ? walk.origin : tally.end())) {
      rows.reuseBuffers();
      while (rows.next()) {
        boolean hasEnded = walk.hasEnough() || walk.visitedRows >= maxWalkRows;
        if (hasEnded || meter.workRows() >= CacheSize.PAGE_ROWS) {
          tally.hand = KeyLayout.bytes(rows.key());
          isComplete &= !hasEnded || walk.foundKeys >= walk.evictableKeys;
          return hasEnded;
        }
        ByteBuffer row = rows.value();
        meter.onVisit(row);
        walk.visitedRows++;
        if (isEvictable(database, rows.key(), row)) {
          walk.foundKeys++;
          addCandidate(rows, stampMillis);
        }
      }
    }
    boolean hasLapped = walk.hasWrapped;
    tally.hand = hasLapped ? walk.origin : tally.start();
    walk.hasWrapped = true;
    return hasLapped;
  }

  private boolean isEvictable(int database, ByteBuffer metadataKey, ByteBuffer row) {
    return size.isEvictable(row)
        && (settings.hasDatabase(database)
            || settings.covers(database, MetadataRow.keyOf(metadataKey, row)));
  }

  private void addCandidate(Cursor cursor, long stampMillis) {
    byte[] metadataKey = KeyLayout.bytes(cursor.key());
    ByteBuffer row = cursor.value();
    long bytes =
        CacheSize.hasElementRows(row)
            ? UNMEASURED
            : RowMeter.metadataBytes(metadataKey.length, row);
    long goneAt = MetadataRow.goneAtOf(row);
    double coldness =
        goneAt != KeyEntry.NO_EXPIRY && goneAt <= stampMillis
            ? Double.POSITIVE_INFINITY
            : uses.coldness(KeyLayout.hashOf(metadataKey), cursor.born());
    candidates.add(new Candidate(candidates.size(), metadataKey, bytes, coldness, cursor.born()));
  }

  /**
   * The metadata keys of the coldest candidates, as many as it takes to free {@code excessBytes},
   * within the limits of a batch. They are in the order of the walks, so that each node deletes
   * adjacent rows. Some may have been deleted since their page was read. The next search makes up
   * for those.
   */
  public List<byte[]> victims(long excessBytes, ReadTxn txn) {
    PriorityQueue<Candidate> coldest = new PriorityQueue<>(candidates);
    RowMeter meter = new RowMeter(keyspace);
    BitSet chosen = new BitSet(candidates.size());
    Set<ByteBuffer> seen = new HashSet<>();
    freedBytes = 0;
    long batchBytes = 0;
    while (!coldest.isEmpty()
        && freedBytes < excessBytes
        && seen.size() < (isComplete ? MAX_VICTIMS : victimCount)
        && batchBytes < MAX_BATCH_BYTES
        && meter.workRows() < MAX_MEASURED_ROWS) {
      Candidate next = coldest.remove();
      long bytes = bytesOf(next, meter, txn);
      if (bytes > 0 && seen.add(ByteBuffer.wrap(next.metadataKey))) {
        chosen.set(next.position);
        freedBytes += bytes;
        batchBytes += next.metadataKey.length;
      }
    }
    isExhausted = isComplete && coldest.isEmpty() && freedBytes < excessBytes;
    return chosen.stream().mapToObj(position -> candidates.get(position).metadataKey).toList();
  }

  /** A candidate's size, or 0 if the key is known to be gone. */
  private long bytesOf(Candidate candidate, RowMeter meter, ReadTxn txn) {
    if (keyspace.databases().numberOf(KeyLayout.namespaceOf(candidate.metadataKey)) < 0) {
      return 0;
    }
    if (candidate.bytes != UNMEASURED) {
      return candidate.bytes;
    }
    Row row = txn.get(candidate.metadataKey);
    return row == null ? 0 : size.keyBytes(candidate.metadataKey, row.value(), meter, txn);
  }

  /** How many bytes the {@link #victims} take. */
  public long freedBytes() {
    return freedBytes;
  }

  /** Whether it has seen every evictable key, so that another search would choose the same. */
  public boolean isComplete() {
    return isComplete;
  }

  /** Whether the {@link #victims} are all evictable keys, and still free too little. */
  public boolean isExhausted() {
    return isExhausted;
  }
}
