package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which keys a moment of the past may show, by the floors and exclusions of the present.
 * The rows of hidden keys may exist on one node and be deleted on another. So every read of the
 * past must check this guard first. Confined to the thread of its keyspaces, valid until the next
 * write.
 */
public final class MomentGuard {
  private final KeyspaceHistory present;
  private final long revision;

  /** The last revision whose history may have been removed. */
  private final long lastRevision;

  /** The namespaces of the moment; null until an exclusion needs a key's database. */
  private @Nullable Namespaces namespaces;

  public MomentGuard(KeyspaceHistory present, long revision) {
    this.present = present;
    this.revision = revision;
    this.lastRevision = Math.max(present.lastRevision(), present.past().revisionAt(Long.MAX_VALUE));
  }

  /**
   * Whether all moments may show every key. That saves a guard, and its search among the stamps.
   */
  public static boolean isOpen(KeyspaceHistory present) {
    return !present.rules().hasFloors() && present.rules().exclusions().isEmpty();
  }

  /** Whether the moment must not show a key that a scan has found. */
  public boolean hides(ByteBuffer rawKey, ByteBuffer row) {
    return floorAbove(KeyLayout.bytes(rawKey), MetadataRow.keyOf(rawKey, row), row) != null;
  }

  /**
   * Whether the moment must hide the key with the given raw key. The row of a hidden key may differ
   * from node to node.
   *
   * @param key null if it is not known
   */
  public boolean hides(ReadTxn view, byte[] rawKey, byte @Nullable [] key) {
    Row row = view.get(rawKey);
    return floorAbove(rawKey, key, row == null ? null : row.value()) != null;
  }

  /**
   * Why the moment must hide a key; null if it need not. Reads the key's row only if all nodes have
   * the same.
   *
   * @param key null if it is not known. Then any exclusion counts
   */
  public @Nullable FloorReason reasonToHide(ReadTxn view, byte[] rawKey, byte @Nullable [] key) {
    Floor floor = floorAbove(rawKey, key, null);
    FloorReason ofAnyName = floor == null && key == null ? reasonToExcludeSome(rawKey) : null;
    if (ofAnyName != null) {
      return ofAnyName;
    }
    Row row = floor == null ? view.get(rawKey) : null;
    floor = row == null ? floor : floorAbove(rawKey, null, row.value());
    return floor == null ? null : floor.reason();
  }

  /** Whether a purge hides a key. Throws {@link BelowFloorException} if anything else does. */
  public boolean isPurged(ReadTxn view, byte[] rawKey, byte[] key) {
    Row row = view.get(rawKey);
    Floor floor = floorAbove(rawKey, key, row == null ? null : row.value());
    requireKeptOrPurged(floor);
    return floor != null;
  }

  /**
   * Throws {@link BelowFloorException} if a key with one of these prefixes may be trimmed or
   * excluded. A scan cannot show that, because the rows of such a key may be gone.
   *
   * @param mayHavePrefix tests a raw metadata key
   */
  public void requireKept(
      int namespace, List<byte[]> prefixes, Predicate<ByteBuffer> mayHavePrefix) {
    for (Exclusion each : hidingIn(namespace)) {
      if (prefixes.stream().anyMatch(each.scope().glob()::mayMatchWith)) {
        requireKeptOrPurged(floorOf(each, databaseOf(namespace)));
      }
    }
    byte[] from = KeyLayout.floorKey(KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace));
    try (Cursor cursor = present.latest().scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        if (mayHavePrefix.test(cursor.key().slice().position(1).slice())) {
          requireKeptOrPurged(Floor.of(cursor.value()));
        }
      }
    }
  }

  private void requireKeptOrPurged(@Nullable Floor floor) {
    if (floor != null && floor.revision() > revision && floor.reason() != FloorReason.PURGED) {
      throw new BelowFloorException(floor);
    }
  }

  /** Whether a value still stores something that had expired when it was purged. */
  public boolean hasPurgedRemains(KeyEntry entry) {
    return wasDueAt(present.floor(entry.rawKey), entry)
        || (entry.hasObject()
            && wasDueAt(present.floor(KeyLayout.objectPosition(entry.objectId())), entry));
  }

  private static boolean wasDueAt(@Nullable Floor floor, KeyEntry entry) {
    return floor != null
        && floor.purgedRevision() > 0
        && LongStream.of(entry.expiry(), entry.firstElementExpiry())
            .anyMatch(expiry -> expiry != KeyEntry.NO_EXPIRY && expiry <= floor.stampMillis());
  }

  /** Throws {@link BelowFloorException} if a key must not be shown. */
  void requireAskable(byte[] rawKey, byte[] key, @Nullable Row row) {
    Floor floor = floorAbove(rawKey, key, row == null ? null : row.value());
    if (floor != null) {
      throw new BelowFloorException(floor);
    }
  }

  /**
   * The floor of a key, or of the object that it held, if the moment is below that floor. Otherwise
   * null.
   *
   * @param key null if it is not known, as for a key without a row
   * @param row the key's row at the moment, or null
   */
  private @Nullable Floor floorAbove(
      byte[] rawKey, byte @Nullable [] key, @Nullable ByteBuffer row) {
    Floor floor = ofRows(rawKey);
    if (floor == null && key != null) {
      floor =
          ofName(rawKey, key); // Before the object, because only some nodes have an excluded row.
    }
    if (floor == null && row != null) {
      long objectId = MetadataRow.objectIdOf(row);
      floor = objectId == KeyEntry.NO_OBJECT ? null : ofRows(KeyLayout.objectPosition(objectId));
    }
    return floor;
  }

  private @Nullable Floor ofRows(byte[] beginning) {
    Floor floor = present.floor(beginning);
    return floor != null && floor.revision() > revision ? floor : null;
  }

  private @Nullable Floor ofName(byte[] rawKey, byte[] key) {
    int database = databaseOf(KeyLayout.namespaceOf(rawKey));
    return floorOf(
        present.rules().exclusions().hiding(database, key, revision, lastRevision), database);
  }

  private List<Exclusion> hidingIn(int namespace) {
    return present.rules().exclusions().hidingIn(databaseOf(namespace), revision, lastRevision);
  }

  /** The database that had a namespace at the moment, if that matters to an exclusion. */
  private int databaseOf(int namespace) {
    if (!present.rules().exclusions().namesDatabases()) {
      return Namespaces.NO_DATABASE;
    }
    if (namespaces == null) {
      namespaces = present.namespacesAt(revision);
    }
    int database = namespaces.databaseOf(namespace);
    if (database != Namespaces.NO_DATABASE) {
      return database;
    }
    // The diff of a flush reads the new namespace just before it began.
    return revision < present.lastRevision()
        ? present.namespacesAt(revision + 1).databaseOf(namespace)
        : present.command.state().namespaces().databaseOf(namespace);
  }

  /**
   * Why exclusions hide keys of the namespace in a raw key; null if none does. The cache is the
   * reason only if it explains all such keys.
   */
  private @Nullable FloorReason reasonToExcludeSome(byte[] rawKey) {
    int namespace = KeyLayout.namespaceOf(rawKey);
    return reasonOfAll(hidingIn(namespace), databaseOf(namespace));
  }

  private @Nullable FloorReason reasonOfAll(List<Exclusion> hiding, int database) {
    return hiding.stream()
        .map(each -> present.rules().exclusions().reasonOf(each, database))
        .min(Comparator.comparing(reason -> reason == FloorReason.CACHE))
        .orElse(null);
  }

  private @Nullable Floor floorOf(@Nullable Exclusion hiding, int database) {
    if (hiding == null) {
      return null;
    }
    long first = Math.min(hiding.untilRevision(), lastRevision);
    return new Floor(
        present.rules().exclusions().reasonOf(hiding, database), first, present.stampOf(first));
  }

  /**
   * Why the counts of a namespace may include keys that must not be shown; null if they do not. The
   * cache is the reason only if there is no other.
   */
  @Nullable FloorReason reasonToMiscount(int namespace) {
    long entryEnd = KeyCountDelta.entryEndBefore(present.past(), revision);
    int database = databaseOf(namespace);
    List<Exclusion> hiding = new ArrayList<>(hidingIn(namespace));
    hiding.addAll(present.rules().exclusions().hidingIn(database, entryEnd, lastRevision));
    FloorReason excluded = reasonOfAll(hiding, database);
    FloorReason floor =
        excluded == null || excluded == FloorReason.CACHE
            ? floorIn(KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace), entryEnd)
            : null;
    return floor != null ? floor : excluded;
  }

  /**
   * Why the moment may hide some of the keys whose raw keys have a prefix; null if it hides none.
   */
  public @Nullable FloorReason reasonToHideSome(byte[] prefix) {
    FloorReason excluded = reasonToExcludeSome(prefix);
    return excluded != null ? excluded : floorIn(prefix, revision);
  }

  private @Nullable FloorReason floorIn(byte[] prefix, long above) {
    if (!present.rules().hasFloors()) {
      return null;
    }
    present.command.budget.willVisit(present.rules().floorCount());
    byte[] from = KeyLayout.floorKey(prefix);
    try (Cursor cursor = present.latest().scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        Floor floor = Floor.of(cursor.value());
        if (floor.revision() > above) {
          return floor.reason();
        }
      }
    }
    return null;
  }
}
