package heartwood.engine.keyspace;

import heartwood.engine.keyspace.FlushedDatabase.Loss;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import org.jspecify.annotations.Nullable;

/**
 * The numbered databases of a keyspace: selects, swaps and empties them, and counts their keys.
 * Confined to the thread of its keyspace.
 */
public final class Databases {
  private final Keyspace keyspace;
  private int selected;
  private NamespaceCounts selectedCounts = new NamespaceCounts(0);

  Databases(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** How many databases there are; their numbers begin at 0. */
  public int count() {
    return namespaces().databaseCount();
  }

  /** The number of the selected database. */
  public int selected() {
    return selected;
  }

  public void select(int database) {
    keyspace.writer().flush();
    selected = database;
    selectedCounts = counts(database);
  }

  /** Deletes all keys and indexes of a database, in time that does not depend on their size. */
  public void flush(int database) {
    keyspace.importMode().requireWritable();
    keyspace.writer().flush();
    keyspace.changes().addAll(database);
    NamespaceCounts dead = counts(database);
    boolean hadIndexes = keyspace.indexes().dropAll(dead.namespace);
    if (dead.keys() == 0 && !hadIndexes) {
      return;
    }
    keyspace.writer().onWrite();
    FlushSweep.maybeQueue(keyspace, database, dead.namespace);
    reportFlush(database, dead);
    GarbageQueue.add(keyspace.writes(), KeyLayout.DEAD_NAMESPACE, dead.namespace);
    keyspace.writer().onGarbage();
    namespaces().renew(database, keyspace.writes());
    select(selected);
  }

  /** To clear a cache is routine, and no undo brings its keys back. So that is not reported. */
  private void reportFlush(int database, NamespaceCounts dead) {
    long revision = keyspace.writes().revision();
    Loss loss = new FlushedDatabase(keyspace, revision, database, dead.namespace).loss();
    if (loss == Loss.RESTORABLE) {
      keyspace.destructiveWrites().add(DestructiveWrites.Kind.FLUSH, database, dead.keys());
    } else if (loss == Loss.UNDECIDED) {
      keyspace.destructiveWrites().addUndecidedFlush(database, dead.keys());
    }
  }

  /** Exchanges the keys of two databases. */
  public void swap(int first, int second) {
    keyspace.importMode().requireWritable();
    keyspace.writer().flush();
    keyspace.writer().onWrite();
    keyspace.changes().addAll(first);
    keyspace.changes().addAll(second);
    if (keyspace.has(Feature.COMPLETE_WATCH)) {
      if (first == second) {
        return; // The keys keep their revisions.
      }
      RecentCreations creations = new RecentCreations(keyspace);
      creations.onSwap(first);
      creations.onSwap(second);
    }
    namespaces().swap(first, second, keyspace.writes());
    select(selected);
  }

  /** The number of keys in the selected database, without expired ones. */
  public long size() {
    keyspace.writer().flush();
    NamespaceCounts counted = namespaces().counted(selected, keyspace.reads());
    MomentGuard guard = keyspace.guard();
    if (guard != null && guard.reasonToMiscount(counted.namespace) != null) {
      keyspace.budget().willVisit(counted.keys());
      return new KeyScan(keyspace, counted.namespace).count();
    }
    Keyspace present = keyspace.present();
    long uncounted =
        present == keyspace ? 0 : KeyCountDelta.keys(present.past(), counted, keyspace);
    long due = mayBeGone(counted) ? ExpiryIndex.KEYS.countDue(keyspace, counted.namespace) : 0;
    return counted.keys() + uncounted - due;
  }

  /**
   * Whether this moment of the past may lack keys of the selected database: see {@link
   * MomentGuard}.
   */
  public boolean mayHideKeys() {
    return reasonToHideKeys() != null;
  }

  /** Why it may lack keys, or null. The cache is the reason only if there is no other. */
  public @Nullable FloorReason reasonToHideKeys() {
    MomentGuard guard = keyspace.guard();
    return guard == null ? null : guard.reasonToMiscount(selectedCounts.namespace);
  }

  /** The number of metadata rows in the selected database, including those of expired keys. */
  public long rowCount() {
    return namespaces().counted(selected, keyspace.reads()).keys();
  }

  /** The same for any database of the present, even while no command is running. */
  public long rowCount(int database, ReadTxn txn) {
    return namespaces().of(database, txn).keys();
  }

  /**
   * The earliest expiry of any key or field in any database, or Long.MAX_VALUE. It may be in the
   * past if the sweep has not reached it yet.
   */
  public long nextExpiry() {
    long next = Long.MAX_VALUE;
    for (int i = 0; i < count(); i++) {
      NamespaceCounts each = counts(i);
      if (mayBeGone(each)) {
        next = Math.min(next, ExpiryIndex.KEYS.first(keyspace.reads(), each.namespace));
      }
      if (each.elementsExpiring() > 0) {
        next = Math.min(next, ExpiryIndex.FIELDS.first(keyspace.reads(), each.namespace));
      }
    }
    return next;
  }

  /** Whether a namespace may have expired keys: some have an expiry, or fields that expire. */
  static boolean mayBeGone(NamespaceCounts each) {
    return each.expiring() > 0 || each.elementsExpiring() > 0;
  }

  /** See {@link Namespaces#isRemapped}. */
  boolean isRemapped() {
    return namespaces().isRemapped();
  }

  /** The number of the database that has these counts. */
  int numberOf(NamespaceCounts sought) {
    if (sought.namespace == selectedCounts.namespace) {
      return selected;
    }
    int database = 0;
    while (counts(database).namespace != sought.namespace) {
      database++;
    }
    return database;
  }

  /** The database that has a namespace, or {@link Namespaces#NO_DATABASE}. */
  public int numberOf(int namespace) {
    return namespaces().databaseOf(namespace);
  }

  /** The namespace of the selected database, with its counts. */
  public NamespaceCounts counts() {
    return selectedCounts;
  }

  /**
   * The namespace of any database. Its counts are loaded in the present, but not in a view of the
   * past.
   */
  public NamespaceCounts counts(int database) {
    return namespaces().of(database, keyspace.reads());
  }

  /** The namespace of a database, even while no command is running. */
  public int namespace(int database) {
    return namespaces().namespace(database);
  }

  private Namespaces namespaces() {
    return keyspace.state().namespaces();
  }
}
