package heartwood.engine.keyspace;

import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Collects the floors that a revision raises, and then writes them. Confined to the thread of its
 * keyspace, valid within one revision.
 *
 * <p>From this revision on, the floors decide which history can be read, and they are the same on
 * every node. Each node removes the rows below them in its own time. A name has one floor per
 * {@linkplain Namespaces namespace}, and each object that the name held has a floor, too. If RENAME
 * moved such an object from another name, the history of that name can no longer be read where it
 * needs the object's elements.
 *
 * <p>Objects that were deleted before their floor need not wait for the horizon: they move to the
 * head of the dead queue, under revision 0. A floor is deleted when the horizon has reached it.
 */
public final class RaisedFloors {
  private final KeyspaceHistory history;
  private final RowWriter rows;
  private final Past past;
  private final FloorReason reason;

  /** New floors, by the prefix of their rows. Invariant: each is higher than the stored floor. */
  private final NavigableMap<byte[], Long> floors = new TreeMap<>(Arrays::compareUnsigned);

  /** The revision in which the key lost each object, or {@link Past.Versions#ALIVE}. */
  private final Map<Long, Long> objects = new LinkedHashMap<>();

  private int versionCount;

  public RaisedFloors(KeyspaceHistory history, RowWriter rows, FloorReason reason) {
    this.history = history;
    this.rows = rows;
    this.past = history.past();
    this.reason = reason;
  }

  /** The number of versions that were read to find their objects. */
  public int versionCount() {
    return versionCount;
  }

  public int objectCount() {
    return objects.size();
  }

  /**
   * Adds a floor for a name, and for the objects that it held before.
   *
   * @param from not below an existing floor, because older rows may exist on some nodes only
   * @param maxVersions the most versions to read; objects of other versions keep their history
   *     until the horizon
   */
  public void add(byte[] rawKey, long from, long floor, int maxVersions) {
    floors.put(rawKey, floor);
    int most = versionCount + maxVersions;
    try (Past.Versions versions = past.versions(rawKey, from, floor - 1)) {
      while (versions.next() && ++versionCount <= most) {
        long objectId = MetadataRow.objectIdOf(versions.value());
        if (objectId != KeyEntry.NO_OBJECT) {
          objects.merge(objectId, versions.died(), Math::max);
          addRows(KeyLayout.objectPosition(objectId), Math.min(versions.died(), floor));
        }
      }
    }
  }

  /** Adds a floor for the rows with a prefix, unless they have a higher one. */
  public void addRows(byte[] beginning, long floor) {
    if (floor > floorOf(beginning)) {
      floors.put(beginning, floor);
    }
  }

  /** Adds a floor above all versions of an object, which may be queued under a revision. */
  public void addObject(long objectId, long died) {
    objects.put(objectId, died);
    addRows(KeyLayout.objectPosition(objectId), history.command.context().revision());
  }

  /** The highest floor of rows with a prefix, or 0. */
  public long floorOf(byte[] beginning) {
    Long raised = floors.get(beginning);
    if (raised != null) {
      return raised;
    }
    Floor floor = history.floor(beginning);
    return floor == null ? 0 : floor.revision();
  }

  public void write() {
    floors.forEach(this::raise);
    objects.forEach(this::hasten);
  }

  /**
   * Writes a floor. Each floor has one row in the dead queue, and the queue moves that row when the
   * floor is raised.
   */
  private void raise(byte[] beginning, long revision) {
    byte[] rawKey = KeyLayout.floorKey(beginning);
    Floor before = history.floor(beginning);
    if (before == null) {
      history.rules().onFloorAdded();
      rows.putRow(
          KeyLayout.deadKey(revision, KeyLayout.DEAD_FLOOR, rows.newObjectId()),
          GarbageQueue.floorRow(beginning));
    }
    long purged = before == null ? 0 : before.purgedRevision();
    Floor floor =
        new Floor(
            reason,
            revision,
            history.stampOf(revision),
            reason == FloorReason.PURGED ? revision : purged);
    rows.putRow(rawKey, floor.encode());
  }

  /**
   * Moves an object to the head of the dead queue if it was deleted before its floor. Ranges that
   * it has lost by then move there too.
   */
  private void hasten(long objectId, long died) {
    boolean isAlive = died == Past.Versions.ALIVE;
    long death = isAlive ? history.command.context().revision() : died;
    byte[] queued = KeyLayout.deadKey(death, KeyLayout.DEAD_OBJECT, objectId);
    long floor = floorOf(KeyLayout.objectPosition(objectId));
    UnlinkedRanges.hasten(history.command, rows, objectId, floor);
    if (death <= floor && history.command.reads().get(queued) != null) {
      rows.deleteRow(queued);
      GarbageSize.release(history.command.writes(), queued);
      rows.dropObject(objectId);
    }
  }

  /** The hash slots of the keys whose floors rise. */
  public IntStream slots() {
    return floors.keySet().stream()
        .filter(raw -> raw[0] == KeyLayout.DIRECTORY)
        .mapToInt(raw -> ByteBuffer.wrap(raw).getShort(5));
  }
}
