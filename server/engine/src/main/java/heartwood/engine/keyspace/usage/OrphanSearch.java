package heartwood.engine.keyspace.usage;

import heartwood.engine.keyspace.Floor;
import heartwood.engine.keyspace.GarbageQueue;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.Namespaces;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Finds the {@link Orphan}s of a state, which must not change meanwhile. Confined to the thread of
 * its keyspace.
 *
 * <p>An object loses its last readable version when a revision creates and drops it, or when the
 * history of its key is trimmed or excluded. Nothing leads from an object to its keys, so this is a
 * mark and sweep: list the objects that have rows, and mark those that a version points to. If the
 * list would be too long, several rounds each take a part. No orphan ever gets a key again.
 */
public final class OrphanSearch {
  private static final int PAGE_KEYS = 256;

  /** A large object is skipped after this many rows, which cost about as much as a seek. */
  private static final int PAGE_ELEMENTS = 16;

  private final Keyspace keyspace;
  private final Past past;
  private final Consumer<Orphan> found;

  /** The objects of this round, in ascending order. */
  private long[] objectIds = {};

  /** The positions of those that are in use, or were reported. */
  private final BitSet marked = new BitSet();

  public OrphanSearch(Keyspace keyspace, Consumer<Orphan> found) {
    this.keyspace = keyspace;
    this.past = keyspace.history().past();
    this.found = found;
  }

  /** Finds the keys. Purge them before the search for objects, because they point to some. */
  public void findKeys() {
    forEachQueued(
        KeyLayout.DEAD_NAMESPACE,
        (died, namespace) -> {
          if (keyspace.history().namespacesAt(died - 1).databaseOf((int) namespace)
              == Namespaces.NO_DATABASE) {
            findKeysOf((int) namespace, died);
          }
        });
  }

  private void findKeysOf(int namespace, long died) {
    try (Cursor rows = scan(KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace))) {
      while (rows.next()) {
        found.accept(
            new Orphan(died, Arrays.copyOf(KeyLayout.bytes(rows.key()), KeyLayout.DIRECTORY_HEAD)));
      }
    }
  }

  /**
   * @param maxObjects about how many objects a round takes. Each round reads all versions of keys
   */
  public void findObjects(int maxObjects) {
    objectIds = objectsAfter(KeyEntry.NO_OBJECT, maxObjects);
    while (objectIds.length > 0) {
      marked.clear();
      markOfKeys();
      markOfJobs();
      reportUnmarked();
      objectIds = objectsAfter(objectIds[objectIds.length - 1], maxObjects);
    }
  }

  private long[] objectsAfter(long objectId, int maxObjects) {
    LongStream.Builder ids = LongStream.builder();
    long last = objectId;
    for (int count = 0; count < maxObjects; ) {
      List<byte[]> page = keysFrom(KeyLayout.objectPosition(last + 1), PAGE_ELEMENTS);
      if (page.isEmpty()) {
        break;
      }
      for (byte[] rawKey : page) {
        long id = ByteBuffer.wrap(rawKey).getLong(1);
        if (id != last) {
          ids.add(id);
          count++;
          last = id;
        }
      }
    }
    return ids.build().toArray();
  }

  private void markOfKeys() {
    List<byte[]> page = keysFrom(new byte[] {KeyLayout.DIRECTORY}, PAGE_KEYS);
    while (!page.isEmpty()) {
      page.forEach(this::markOfKey);
      page = keysFrom(KeyLayout.after(page.get(page.size() - 1)), PAGE_KEYS);
    }
  }

  private void markOfKey(byte[] rawKey) {
    try (Past.Versions versions =
        past.versions(rawKey, firstReadable(keyspace, rawKey), keyspace.history().lastRevision())) {
      while (versions.next()) {
        long objectId = MetadataRow.objectIdOf(versions.value());
        if (isUnmarked(objectId)
            && versions.died() > firstReadable(keyspace, KeyLayout.objectPosition(objectId))) {
          tryMark(objectId);
        }
      }
    }
  }

  /** The object id follows the format of a part: see {@code Job}. */
  private void markOfJobs() {
    try (Cursor parts = scan(new byte[] {KeyLayout.JOB, KeyLayout.JOB_PART})) {
      while (parts.next()) {
        tryMark(parts.value().slice().getLong(1));
      }
    }
  }

  private void reportUnmarked() {
    forEachQueued(
        KeyLayout.DEAD_OBJECT,
        (died, objectId) -> {
          if (tryMark(objectId)) {
            found.accept(new Orphan(died, KeyLayout.objectPosition(objectId)));
          }
        });
    // The others have only old versions, such as a collection that lost its elements one by one.
    for (int i = marked.nextClearBit(0); i < objectIds.length; i = marked.nextClearBit(i + 1)) {
      byte[] position = KeyLayout.objectPosition(objectIds[i]);
      long first = firstReadable(keyspace, position);
      if (!past.keys(
              position, KeyLayout.after(position), first, keyspace.history().lastRevision(), 1)
          .isEmpty()) {
        found.accept(new Orphan(GarbageQueue.PURGED, position));
      }
    }
  }

  private boolean isUnmarked(long objectId) {
    int position = Arrays.binarySearch(objectIds, objectId);
    return position >= 0 && !marked.get(position);
  }

  private boolean tryMark(long objectId) {
    boolean isNew = isUnmarked(objectId);
    if (isNew) {
      marked.set(Arrays.binarySearch(objectIds, objectId));
    }
    return isNew;
  }

  /** The next rows of the same table that have a version since the horizon. */
  private List<byte[]> keysFrom(byte[] from, int max) {
    byte[] end = {(byte) (from[0] + 1)};
    return past.keys(from, end, past.horizon(), keyspace.history().lastRevision(), max);
  }

  @FunctionalInterface
  private interface ItemVisitor {
    void visit(long died, long id);
  }

  /** Visits the items that wait for the horizon. */
  private void forEachQueued(byte kind, ItemVisitor visitor) {
    try (Cursor items = scan(new byte[] {KeyLayout.DEAD})) {
      while (items.next()) {
        ByteBuffer item = items.key().slice();
        if (item.get(9) == kind && item.getLong(1) > past.horizon()) {
          visitor.visit(item.getLong(1), item.getLong(10));
        }
      }
    }
  }

  private Cursor scan(byte[] prefix) {
    return keyspace.reads().scan(prefix, KeyLayout.after(prefix));
  }

  /** The first revision at which the rows with a prefix can be read. */
  static long firstReadable(Keyspace keyspace, byte[] prefix) {
    Floor floor = keyspace.history().floor(prefix);
    return Math.max(keyspace.history().past().horizon(), floor == null ? 0 : floor.revision());
  }
}
