package heartwood.engine.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.keyspace.Databases;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.FreedKeys;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyScan;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.keyspace.name.Slots;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Names the keys that a {@link KeyDiff} must leave out, because one of its moments lacks their
 * history. Confined to the thread of its keyspaces, valid until the next write.
 *
 * <p>The old rows of these keys exist on some nodes only. So the result depends only on what all
 * nodes share: the list of changes, each key's oldest readable revision (its floor), the patterns
 * of keys without history, and the latest rows. Those include the rows of flushed keys. Of those
 * that the background sweep has freed, {@link FreedKeys} has a few names, and the patterns of the
 * rest.
 *
 * <p>A deleted key's name of over 400 bytes is truncated, and always listed. If a flush removed
 * keys without history, a page may list only a few of them, and their pattern for the rest.
 */
public final class MissingKeys {

  /** A scan ends its page after this many bytes of names and their raw keys. */
  private static final int MAX_SCAN_BYTES = 256 << 10;

  /**
   * A key without history.
   *
   * @param name only the first 400 bytes, if a longer key no longer exists
   * @param isWhole whether the name is complete
   * @param rest null for a single key. Otherwise the record stands for all flushed keys that match
   *     this pattern and whose names are gone
   */
  public record Key(byte[] name, boolean isWhole, FloorReason reason, @Nullable GlobPattern rest) {
    /**
     * Is appended to the pattern in the name of such a record, as in {@code page:* (more keys)}.
     */
    public static final String REST_SUFFIX = " (more keys)";

    public Key(byte[] name, boolean isWhole, FloorReason reason) {
      this(name, isWhole, reason, null);
    }

    private static Key ofRest(byte[] pattern, FloorReason reason) {
      byte[] name = (new String(pattern, ISO_8859_1) + REST_SUFFIX).getBytes(ISO_8859_1);
      return new Key(name, false, reason, new GlobPattern(pattern));
    }
  }

  /** Receives the keys, some more than once. Returning false ends the page as soon as possible. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * @param revision a revision that changed the key; 0 if a flush or swap did
     */
    boolean key(Key key, long revision);
  }

  private record Scanned(long position, Key key) {}

  private final Keyspace present;
  private final List<Keyspace> moments;
  private final Visitor visitor;
  private final List<Scanned> scanned = new ArrayList<>();

  MissingKeys(Keyspace present, Keyspace first, Keyspace second, Visitor visitor) {
    this.present = present;
    this.moments = List.of(first, second);
    this.visitor = visitor;
  }

  boolean mayExist() {
    return moments.get(0).history().guard() != null || moments.get(1).history().guard() != null;
  }

  /**
   * Visits the key with this metadata row, if it lacks history. Returns false if the page should
   * end.
   */
  boolean offer(byte[] rawKey, long revision) {
    Key key = mayExist() ? find(rawKey) : null;
    return key == null || visitor.key(key, revision);
  }

  /**
   * Looks for the keys that a flush or swap has changed, from a position of {@link KeyScan} on.
   * Returns the position at which the page must end, or Long.MAX_VALUE.
   */
  long scan(long position, long count) {
    int firstNamespace = KeyDiff.namespaceOf(moments.get(0));
    int secondNamespace = KeyDiff.namespaceOf(moments.get(1));
    long end = scan(firstNamespace, position, count);
    // A flush gives the database a new, empty namespace (the prefix of its rows), so the list of
    // changes has all keys of the second moment. After a swap, it does not.
    Databases before = moments.get(0).databases();
    boolean isSwapped =
        IntStream.range(0, before.count())
            .anyMatch(database -> before.counts(database).namespace == secondNamespace);
    return isSwapped ? Math.min(end, scan(secondNamespace, position, count)) : end;
  }

  private void addFreed(int namespace, long from) {
    FreedKeys freed =
        present.has(Feature.EARLY_FLUSH_SWEEPS)
            ? FreedKeys.read(present.history().latest(), namespace)
            : null;
    if (freed == null) {
      return;
    }
    freed.knownKeys().forEach(rawKey -> addFreed(rawKey, from, key -> key));
    for (FreedKeys.Rest rest : freed.rests()) {
      if (rest.hasMore()) {
        addFreed(rest.rawKey(), from, first -> Key.ofRest(rest.pattern(), first.reason()));
      }
    }
  }

  private void addFreed(byte[] rawKey, long from, UnaryOperator<Key> listedAs) {
    long position = KeyScan.cursorValue(ByteBuffer.wrap(rawKey));
    Key key = position < from ? null : find(rawKey);
    if (key != null) {
      scanned.add(new Scanned(position, listedAs.apply(key)));
    }
  }

  /**
   * Scans the rows of a namespace, and also its floors: a purge may have deleted a key's row, but
   * the floor still has its name.
   */
  private long scan(int namespace, long position, long count) {
    addFreed(namespace, position);
    byte[] from = KeyScan.rawPosition(namespace, position);
    byte[] to = KeyLayout.directoryPosition(namespace, Slots.COUNT, 0);
    return Math.min(
        scan(from, to, 0, count), scan(KeyLayout.floorKey(from), KeyLayout.floorKey(to), 1, count));
  }

  /**
   * @param head the number of bytes before the metadata key in each raw key
   */
  private long scan(byte[] from, byte[] to, int head, long count) {
    long last = -1;
    long bytes = 0;
    try (Cursor rows = present.history().latest().scan(from, to)) {
      for (long visited = 0; rows.next(); visited++) {
        ByteBuffer rawKey = rows.key().slice().position(head);
        long position = KeyScan.cursorValue(rawKey);
        if (position != last && (visited >= count || bytes >= MAX_SCAN_BYTES)) {
          return position;
        }
        last = position;
        bytes += rawKey.remaining();
        Key key = find(KeyLayout.bytes(rawKey));
        if (key != null) {
          scanned.add(new Scanned(position, key));
          bytes += key.name.length;
        }
      }
    }
    return Long.MAX_VALUE;
  }

  /** Visits what {@link #scan} has found before the position at which the page has ended. */
  void visitScanned(long end) {
    for (Scanned each : scanned) {
      if (each.position < end) {
        visitor.key(each.key, 0);
      }
    }
  }

  private @Nullable Key find(byte[] rawKey) {
    byte[] name = nameOf(rawKey);
    for (Keyspace moment : moments) {
      MomentGuard guard = moment.history().guard();
      FloorReason reason =
          guard == null ? null : guard.reasonToHide(moment.reads(), in(moment, rawKey), name);
      if (reason != null) {
        return new Key(name != null ? name : KeyLayout.keyPrefix(rawKey), name != null, reason);
      }
    }
    return null;
  }

  /**
   * The key's name. A long name is stored only in the key's row, so this is null unless every node
   * has that row.
   */
  private byte @Nullable [] nameOf(byte[] rawKey) {
    if (!KeyLayout.isHashed(rawKey.length, KeyLayout.DIRECTORY_HEAD)) {
      return KeyLayout.tail(ByteBuffer.wrap(rawKey), KeyLayout.DIRECTORY_HEAD);
    }
    for (Keyspace moment : moments) {
      byte[] own = in(moment, rawKey);
      Row latest = present.history().latest().get(own);
      Row row = latest != null ? latest : moment.reads().get(own);
      MomentGuard guard = latest != null ? null : moment.history().guard();
      if (row != null && (guard == null || !guard.hides(ByteBuffer.wrap(own), row.value()))) {
        return MetadataRow.keyOf(ByteBuffer.wrap(own), row.value());
      }
    }
    return null;
  }

  private static byte[] in(Keyspace moment, byte[] rawKey) {
    return KeyLayout.metadataKeyIn(KeyDiff.namespaceOf(moment), rawKey);
  }
}
