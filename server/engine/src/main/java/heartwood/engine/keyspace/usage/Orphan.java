package heartwood.engine.keyspace.usage;

import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.GarbageQueue;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.RaisedFloors;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stored rows that no readable version of a key points to, so no purge of a key finds them: an
 * object, or a key in a namespace (the prefix of a database's rows) that one revision both created
 * and flushed. Immutable.
 *
 * <p>One node finds orphans, and all nodes purge them through the log. That node may be damaged, so
 * a purge deletes only rows that the {@link GarbageQueue} has. A wrong orphan can cost history, but
 * never a current value.
 *
 * <pre>
 *   id, in hexadecimal   revision in the queue 8, or 0 │ 03 │ object id 8
 *                        revision in the queue 8 │ 02 │ namespace 4 │ slot 2 │ hash 8
 * </pre>
 */
public final class Orphan {
  /** The most orphans that one command purges. */
  public static final int MAX_PAGE = 1000;

  private final long died;
  private final byte[] position;

  Orphan(long died, byte[] position) {
    this.died = died;
    this.position = position;
  }

  /** Returns null for a text that is no id. */
  public static @Nullable Orphan parse(String id) {
    if (!id.matches("[0-7][0-9a-f]{15}(03[0-6][0-9a-f]{15}|02[0-9a-f]{28})")) {
      return null;
    }
    byte[] bytes = HexFormat.of().parseHex(id);
    return new Orphan(
        ByteBuffer.wrap(bytes).getLong(), Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
  }

  public String id() {
    return HexFormat.of().toHexDigits(died) + HexFormat.of().formatHex(position);
  }

  /** Raises the floor of its rows, and has the next sweeps delete them. It may be repeated. */
  public void purge(Keyspace keyspace) {
    RaisedFloors floors =
        new RaisedFloors(keyspace.history(), keyspace.writer().rows(), FloorReason.PURGED);
    if (isObject()) {
      floors.addObject(number(), died);
    } else if (isQueued(keyspace)) {
      for (FlushedKey key : flushedKeys(keyspace)) {
        floors.addRows(key.rawKey, keyspace.context().revision());
        keyspace.command().writes().forget(key.rawKey);
        if (key.objectId != KeyEntry.NO_OBJECT) {
          // MOVE may have brought it from a key that keeps its history. If not, it is an orphan
          // now.
          GarbageQueue.addObject(keyspace.writer().rows(), died, key.objectId);
        }
      }
    }
    floors.write();
  }

  /** Whether a purge or the horizon has reached it since a search at a revision. */
  public boolean isPurged(Keyspace keyspace, long searchedRevision) {
    return isObject()
        ? OrphanSearch.firstReadable(keyspace, position) > searchedRevision
        : flushedKeys(keyspace).isEmpty();
  }

  private boolean isObject() {
    return position[0] == KeyLayout.ELEMENT;
  }

  /** The id of the object or the namespace. */
  private long number() {
    return isObject() ? ByteBuffer.wrap(position).getLong(1) : ByteBuffer.wrap(position).getInt(1);
  }

  private boolean isQueued(Keyspace keyspace) {
    return keyspace.reads().get(KeyLayout.deadKey(died, KeyLayout.DEAD_NAMESPACE, number()))
        != null;
  }

  private record FlushedKey(byte[] rawKey, long objectId) {}

  /** An id shows no name, and several names may have its hash. */
  private List<FlushedKey> flushedKeys(Keyspace keyspace) {
    List<FlushedKey> keys = new ArrayList<>();
    try (Cursor rows = keyspace.reads().scan(position, KeyLayout.after(position))) {
      while (rows.next()) {
        keys.add(new FlushedKey(KeyLayout.bytes(rows.key()), MetadataRow.objectIdOf(rows.value())));
      }
    }
    return keys;
  }
}
