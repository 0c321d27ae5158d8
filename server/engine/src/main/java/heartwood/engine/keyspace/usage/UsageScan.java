package heartwood.engine.keyspace.usage;

import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.RowSize;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Measures the rows and old versions of the selected database's keys. It reads them all, because a
 * sample misses the few keys that are huge or change all the time. A page may end inside a key.
 * Confined to the thread of its keyspace, for one page.
 *
 * <pre>
 *   a cursor   keyPosition 15 │ keyRevision 8 │ newerObject 8 │ rowRevision 8 │ rowPosition …
 * </pre>
 */
public final class UsageScan {
  public static final int MIN_CURSOR_BYTES = KeyLayout.DIRECTORY_HEAD + 3 * Long.BYTES;

  private static final int BYTES_A_ROW = 1024;
  private static final long NEWEST = Long.MAX_VALUE;
  private static final byte[] NONE = {};

  /** What a page has found of a key, or of all keys with a prefix. */
  public static final class Usage {
    /** Which keys a group stands for. */
    public enum Kind {
      /** Keys that begin with its name. */
      PREFIX(0),
      /** The one key with exactly its name. */
      KEY(1),
      /** Keys that are named by a UUID. The group's own name is empty. */
      UUIDS(2);

      /** The number in the reply of TIMELINE USAGE. */
      public final int code;

      Kind(int code) {
        this.code = code;
      }
    }

    public byte[] name;
    public long keyCount;
    public long bytes;
    public long deletedCount;
    public long historyBytes;

    public Kind kind = Kind.PREFIX;

    public Usage(byte[] name) {
      this.name = name;
    }

    public void add(Usage other) {
      keyCount += other.keyCount;
      bytes += other.bytes;
      deletedCount += other.deletedCount;
      historyBytes += other.historyBytes;
    }

    public long allKeys() {
      return keyCount + deletedCount;
    }

    public long allBytes() {
      return bytes + historyBytes;
    }
  }

  private final Keyspace keyspace;
  private final Past past;
  private final Predicate<byte[]> isWanted;
  private final Consumer<Usage> found;
  private long rowsLeft;

  // The next key, and the next row of its object. Their versions up to the revisions are left.
  private byte[] keyPosition = new byte[KeyLayout.DIRECTORY_HEAD];
  private long keyRevision = NEWEST;
  private byte[] rowPosition = NONE;
  private long rowRevision = NEWEST;

  /** The object of the key's version that was measured last. */
  private long newerObject = KeyEntry.NO_OBJECT;

  public UsageScan(Keyspace keyspace, Predicate<byte[]> isWanted, Consumer<Usage> found) {
    this.keyspace = keyspace;
    this.past = keyspace.history().past();
    this.isWanted = isWanted;
    this.found = found;
  }

  /** Reads about so many versions, and returns the next cursor. A cursor is empty at both ends. */
  public byte[] page(byte[] cursor, long rows) {
    rowsLeft = rows;
    if (cursor.length > 0) {
      ByteBuffer fields = ByteBuffer.wrap(cursor).get(keyPosition);
      keyRevision = fields.getLong();
      newerObject = fields.getLong();
      rowRevision = fields.getLong();
      rowPosition = KeyLayout.bytes(fields);
    }
    List<Namespaces.Span> spans =
        Namespaces.spans(
            past,
            keyspace.databases().selected(),
            past.horizon(),
            keyspace.history().lastRevision());
    int current = spans.get(0).namespace();
    // After SWAPDB, a namespace (a prefix of rows) counts for the database that had it last.
    int[] namespaces =
        spans.stream()
            .filter(
                span ->
                    span.namespace() == current
                        || isQueued(span.last() + 1, KeyLayout.DEAD_NAMESPACE, span.namespace()))
            .mapToInt(Namespaces.Span::namespace)
            .distinct()
            .sorted()
            .toArray();
    for (int namespace : namespaces) {
      byte[] prefix = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
      if (!forEachRow(prefix, keyPosition, walk -> measureKey(walk, namespace == current))) {
        return ByteBuffer.allocate(MIN_CURSOR_BYTES + rowPosition.length)
            .put(keyPosition)
            .putLong(keyRevision)
            .putLong(newerObject)
            .putLong(rowRevision)
            .put(rowPosition)
            .array();
      }
    }
    return NONE;
  }

  /** Like the methods below, it returns false if the page has ended first. */
  private boolean forEachRow(byte[] prefix, byte[] position, Predicate<VersionedRows> visitor) {
    byte[] from = Arrays.compareUnsigned(position, prefix) > 0 ? position : prefix;
    byte[] end = KeyLayout.after(prefix);
    if (Arrays.compareUnsigned(from, end) < 0) {
      try (VersionedRows walk = new VersionedRows(keyspace, from, end)) {
        while (walk.next()) {
          if (!visitor.test(walk)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private boolean measureKey(VersionedRows walk, boolean isInDatabase) {
    byte[] rawKey = walk.key();
    if (!startsWith(rawKey, keyPosition)) {
      keyPosition = Arrays.copyOf(rawKey, KeyLayout.DIRECTORY_HEAD);
      keyRevision = NEWEST;
      newerObject = KeyEntry.NO_OBJECT;
      rowPosition = NONE;
    }
    if (rowsLeft <= 0) {
      return false;
    }
    try (Past.Versions versions =
        walk.versions(() -> OrphanSearch.firstReadable(keyspace, rawKey), keyRevision)) {
      byte[] name =
          versions.next() ? MetadataRow.keyOf(ByteBuffer.wrap(rawKey), versions.value()) : null;
      if (name == null || !isWanted.test(name)) {
        rowsLeft--;
        return true;
      }
      Usage usage = new Usage(name);
      boolean isComplete;
      do {
        isComplete = rowsLeft > 0 && measureVersion(rawKey, versions, isInDatabase, usage);
      } while (isComplete && versions.next());
      found.accept(usage);
      return isComplete;
    }
  }

  private boolean measureVersion(
      byte[] rawKey, Past.Versions version, boolean isInDatabase, Usage usage) {
    boolean isCurrent = isInDatabase && version.died() == Past.Versions.ALIVE;
    ByteBuffer row = version.value();
    long object = MetadataRow.isPacked(row) ? KeyEntry.NO_OBJECT : MetadataRow.objectIdOf(row);
    long expiryBytes = GarbageSize.expiryBytes(rawKey.length, row);
    if (object != KeyEntry.NO_OBJECT
        && object != newerObject
        && isLastOwner(version.died(), object)
        && !measureObject(KeyLayout.objectPosition(object), isCurrent, usage)) {
      return false;
    }
    add(rawKey, version, isCurrent, usage);
    if (isCurrent) {
      usage.keyCount++;
      usage.bytes += expiryBytes;
    } else if (keyRevision == NEWEST) {
      usage.deletedCount++;
    }
    keyRevision = version.born() - 1;
    newerObject = object;
    return true;
  }

  /** An object that was renamed counts for its last name. One that was emptied is not queued. */
  private boolean isLastOwner(long died, long object) {
    if (died == Past.Versions.ALIVE || isQueued(died, KeyLayout.DEAD_OBJECT, object)) {
      return true;
    }
    byte[] prefix = KeyLayout.objectPosition(object);
    try (Cursor rows = keyspace.reads().scan(prefix, KeyLayout.after(prefix))) {
      return !rows.next();
    }
  }

  private boolean measureObject(byte[] prefix, boolean isCurrent, Usage usage) {
    if (!startsWith(rowPosition, prefix)) {
      rowPosition = prefix;
      rowRevision = NEWEST;
    }
    long first = OrphanSearch.firstReadable(keyspace, prefix);
    return forEachRow(prefix, rowPosition, walk -> measureRow(walk, first, isCurrent, usage));
  }

  private boolean measureRow(VersionedRows walk, long first, boolean isCurrent, Usage usage) {
    byte[] rawKey = walk.key();
    if (!startsWith(rawKey, rowPosition)) {
      // Only as much as sets it apart from the row before, so that a cursor shows no member.
      rowPosition = Arrays.copyOf(rawKey, Arrays.mismatch(rawKey, rowPosition) + 1);
      rowRevision = NEWEST;
    }
    long before = rowsLeft;
    if (before <= 0) {
      return false;
    }
    try (Past.Versions versions = walk.versions(() -> first, rowRevision)) {
      while (versions.next()) {
        if (rowsLeft <= 0) {
          return false;
        }
        add(rawKey, versions, isCurrent, usage);
        rowRevision = versions.born() - 1;
      }
    }
    rowsLeft = Math.min(rowsLeft, before - 1); // A purged row has no version, but takes time.
    rowPosition = rawKey;
    return true;
  }

  private void add(byte[] rawKey, Past.Versions version, boolean isKeyCurrent, Usage usage) {
    boolean isRow = version.died() == Past.Versions.ALIVE;
    long bytes =
        isRow
            ? RowSize.storedBytes(rawKey.length, version.value().remaining())
            : version.storedBytes();
    if (isRow && isKeyCurrent) {
      usage.bytes += bytes;
    } else {
      usage.historyBytes += bytes;
    }
    rowsLeft -= 1 + bytes / BYTES_A_ROW;
  }

  private boolean isQueued(long died, byte kind, long id) {
    return keyspace.reads().get(KeyLayout.deadKey(died, kind, id)) != null;
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return Arrays.equals(bytes, 0, Math.min(bytes.length, prefix.length), prefix, 0, prefix.length);
  }
}
