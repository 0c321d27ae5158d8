package heartwood.server.keyspace.history;

import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.MetadataRow;
import heartwood.server.keyspace.RaisedFloors;
import heartwood.server.keyspace.collection.MemberType;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Extends a purge to the names that a hash had before RENAME or MOVE. Confined to the thread of its
 * keyspace, valid within one command.
 *
 * <p>A purge removes the fields of a hash for every name that held them. The object's floor does
 * that for rows. But the old fields of a packed hash are in the metadata rows of its former name,
 * and a floor cannot remove single versions. So that name is purged up to the rename.
 */
final class FormerNames {
  /**
   * Successive versions of a name that held the same hash.
   *
   * @param born the revision of the oldest one
   * @param isCreated whether that revision is known to have created the hash
   */
  private record Stay(long objectId, long born, boolean wasPacked, boolean isCreated) {}

  private final Keyspace keyspace;
  private final Past past;
  private final RaisedFloors floors;
  private final Deque<Stay> arrivals = new ArrayDeque<>();
  private int rowCount;

  FormerNames(Keyspace keyspace, RaisedFloors floors) {
    this.keyspace = keyspace;
    this.past = keyspace.past();
    this.floors = floors;
  }

  /** Remembers the hashes that came to a name in revisions that are being purged. */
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
      if (!stays.isEmpty() && stays.get(0).wasPacked) {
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
    return rowCount <= HistoryPurge.MAX_VERSIONS;
  }

  /** The stays of hashes under a name, newest first. */
  private List<Stay> stays(byte[] rawKey, long from, long floor) {
    List<Stay> stays = new ArrayList<>();
    try (Past.Versions versions = past.versions(rawKey, from, floor - 1)) {
      while (hasRoom() && versions.next()) {
        rowCount++;
        ByteBuffer row = versions.value();
        if (!(keyspace.typeOf(row) instanceof MemberType type && type.purgesFormerNames())) {
          continue;
        }
        long objectId = MetadataRow.objectIdOf(row);
        Stay younger = stays.isEmpty() ? null : stays.get(stays.size() - 1);
        if (younger != null && younger.objectId == objectId && younger.born == versions.died()) {
          stays.remove(stays.size() - 1);
        }
        // A hash is never packed again, so the oldest version shows whether any was packed.
        boolean isPacked = MetadataRow.isPacked(row);
        boolean isCreated =
            isPacked && MetadataRow.packedOf(row).firstRevision() == versions.born();
        stays.add(new Stay(objectId, versions.born(), isPacked, isCreated));
      }
    }
    return stays;
  }

  /** The raw key that held a hash just before a stay, if that can still be read. */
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
            && holds(rawKey, before, stay.objectId)) {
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

  private boolean holds(byte[] rawKey, long revision, long objectId) {
    try (Past.Versions versions = past.versions(rawKey, revision, revision)) {
      return versions.next() && MetadataRow.objectIdOf(versions.value()) == objectId;
    }
  }
}
