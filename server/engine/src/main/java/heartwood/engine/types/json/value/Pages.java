package heartwood.engine.types.json.value;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The element rows of one document. It keeps what it has read, and holds changes back until {@link
 * #save}. A page's array is never changed. Confined to the thread of its keyspace, valid within one
 * command.
 *
 * <pre>
 *   03 │ object id 8 │ 01 │ page 8   →   see {@link PageTree} and {@link NameIndex}
 * </pre>
 */
final class Pages {
  /** The low bits of a page's number count allocations. A {@link NameIndex} uses the others. */
  static final int COUNT_BITS = 43;

  private static final byte KIND = 1;
  private static final byte[] DELETED = {};

  /** What a page costs in memory besides its bytes. */
  private static final int PAGE_BYTES = 128;

  private static final int READ_STEPS = 600;

  final JsonMeter meter;

  private final Keyspace keyspace;
  private final long objectId;
  private final Map<Long, byte[]> known = new HashMap<>();
  private final Set<Long> changed = new TreeSet<>();
  private final Set<Long> edited = new HashSet<>();

  /** The pages up to this count were allocated by earlier commands. */
  private long storedCount;

  private long count;
  private long bytes;
  private long readBytes;

  /**
   * @param count how many pages were ever allocated
   * @param bytes of all pages that exist
   */
  Pages(Keyspace keyspace, JsonMeter meter, long objectId, long count, long bytes) {
    this.keyspace = keyspace;
    this.meter = meter;
    this.objectId = objectId;
    this.storedCount = count;
    this.count = count;
    this.bytes = bytes;
  }

  long count() {
    return count;
  }

  long bytes() {
    return bytes;
  }

  long readBytes() {
    return readBytes;
  }

  /** A hash that clients cannot predict. */
  int hash(byte[] name) {
    meter.steps(30 + name.length);
    return (int) keyspace.layout().hash(name);
  }

  byte[] get(long page) {
    byte[] content = known.get(page);
    if (content == null) {
      meter.steps(READ_STEPS);
      Row row = keyspace.reads().get(KeyLayout.numberedKey(objectId, KIND, page));
      if (row == null) {
        throw new IllegalStateException("a document lacks its page " + page);
      }
      meter.collect(PAGE_BYTES + row.value().remaining());
      content = KeyLayout.bytes(row.value());
      known.put(page, content);
      readBytes += content.length;
    }
    return content;
  }

  /** Stores a new page, and returns its number. */
  long add(byte[] content) {
    create(++count, content);
    return count;
  }

  /** Stores a page that does not exist. */
  void create(long page, byte[] content) {
    meter.collect(PAGE_BYTES);
    known.put(page, DELETED);
    set(page, content);
  }

  void set(long page, byte[] content) {
    byte[] old = get(page);
    if (!Arrays.equals(old, content)) {
      meter.collect(content.length - old.length);
      bytes += content.length - old.length;
      known.put(page, content);
      changed.add(page);
    }
  }

  void delete(long page) {
    set(page, DELETED);
  }

  /** Notes that an edit is in a page or below it, for {@link LastEdit}. */
  void markEdited(long page) {
    if (page <= storedCount) {
      edited.add(page);
    }
  }

  Set<Long> edited() {
    return edited;
  }

  /**
   * Prepares to save a new document under the object of an old one. Pages that stay the same no
   * longer count as changed.
   *
   * @return false, without any effect, if the old document has a page that the new one lacks
   */
  boolean tryToTakeRowsOf(KeyEntry entry) {
    List<Long> same = new ArrayList<>();
    byte[] first = KeyLayout.elementPosition(entry.objectId(), KIND);
    try (Cursor rows = keyspace.reads().scan(first, KeyLayout.after(first))) {
      while (rows.next()) {
        long page = rows.key().getLong(rows.key().position() + KeyLayout.ELEMENT_HEAD);
        byte[] content = known.getOrDefault(page, DELETED);
        if (content.length == 0) {
          return false;
        } else if (rows.value().equals(ByteBuffer.wrap(content))) {
          same.add(page);
        }
      }
    }
    same.forEach(changed::remove);
    return true;
  }

  /** Writes the changed pages under the object of a key. */
  void save(KeyEntry entry) {
    for (long page : changed) {
      byte[] content = get(page);
      byte[] rawKey = KeyLayout.numberedKey(entry.objectId(), KIND, page);
      meter.collect(-content.length); // The transaction counts it from now on.
      if (content.length > 0) {
        keyspace.writer().putElement(entry, rawKey, content);
      } else if (page % (1L << COUNT_BITS) <= storedCount) {
        keyspace.writer().deleteElement(entry, rawKey);
      }
    }
    changed.clear();
    storedCount = count;
  }
}
