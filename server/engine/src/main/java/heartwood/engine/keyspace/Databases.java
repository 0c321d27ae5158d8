package heartwood.engine.keyspace;

import heartwood.engine.keyspace.FlushedDatabase.Loss;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import org.jspecify.annotations.Nullable;

/**
 * The numbered databases of a keyspace: selects, swaps and empties them, and counts their keys.
 * Each has a <i>namespace</i>, the number that prefixes the rows of its keys: see {@link
 * Namespaces}. Confined to the thread of its keyspace.
 */
public final class Databases {
  private final Keyspace keyspace;
  private final RunningCommand command;

  Databases(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.command = keyspace.command();
  }

  /** How many databases there are; their numbers begin at 0. */
  public int count() {
    return namespaces().databaseCount();
  }

  /** The number of the selected database. */
  public int selected() {
    return command.database();
  }

  public void select(int database) {
    keyspace.writer().flush();
    command.select(database);
  }

  /** Deletes all keys and indexes of a database, in time that does not depend on their size. */
  public void flush(int database) {
    keyspace.participants().importMode().requireWritable();
    keyspace.writer().flush();
    keyspace.participants().changes().addAll(database);
    NamespaceCounts dead = counts(database);
    boolean hadIndexes = keyspace.participants().indexes().dropAll(dead.namespace);
    if (dead.keys() == 0 && !hadIndexes) {
      return;
    }
    keyspace.writer().rows().onWrite();
    FlushSweep.maybeQueue(command, database, dead.namespace);
    reportFlush(database, dead);
    GarbageQueue.add(command.writes(), KeyLayout.DEAD_NAMESPACE, dead.namespace);
    keyspace.writer().rows().onGarbage();
    namespaces().renew(database, command.writes());
    select(selected());
  }

  /** To clear a cache is routine, and no undo brings its keys back. So that is not reported. */
  private void reportFlush(int database, NamespaceCounts dead) {
    long revision = command.writes().revision();
    Loss loss = new FlushedDatabase(keyspace, revision, database, dead.namespace).loss();
    if (loss == Loss.RESTORABLE) {
      keyspace
          .participants()
          .destructiveWrites()
          .add(DestructiveWrites.Kind.FLUSH, database, dead.keys());
    } else if (loss == Loss.UNDECIDED) {
      keyspace.participants().destructiveWrites().addUndecidedFlush(database, dead.keys());
    }
  }

  /** Exchanges the keys of two databases. */
  public void swap(int first, int second) {
    keyspace.participants().importMode().requireWritable();
    keyspace.writer().flush();
    keyspace.writer().rows().onWrite();
    keyspace.participants().changes().addAll(first);
    keyspace.participants().changes().addAll(second);
    if (command.has(Feature.COMPLETE_WATCH)) {
      if (first == second) {
        return; // The keys keep their revisions.
      }
      RecentCreations creations = new RecentCreations(command);
      creations.onSwap(first);
      creations.onSwap(second);
    }
    namespaces().swap(first, second, command.writes());
    select(selected());
  }

  /** The number of keys in the selected database, without expired ones. */
  public long size() {
    keyspace.writer().flush();
    NamespaceCounts counted = namespaces().counted(selected(), command.reads());
    MomentGuard guard = keyspace.history().guard();
    if (guard != null && guard.reasonToMiscount(counted.namespace) != null) {
      command.budget.willVisit(counted.keys());
      return new KeyScan(keyspace, counted.namespace).count();
    }
    Keyspace present = keyspace.present();
    long uncounted =
        present == keyspace ? 0 : KeyCountDelta.keys(present.history().past(), counted, command);
    long due = mayBeGone(counted) ? ExpiryIndex.KEYS.countDue(command, counted.namespace) : 0;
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
    MomentGuard guard = keyspace.history().guard();
    return guard == null ? null : guard.reasonToMiscount(counts().namespace);
  }

  /** The number of metadata rows in the selected database, including those of expired keys. */
  public long rowCount() {
    return namespaces().counted(selected(), command.reads()).keys();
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
        next = Math.min(next, ExpiryIndex.KEYS.first(command.reads(), each.namespace));
      }
      if (each.elementsExpiring() > 0) {
        next = Math.min(next, ExpiryIndex.FIELDS.first(command.reads(), each.namespace));
      }
    }
    return next;
  }

  /** Whether a namespace may have expired keys: some have an expiry, or fields that expire. */
  static boolean mayBeGone(NamespaceCounts each) {
    return each.expiring() > 0 || each.elementsExpiring() > 0;
  }

  /** The database that has a namespace, or {@link Namespaces#NO_DATABASE}. */
  public int numberOf(int namespace) {
    return namespaces().databaseOf(namespace);
  }

  /**
   * The selected database's namespace and its key counts. In a view of the past, the counts are not
   * loaded.
   */
  public NamespaceCounts counts() {
    return command.databaseCounts();
  }

  /** Like {@link #counts()}, but for any database. */
  public NamespaceCounts counts(int database) {
    return command.countsOf(database);
  }

  /** The namespace of a database, even while no command is running. */
  public int namespace(int database) {
    return namespaces().namespace(database);
  }

  private Namespaces namespaces() {
    return command.state().namespaces();
  }
}
