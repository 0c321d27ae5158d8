package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.RaisedFloors;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Extends a purge to the names that a value had before RENAME or MOVE. After {@code RENAME a b},
 * purging {@code b} also purges {@code a} up to the rename. Confined to the thread of its keyspace,
 * valid within one command.
 *
 * <p>A purge raises floors. A floor is the oldest readable revision of a name, or of an object,
 * which holds the element rows of a value. The floor of an object removes those rows for every name
 * that held it. That is not enough. The metadata rows of a former name hold short strings, packed
 * elements and the ends of lists, and they may refer to earlier objects of the value. A floor
 * cannot remove single versions, so that name is purged up to the rename. Cluster version 3 does
 * this only for hashes that were packed.
 *
 * <p>A value is recognized by its object id. A short string has none: it came from a name that held
 * the same bytes until a renaming command wrote it.
 */
final class FormerNames {
  /**
   * The most changes to search for renaming commands. A change is much cheaper to read than a
   * version.
   */
  private static final int MAX_CHANGES = 32 * HistoryPurge.MAX_VERSIONS;

  /** A seek in the list of changes costs about as much as reading this many changes. */
  private static final int SEEK_CHANGES = 128;

  /**
   * The time that a value has spent under one name: successive versions with the same object.
   *
   * @param born the revision of the oldest version, in which the value came to the name
   * @param isCreated whether that revision is known to have created the value, so that it had no
   *     former name
   */
  private record Stay(
      byte[] rawKey, long objectId, long born, boolean wasPacked, boolean isCreated) {}

  private final Keyspace keyspace;
  private final Past past;
  private final RaisedFloors floors;
  private final IntPredicate isRename;
  private final boolean followsEveryValue;
  private final Deque<Stay> arrivals = new ArrayDeque<>();
  private int rowCount;
  private int changeCount;

  FormerNames(Keyspace keyspace, RaisedFloors floors, IntPredicate isRename) {
    this.keyspace = keyspace;
    this.past = keyspace.history().past();
    this.floors = floors;
    this.isRename = isRename;
    this.followsEveryValue = keyspace.has(Feature.PURGE_FOLLOWS_EVERY_VALUE);
  }

  /**
   * Remembers the values that a name held in the revisions {@code from <= r < floor}, which are
   * being purged.
   */
  void add(byte[] rawKey, long from, long floor) {
    arrivals.addAll(stays(rawKey, from, floor));
  }

  /** Raises the floors of the former names. Returns false if there were too many rows to read. */
  boolean purge() {
    while (!arrivals.isEmpty() && isWithinLimits()) {
      Stay arrival = arrivals.remove();
      byte[] former = arrival.isCreated ? null : nameBefore(arrival);
      if (former == null) {
        continue;
      }
      long from = firstReadable(former);
      List<Stay> stays = stays(former, from, arrival.born);
      if (followsEveryValue || (!stays.isEmpty() && stays.get(0).wasPacked)) {
        floors.add(
            former, from, arrival.born, HistoryPurge.MAX_VERSIONS + 1 - floors.versionCount());
        arrivals.addAll(stays);
      } else if (!stays.isEmpty()) {
        arrivals.add(stays.get(0)); // It may have been packed under an even earlier name.
      }
    }
    return isWithinLimits();
  }

  private boolean isWithinLimits() {
    return rowCount <= HistoryPurge.MAX_VERSIONS && changeCount <= MAX_CHANGES;
  }

  /**
   * The stays under a name in the revisions {@code from <= r < floor} that may have begun with a
   * rename. Those of objects come first, the newest first, and then those of short strings.
   */
  private List<Stay> stays(byte[] rawKey, long from, long floor) {
    List<Stay> stays = new ArrayList<>();
    LongStream.Builder shortStrings = LongStream.builder();
    try (Past.Versions versions = past.versions(rawKey, from, floor - 1)) {
      while (isWithinLimits() && versions.next()) {
        rowCount++;
        ByteBuffer row = versions.value();
        if (!followsEveryValue
            && !(keyspace.types().ofRow(row) instanceof MemberType type
                && type.purgesFormerNames())) {
          continue;
        }
        long objectId = MetadataRow.objectIdOf(row);
        if (objectId == KeyEntry.NO_OBJECT) {
          shortStrings.add(versions.born());
          continue;
        }
        Stay younger = stays.isEmpty() ? null : stays.get(stays.size() - 1);
        if (younger != null && younger.objectId == objectId && younger.born == versions.died()) {
          stays.remove(stays.size() - 1);
        }
        // A value that was converted to rows is never packed again, so the oldest version shows
        // whether any was packed.
        boolean isPacked = MetadataRow.isPacked(row);
        boolean isCreated =
            isPacked && MetadataRow.packedOf(row).firstRevision() == versions.born();
        stays.add(new Stay(rawKey, objectId, versions.born(), isPacked, isCreated));
      }
    }
    long horizon = past.horizon();
    for (long born : withRename(shortStrings.build().filter(r -> r > horizon).sorted().toArray())) {
      stays.add(new Stay(rawKey, KeyEntry.NO_OBJECT, born, false, false));
    }
    return stays;
  }

  /**
   * The revisions among these in which a renaming command ran. One scan covers revisions that are
   * close together, because a counter may have a version in almost every revision.
   *
   * @param revisions in ascending order
   */
  private Set<Long> withRename(long[] revisions) {
    Set<Long> found = new TreeSet<>();
    for (int first = 0, end = 1; first < revisions.length && isWithinLimits(); first = end++) {
      while (end < revisions.length && revisions[end] - revisions[end - 1] <= SEEK_CHANGES) {
        end++;
      }
      changeCount += SEEK_CHANGES;
      try (Past.Changes changes = past.changes(revisions[first] - 1, revisions[end - 1])) {
        while (isWithinLimits() && changes.next()) {
          changeCount++;
          if (isRename.test(AmendingMark.removeFrom(changes.operation()))
              && Arrays.binarySearch(revisions, first, end, changes.revision()) >= 0) {
            found.add(changes.revision());
          }
        }
      }
    }
    return found;
  }

  /**
   * The raw key from which a value came at the start of a stay. Null if there is none, or if its
   * history cannot be read.
   */
  private byte @Nullable [] nameBefore(Stay stay) {
    long before = stay.born - 1;
    if (before < past.horizon()) {
      return null;
    }
    try (Past.Changes changes = past.changes(before, stay.born)) {
      while (isWithinLimits() && changes.next()) {
        rowCount++;
        byte[] rawKey = KeyLayout.bytes(changes.key());
        if (rawKey[0] == KeyLayout.DIRECTORY
            && firstReadable(rawKey) <= before
            && (stay.objectId != KeyEntry.NO_OBJECT
                || isRename.test(AmendingMark.removeFrom(changes.operation())))
            && isSourceOf(rawKey, stay)) {
          return rawKey;
        }
      }
    }
    return null;
  }

  /** The oldest readable revision of a name. Older rows may exist on some nodes only. */
  private long firstReadable(byte[] rawKey) {
    return Math.max(past.horizon(), floors.floorOf(rawKey));
  }

  /**
   * Whether the value came from this key: one revision before the stay began, the key held the same
   * object, or for a short string the same bytes.
   */
  private boolean isSourceOf(byte[] rawKey, Stay stay) {
    try (Past.Versions before = past.versions(rawKey, stay.born - 1, stay.born - 1)) {
      if (!before.next() || MetadataRow.objectIdOf(before.value()) != stay.objectId) {
        return false;
      }
      if (stay.objectId != KeyEntry.NO_OBJECT) {
        return true;
      }
      try (Past.Versions after = past.versions(stay.rawKey, stay.born, stay.born)) {
        return after.next()
            && MetadataRow.payloadOf(after.value()).equals(MetadataRow.payloadOf(before.value()));
      }
    }
  }
}
