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
 * Extends a purge to the names that a value had before RENAME or MOVE. Confined to the thread of
 * its keyspace, valid within one command.
 *
 * <p>The floor of an object removes its rows for every name that held it. That is not enough. The
 * metadata rows of a former name hold short strings, packed elements and the ends of lists, and
 * they may refer to earlier objects of the value. A floor cannot remove single versions, so that
 * name is purged up to the rename. Cluster version 3 does this only for hashes that were packed.
 *
 * <p>A value is recognized by its object id. A short string has none: it came from a name that held
 * the same bytes until a renaming command wrote it.
 */
final class FormerNames {
  /** The most changes to search for renaming commands. They are much cheaper than versions. */
  private static final int MAX_CHANGES = 32 * HistoryPurge.MAX_VERSIONS;

  /** A seek in the list of changes costs about as much as reading this many. */
  private static final int SEEK_CHANGES = 128;

  /**
   * Successive versions of a name that held the same value.
   *
   * @param born the revision of the oldest one
   * @param isCreated whether that revision is known to have created the value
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
    this.past = keyspace.past();
    this.floors = floors;
    this.isRename = isRename;
    this.followsEveryValue = keyspace.has(Feature.PURGE_FOLLOWS_EVERY_VALUE);
  }

  /** Remembers the values that came to a name in revisions that are being purged. */
  void add(byte[] rawKey, long from, long floor) {
    arrivals.addAll(stays(rawKey, from, floor));
  }

  /** Raises the floors of the former names. Returns false if there were too many rows to read. */
  boolean purge() {
    while (!arrivals.isEmpty() && hasRoom()) {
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
    return hasRoom();
  }

  private boolean hasRoom() {
    return rowCount <= HistoryPurge.MAX_VERSIONS && changeCount <= MAX_CHANGES;
  }

  /** The stays under a name that may have begun with a rename. Objects come newest first. */
  private List<Stay> stays(byte[] rawKey, long from, long floor) {
    List<Stay> stays = new ArrayList<>();
    LongStream.Builder shortStrings = LongStream.builder();
    try (Past.Versions versions = past.versions(rawKey, from, floor - 1)) {
      while (hasRoom() && versions.next()) {
        rowCount++;
        ByteBuffer row = versions.value();
        if (!followsEveryValue
            && !(keyspace.typeOf(row) instanceof MemberType type && type.purgesFormerNames())) {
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
        // A value is never packed again, so the oldest version shows whether any was packed.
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
   * Those of some ascending revisions in which a renaming command ran. One walk covers revisions
   * that are close together, because a counter has a version in almost each.
   */
  private Set<Long> withRename(long[] revisions) {
    Set<Long> found = new TreeSet<>();
    for (int first = 0, end = 1; first < revisions.length && hasRoom(); first = end++) {
      while (end < revisions.length && revisions[end] - revisions[end - 1] <= SEEK_CHANGES) {
        end++;
      }
      changeCount += SEEK_CHANGES;
      try (Past.Changes changes = past.changes(revisions[first] - 1, revisions[end - 1])) {
        while (hasRoom() && changes.next()) {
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

  /** The raw key that held a value just before a stay, if that can still be read. */
  private byte @Nullable [] nameBefore(Stay stay) {
    long before = stay.born - 1;
    if (before < past.horizon()) {
      return null;
    }
    try (Past.Changes changes = past.changes(before, stay.born)) {
      while (hasRoom() && changes.next()) {
        rowCount++;
        byte[] rawKey = KeyLayout.bytes(changes.key());
        if (rawKey[0] == KeyLayout.DIRECTORY
            && firstReadable(rawKey) <= before
            && (stay.objectId != KeyEntry.NO_OBJECT
                || isRename.test(AmendingMark.removeFrom(changes.operation())))
            && held(rawKey, stay)) {
          return rawKey;
        }
      }
    }
    return null;
  }

  /** Older rows may exist on some nodes only. */
  private long firstReadable(byte[] rawKey) {
    return Math.max(past.horizon(), floors.floorOf(rawKey));
  }

  /** Whether a name held the value of a stay just before it. */
  private boolean held(byte[] rawKey, Stay stay) {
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
