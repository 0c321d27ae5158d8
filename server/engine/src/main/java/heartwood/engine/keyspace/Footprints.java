package heartwood.engine.keyspace;

import heartwood.engine.version.Feature;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records where a revision writes in each existing object, so that a diff need not compare the
 * rest. Confined to the thread of its keyspace.
 *
 * <p>A footprint is a sequence of marks. A mark is the beginning of a written row's key after the
 * object id, as far as {@link KeyType#markedBytes} says, or else bytes of the type's own. It never
 * holds a name or a value, so a purge need not find it. A short footprint is in the {@link
 * MetadataRow} that the revision writes anyway. A long one is a row of the {@link GarbageQueue},
 * which drops it at the horizon. A new or {@linkplain Rewrites rewritten} value has no footprint.
 * Without one, a diff compares the whole values.
 *
 * <pre>
 *   footprint   for each mark: length 1 │ mark
 *   long one    41 │ revision 8 │ 04 │ object id 8   →   footprint
 * </pre>
 *
 * <p>History is ordered by row, so it cannot say by itself which rows of a large value a revision
 * wrote.
 */
public final class Footprints {
  private static final int MAX_SHORT_BYTES = 255;

  /** Each page of a diff decodes the whole footprint, so a longer one is not kept. */
  private static final int MAX_BYTES = 256 << 10;

  private static final int KIND_OFFSET = KeyLayout.ELEMENT_HEAD - 1;
  private static final byte[] EMPTY = {};

  private static final class Footprint {
    byte[] bytes = EMPTY;
    int length;

    /** Whether a metadata row has all its marks. */
    boolean isSaved;
  }

  private final Keyspace keyspace;

  /** Those of the current revision, by object id. */
  private final Map<Long, Footprint> open = new TreeMap<>();

  Footprints(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** The marks of the revision that wrote a metadata row, in order; null if they are unknown. */
  public static @Nullable List<byte[]> read(Keyspace present, Row metadata) {
    long objectId = MetadataRow.objectIdOf(metadata.value());
    Row separate =
        present
            .history()
            .latest()
            .get(KeyLayout.deadKey(metadata.born(), KeyLayout.DEAD_FOOTPRINT, objectId));
    ByteBuffer source =
        separate == null ? MetadataRow.footprintOf(metadata.value()) : separate.value().slice();
    if (source == null) {
      return null;
    }
    List<byte[]> marks = new ArrayList<>();
    while (source.hasRemaining()) {
      byte[] mark = new byte[source.get()];
      source.get(mark);
      marks.add(mark);
    }
    return marks;
  }

  void onWrite(KeyEntry entry, byte[] rawKey) {
    KeyType type = entry.type();
    int length = type == null ? 0 : type.markedBytes(rawKey[KIND_OFFSET]);
    // A job copies rows to an object that is not the entry's yet.
    if (length > 0 && ByteBuffer.wrap(rawKey).getLong(1) == entry.objectId()) {
      add(entry, rawKey, KIND_OFFSET, length);
    }
  }

  /** Adds a mark of up to 127 bytes. */
  public void add(KeyEntry entry, byte[] source, int offset, int length) {
    if (!isRecorded(entry)) {
      return;
    }
    Footprint footprint = open.computeIfAbsent(entry.objectId(), id -> new Footprint());
    int at = footprint.length;
    if (at <= MAX_BYTES) {
      footprint.length += 1 + length;
      if (footprint.length > footprint.bytes.length) {
        footprint.bytes = Arrays.copyOf(footprint.bytes, footprint.length + at);
      }
      footprint.bytes[at] = (byte) length;
      System.arraycopy(source, offset, footprint.bytes, at + 1, length);
      footprint.isSaved = false;
    }
  }

  private boolean isRecorded(KeyEntry entry) {
    return entry.hasElementRows()
        && !entry.isDraft
        && !keyspace.writer().hasNewValue(entry.objectId())
        && keyspace.has(Feature.DIFFS)
        && !keyspace.history().rules().settings().isOff();
  }

  /** The footprint for the metadata row that is being saved, or null. */
  byte @Nullable [] forRowOf(KeyEntry entry) {
    if (!isRecorded(entry)) {
      return null;
    }
    Footprint footprint = open.get(entry.objectId());
    if (footprint == null) {
      return EMPTY;
    }
    footprint.isSaved = footprint.length <= MAX_SHORT_BYTES;
    if (!footprint.isSaved && keyspace.history().rules().exclusionOf(entry) != null) {
      footprint.length = MAX_BYTES + 1; // A key without history must not pile up rows.
    }
    return footprint.isSaved ? Arrays.copyOf(footprint.bytes, footprint.length) : null;
  }

  /** Forgets the marks of an object that was dropped or rewritten. */
  void drop(long objectId) {
    open.remove(objectId);
  }

  /** Writes the long footprints, before the commit. */
  void finish() {
    if (open.isEmpty()) {
      return;
    }
    WriteTxn txn = keyspace.command().writes();
    open.forEach(
        (objectId, footprint) -> {
          if (!footprint.isSaved && footprint.length <= MAX_BYTES) {
            txn.put(
                KeyLayout.deadKey(txn.revision(), KeyLayout.DEAD_FOOTPRINT, objectId),
                Arrays.copyOf(footprint.bytes, footprint.length));
            keyspace.writer().rows().onGarbage();
          }
        });
    open.clear();
  }

  void discard() {
    open.clear();
  }
}
