package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The present namespace of each database, with its key counts. A <i>namespace</i> is the number
 * that prefixes the rows of a database's keys. FLUSHDB gives a database a new namespace. Changes
 * are visible at once. {@link #keep} commits them, {@link #discard} undoes them. Confined to the
 * thread of its keyspace.
 *
 * <p>The rows under META: {@code database → format 1 (1 byte) │ namespace 4}, {@code next namespace
 * → format 1 (1 byte) │ namespace 4}, and those of {@link NamespaceCounts}. A database without a
 * row has its own number as its namespace.
 */
public final class Namespaces {
  /** The database of a key that was flushed in the revision that wrote it. */
  public static final int NO_DATABASE = -1;

  private static final byte FORMAT = 1;

  /** Lower numbers are reserved: each database begins with its own number as its namespace. */
  static final int FIRST_NEW_NAMESPACE = 1 << 16;

  /** The namespace of each database. */
  private int[] ofDatabases;

  /** The namespaces at the last commit, if this revision has changed them; else null. */
  private int @Nullable [] keptOfDatabases;

  /** The last revision that gave a database another namespace. */
  private long mappedRevision;

  /** Whether this is a view of the past, which reads counts only when they are needed. */
  private final boolean isPast;

  private int next = FIRST_NEW_NAMESPACE;
  private int keptNext = FIRST_NEW_NAMESPACE;

  /**
   * Sorted, so that all nodes write the counts in the same order. Invariant: between two entries,
   * it has no more flushed namespaces than there are databases.
   */
  private final SortedMap<Integer, NamespaceCounts> counts = new TreeMap<>();

  /**
   * The values of {@link #counts}, indexed by database for fast lookup. An entry may be outdated:
   * compare its namespace with {@link #ofDatabases}.
   */
  private final @Nullable NamespaceCounts[] countsOfDatabases;

  private final List<NamespaceCounts> changed = new ArrayList<>();

  Namespaces(ReadTxn txn, int databaseCount) {
    this(txn, databaseCount, false);
  }

  private Namespaces(ReadTxn txn, int databaseCount, boolean isPast) {
    this.isPast = isPast;
    ofDatabases = new int[databaseCount];
    countsOfDatabases = new NamespaceCounts[databaseCount];
    for (int i = 0; i < databaseCount; i++) {
      ofDatabases[i] = i;
    }
    byte[] from = KeyLayout.metaKey(KeyLayout.META_DATABASE);
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        int database = cursor.key().getInt(cursor.key().position() + 2);
        ofDatabases[database] = namespaceOf(cursor.value());
        mappedRevision = Math.max(mappedRevision, cursor.born());
      }
    }
    Row row = txn.get(KeyLayout.metaKey(KeyLayout.META_NEXT_NAMESPACE));
    if (row != null) {
      next = namespaceOf(row.value());
      keptNext = next;
    }
  }

  /**
   * Shares the arrays of the present, for a moment that has the same namespaces. Changes copy the
   * array first.
   */
  private Namespaces(Namespaces same, boolean isPast) {
    this.isPast = isPast;
    ofDatabases = same.ofDatabases;
    countsOfDatabases = new NamespaceCounts[ofDatabases.length];
    mappedRevision = same.mappedRevision;
  }

  /** A copy for another thread, between two revisions. */
  Namespaces copy() {
    Namespaces copy = new Namespaces(this, false);
    counts.forEach((namespace, each) -> copy.counts.put(namespace, each.copy()));
    return copy;
  }

  /** The namespaces at a revision, read from a view of it. */
  Namespaces asOf(ReadTxn txn, long revision) {
    return revision >= mappedRevision
        ? new Namespaces(this, true)
        : new Namespaces(txn, ofDatabases.length, true);
  }

  private static int namespaceOf(ByteBuffer row) {
    return row.getInt(row.position() + 1);
  }

  /** A namespace that a database had from revision {@code first} to {@code last}. */
  public record Span(int namespace, long first, long last) {}

  /**
   * The namespaces that a database had in the revisions {@code from} to {@code to}, newest first.
   */
  public static List<Span> spans(Past past, int database, long from, long to) {
    return spans(past, database, from, to, Integer.MAX_VALUE);
  }

  static List<Span> spans(Past past, int database, long from, long to, int maxCount) {
    List<Span> spans = new ArrayList<>();
    byte[] rawKey = KeyLayout.metaKey(KeyLayout.META_DATABASE, database);
    long last = to;
    try (Past.Versions versions = past.versions(rawKey, from, to)) {
      while (spans.size() < maxCount && versions.next()) {
        long first = Math.max(from, versions.born());
        spans.add(new Span(namespaceOf(versions.value()), first, last));
        last = versions.born() - 1;
      }
    }
    if (last >= from && spans.size() < maxCount) {
      spans.add(new Span(database, from, last)); // its first namespace
    }
    return spans;
  }

  /** The database that has a namespace, or {@link #NO_DATABASE}. */
  public int databaseOf(int namespace) {
    for (int database = 0; database < ofDatabases.length; database++) {
      if (ofDatabases[database] == namespace) {
        return database;
      }
    }
    return NO_DATABASE;
  }

  /** Whether the current revision has flushed or swapped a database. */
  boolean isRemapped() {
    return keptOfDatabases != null;
  }

  int namespace(int database) {
    return ofDatabases[database];
  }

  int databaseCount() {
    return ofDatabases.length;
  }

  /** A database's namespace, with its counts. In a view of the past the counts are not loaded. */
  NamespaceCounts of(int database, ReadTxn txn) {
    NamespaceCounts known = countsOfDatabases[database];
    int namespace = ofDatabases[database];
    if (known != null && known.namespace == namespace) {
      return known;
    }
    known = counts.get(namespace);
    if (known == null) {
      known = new NamespaceCounts(namespace);
      if (!isPast) {
        load(known, txn);
      }
      counts.put(namespace, known);
    }
    countsOfDatabases[database] = known;
    return known;
  }

  /** A database's namespace with its counts. They are loaded in a view of the past, too. */
  NamespaceCounts counted(int database, ReadTxn txn) {
    NamespaceCounts found = of(database, txn);
    if (isPast) {
      load(found, txn);
    }
    return found;
  }

  private static void load(NamespaceCounts counts, ReadTxn txn) {
    Row row = txn.get(KeyLayout.metaKey(KeyLayout.META_COUNTS, counts.namespace));
    if (row != null) {
      counts.load(row.value());
    }
  }

  /** Gives a database a new, empty namespace. */
  void renew(int database, WriteTxn txn) {
    int namespace = next++;
    txn.put(KeyLayout.metaKey(KeyLayout.META_NEXT_NAMESPACE), row(next));
    map(database, namespace, txn);
  }

  /** Exchanges the namespaces of two databases. */
  void swap(int first, int second, WriteTxn txn) {
    int namespace = ofDatabases[first];
    map(first, ofDatabases[second], txn);
    map(second, namespace, txn);
  }

  private void map(int database, int namespace, WriteTxn txn) {
    if (keptOfDatabases == null) {
      keptOfDatabases = ofDatabases;
      ofDatabases = ofDatabases.clone();
    }
    ofDatabases[database] = namespace;
    mappedRevision = txn.revision();
    txn.put(KeyLayout.metaKey(KeyLayout.META_DATABASE, database), row(namespace));
  }

  static byte[] row(int namespace) {
    byte[] row = new byte[5];
    row[0] = FORMAT;
    KeyLayout.putInt(row, 1, namespace);
    return row;
  }

  void add(NamespaceCounts to, int keysMore, int expiringMore, int elementsExpiringMore) {
    if (!changed.contains(to)) {
      changed.add(to);
    }
    to.add(keysMore, expiringMore, elementsExpiringMore);
  }

  void keep() {
    for (int i = 0; i < changed.size(); i++) {
      changed.get(i).keep();
    }
    changed.clear();
    keptOfDatabases = null;
    keptNext = next;
  }

  void discard() {
    for (int i = 0; i < changed.size(); i++) {
      changed.get(i).discard();
    }
    changed.clear();
    if (keptOfDatabases != null) {
      ofDatabases = keptOfDatabases;
      keptOfDatabases = null;
    }
    next = keptNext;
  }

  /** Writes all counts that differ from their stored rows. */
  void writeCounts(WriteTxn txn) {
    for (NamespaceCounts each : counts.values()) {
      if (each.differsFromRow()) {
        txn.put(KeyLayout.metaKey(KeyLayout.META_COUNTS, each.namespace), each.encode());
      }
    }
    if (counts.size() > ofDatabases.length) {
      counts.keySet().removeIf(namespace -> databaseOf(namespace) == NO_DATABASE);
      Arrays.fill(countsOfDatabases, null);
    }
  }

  /** The number of namespaces whose counts are in memory. */
  int loadedCount() {
    return counts.size();
  }

  /** Removes a namespace whose rows were all deleted. */
  void forget(int namespace) {
    counts.remove(namespace);
  }
}
