package heartwood.engine.history.summary;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.KeyDiff;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Visits the keys that were written in an interval, database by database, in pages. */
public final class KeyWalk {
  /** After this many changes, the search for databases with writes gives up, and takes all. */
  private static final int MAX_SURVEYED_CHANGES = 5_000_000;

  /** The most rows that it reads before it checks whether the page is full. */
  private static final int STEP_ROWS = 5000;

  /** The databases that are not finished. The walk is in the first one. */
  private final BitSet databases;

  /** The cursor of {@link KeyDiff} in that database. */
  private long position;

  private KeyWalk(BitSet databases, long position) {
    this.databases = databases;
    this.position = position;
  }

  /** Begins a walk over the databases with writes, or over only the selected database. */
  public static KeyWalk begin(Keyspace present, UndoScope scope, boolean hasAllDatabases) {
    BitSet databases = new BitSet();
    if (!hasAllDatabases) {
      databases.set(present.databases().selected());
    } else if (scope.toRevision() < scope.untilRevision()) {
      ChangeId start = ChangeId.endOf(scope.toRevision());
      try (ChangeScan scan = new ChangeScan(present, start, scope.untilRevision())) {
        for (int count = 0; scan.next(); count++) {
          if (count == MAX_SURVEYED_CHANGES) {
            databases.set(0, present.databases().count());
            break;
          } else if (scan.database() != Namespaces.NO_DATABASE) {
            databases.set(scan.database());
          }
        }
      }
    }
    return new KeyWalk(databases, 0);
  }

  /**
   * Continues a walk from a cursor. The cursor is checked again, because it may have been made for
   * a user with other rights.
   */
  public static KeyWalk resume(Keyspace present, CursorReader in, boolean hasAllDatabases) {
    BitSet databases = BitSet.valueOf(in.bytes());
    int selected = present.databases().selected();
    CursorReader.require(databases.length() <= present.databases().count());
    CursorReader.require(hasAllDatabases || databases.stream().allMatch(each -> each == selected));
    return new KeyWalk(databases, in.number());
  }

  public void save(CursorWriter out) {
    out.bytes(databases.toByteArray()).number(position);
  }

  public boolean isDone() {
    return databases.isEmpty();
  }

  /** Visits keys until the page is full. The database of each key is selected meanwhile. */
  public void page(
      Keyspace present, UndoScope scope, Consumer<byte[]> visitor, BooleanSupplier isFull) {
    int selected = present.databases().selected();
    try {
      while (!isDone() && !isFull.getAsBoolean()) {
        int database = databases.nextSetBit(0);
        present.databases().select(database);
        pageOfDatabase(present, scope, visitor, isFull);
        databases.set(database, position != 0);
      }
    } finally {
      present.databases().select(selected);
    }
  }

  /**
   * Visits exactly these keys in each database, whether they were written or not.
   *
   * @param hasMore whether the next request brings further keys
   */
  public void visitListed(
      Keyspace present, List<byte[]> keys, Consumer<byte[]> visitor, boolean hasMore) {
    int selected = present.databases().selected();
    try {
      for (int database : databases.stream().toArray()) {
        present.databases().select(database);
        keys.forEach(visitor);
      }
    } finally {
      present.databases().select(selected);
    }
    if (!hasMore) {
      databases.clear();
    }
  }

  private void pageOfDatabase(
      Keyspace present, UndoScope scope, Consumer<byte[]> visitor, BooleanSupplier isFull) {
    long from = scope.toRevision();
    long until = scope.untilRevision();
    // Both views use the interval's start as their clock, so that a key that was written and has
    // expired since is still visited.
    KeyDiff diff =
        new KeyDiff(
            present,
            present.at(from, scope.toStampMillis()),
            from,
            present.at(until, scope.toStampMillis()),
            until,
            true);
    int database = present.databases().selected();
    boolean isFlushed =
        Namespaces.spans(present.history().past(), database, from, until).size() > 1;
    Set<Long> transients = new HashSet<>(); // The hashes of their names, which may be long.
    diff.visitWritten(
        key -> {
          // The diff reports a key that exists at neither moment once more for each flush.
          if (!isFlushed || transients.add(present.layout().hash(key))) {
            visitor.accept(key);
          }
          return !isFull.getAsBoolean();
        });
    CursorReader.require(diff.accepts(position));
    do {
      present.budget().onRow();
      position =
          diff.page(
              position,
              STEP_ROWS,
              (key, change, type, was, is) -> {
                visitor.accept(key);
                return !isFull.getAsBoolean();
              });
    } while (position != 0 && !isFull.getAsBoolean());
  }
}
