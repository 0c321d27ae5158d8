package heartwood.storage.history;

import heartwood.storage.Past;
import heartwood.storage.Sender;
import heartwood.storage.StorageException;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Records which listed rows each revision wrote, in the table {@code changes}. A segment fills a
 * page.
 *
 * <pre>
 *   revision 8 │ part 4   → a segment that begins with a change of this revision. The part is
 *                           the number of the revision's changes in earlier segments
 *   for each change:
 *     step(varint)        its revision minus that of the change before. For the first change, it
 *                         is 1 if the segment has senders, and otherwise 0
 *     sender              only in a segment with senders, and if the step is not 0: see
 *                         {@link SegmentSenders}
 *     operation(varint)
 *     shared(varint)      bits 0 to 8: how many bytes of the key are the same as in the change before
 *                         higher bits: the author plus one, or 0 if it is that of the change before
 *     rest(varint)        how many other bytes of the key follow
 *     key                 ...
 * </pre>
 *
 * <p>A segment begins without an author. So an author costs at most three bytes, and nothing while
 * it stays the same. State formats before 7 have no authors. From format 7 on, a key may be in the
 * form that {@code RowKinds.shorten} gives it. Formats before 14 have no segments with senders.
 *
 * <p>Thread-safe; its appenders and readers belong to one thread each.
 */
public final class ChangeList {
  private static final int MAX_HEADER_BYTES = 10 + 5 + 5 + 5;

  /** Enough for the length of any key. */
  private static final int SHARED_BITS = 9;

  /** The first byte of a segment that has senders. */
  private static final int WITH_SENDERS = 1;

  private final Segments segments;

  public ChangeList(Tables tables) {
    this.segments = new Segments(tables.open("changes"), 0);
  }

  private static ByteBuffer segmentKey(long revision, int part) {
    return ByteBuffer.allocate(12).putLong(revision).putInt(part).flip();
  }

  /** Adds changes after the existing ones, in one or more transactions. */
  public Appender appender() {
    return new Appender();
  }

  /**
   * Deletes the oldest segments whose changes can no longer be read, up to a limit. Returns how
   * many it deleted.
   */
  public int forget(TablesWriter writer, long horizon, int segmentLimit) {
    return segments.forget(writer, horizon, segmentLimit);
  }

  /** The size of the list in the tables; 0 if they do not report sizes. */
  public long byteCount(TablesView view) {
    return view.byteCount(segments.table()).orElse(0);
  }

  /** Whether there are changes after a revision at which a checkpoint ended. */
  public boolean reachesBeyond(TablesView view, long revision) {
    return segments.reachBeyond(view, revision);
  }

  /** Deletes the changes after a revision at which a checkpoint ended. */
  public void truncate(TablesWriter writer, long revision) {
    segments.truncate(writer, revision);
  }

  /** Adds changes. They must be ordered by revision, and are read in the same order. */
  public final class Appender {
    private final byte[] bytes = new byte[2 * Block.TARGET_BYTES];
    private int length;
    private long firstRevision;
    private int firstPart;
    private long lastRevision = -1;
    private int lastPart;
    private int lastAuthor;
    private final SegmentSenders.Encoder senders = new SegmentSenders.Encoder();

    /** Whether segments have senders. They do from the first known sender on. */
    private boolean hasSenders;

    private byte[] lastKey = new byte[0];

    private Appender() {}

    /**
     * Adds a change. It may stay in memory until the transaction of a later change writes it. The
     * caller must not change the key afterwards. All changes of a revision have the same sender.
     */
    public void add(
        TablesWriter writer, long revision, int operation, int author, Sender sender, byte[] key) {
      int keyLength = key.length;
      int maxBytes = MAX_HEADER_BYTES + (hasSenders ? SegmentSenders.MAX_BYTES : 0) + keyLength;
      if (length + maxBytes > Block.TARGET_BYTES || (sender.isKnown() && !hasSenders)) {
        flush(writer);
        hasSenders |= sender.isKnown();
      }
      int part = revision == lastRevision ? lastPart + 1 : 0;
      int shared = 0;
      long step;
      if (length == 0) {
        firstRevision = revision;
        firstPart = part;
        lastAuthor = Past.NO_AUTHOR;
        senders.beginSegment();
        step = hasSenders ? WITH_SENDERS : 0;
      } else {
        int mismatch = Arrays.mismatch(lastKey, key);
        shared = mismatch < 0 ? keyLength : mismatch;
        step = revision - lastRevision;
      }
      length = Varint.put(bytes, length, step);
      if (hasSenders && step != 0) {
        length = senders.put(bytes, length, sender);
      }
      length = Varint.put(bytes, length, operation);
      int newAuthor = author == lastAuthor ? 0 : author + 1;
      length = Varint.put(bytes, length, newAuthor << SHARED_BITS | shared);
      length = Varint.put(bytes, length, keyLength - shared);
      System.arraycopy(key, shared, bytes, length, keyLength - shared);
      length += keyLength - shared;
      lastKey = key;
      lastRevision = revision;
      lastPart = part;
      lastAuthor = author;
    }

    private void flush(TablesWriter writer) {
      if (length > 0) {
        writer.append(
            segments.table(),
            segmentKey(firstRevision, firstPart),
            ByteBuffer.wrap(bytes, 0, length));
        length = 0;
      }
    }

    /** Writes what is left. */
    public void end(TablesWriter writer) {
      flush(writer);
    }
  }

  /**
   * Reads the changes of the revisions {@code after < r <= last} that a transaction sees.
   *
   * @param last a revision at which a checkpoint ended. Later changes may belong to an unfinished
   *     one
   */
  public Reader reader(TablesView view, long after, long last) {
    return new Reader(view.cursor(segments.table()), after, last);
  }

  /** Iterates over changes. A new reader starts before the first one. */
  public static final class Reader implements AutoCloseable {
    private final TableCursor cursor;
    private final long after;
    private final long last;
    private boolean isStarted;
    private byte[] segment = new byte[0];
    private int position;
    private long revision;
    private int operation;
    private int author;

    /** Null while the segment has no senders. */
    private SegmentSenders.@Nullable Decoder senders;

    private byte[] key = new byte[64];
    private int keyLength;

    private Reader(TableCursor cursor, long after, long last) {
      this.cursor = cursor;
      this.after = after;
      this.last = last;
    }

    /**
     * Skips whole segments of the first revision, with at most this many changes. Returns how many
     * changes they have. Only allowed before the first move.
     */
    public long skip(long count) {
      int part = (int) Math.min(count, Integer.MAX_VALUE - 1);
      if (part == 0 || !cursor.seekBefore(segmentKey(after + 1, part + 1))) {
        return 0;
      }
      isStarted = enter(true);
      return revision == after + 1 ? cursor.key().getInt(cursor.key().position() + Long.BYTES) : 0;
    }

    /** Must not be called again after it has returned false. */
    public boolean next() {
      if (!isStarted) {
        isStarted = true;
        // Find the last segment that may contain the revision: it begins with this revision or an
        // earlier one.
        if (!enter(cursor.seekBefore(segmentKey(after + 1, 1)) || cursor.first())) {
          return false;
        }
      }
      do {
        if (position == segment.length && !enter(cursor.next())) {
          return false;
        }
        read();
      } while (revision <= after);
      return revision <= last;
    }

    private boolean enter(boolean isOnRow) {
      if (!isOnRow) {
        return false;
      }
      ByteBuffer value = cursor.value();
      segment = new byte[value.remaining()];
      value.get(segment);
      position = 0;
      keyLength = 0;
      author = Past.NO_AUTHOR;
      revision = cursor.key().getLong(cursor.key().position());
      if (segment.length > 0 && segment[0] == WITH_SENDERS) {
        senders = senders == null ? new SegmentSenders.Decoder() : senders;
        senders.beginSegment(segment);
      } else {
        senders = null;
      }
      return true;
    }

    private void read() {
      boolean isFirst = position == 0;
      long step = varint();
      revision += isFirst ? 0 : step;
      if (senders != null && step != 0) {
        position = senders.read(position);
      }
      operation = (int) varint();
      int both = (int) varint();
      int shared = both & ((1 << SHARED_BITS) - 1);
      int newAuthor = both >>> SHARED_BITS;
      author = newAuthor == 0 ? author : newAuthor - 1;
      int rest = (int) varint();
      if (shared > keyLength || rest < 0 || rest > segment.length - position) {
        throw damaged();
      }
      if (key.length < shared + rest) {
        key = Arrays.copyOf(key, shared + rest);
      }
      System.arraycopy(segment, position, key, shared, rest);
      keyLength = shared + rest;
      position += rest;
    }

    private long varint() {
      if (position < segment.length && segment[position] >= 0) {
        return segment[position++]; // A fast path for one byte, because a search passes thousands.
      }
      int end = Varint.end(segment, position, segment.length);
      if (end < 0) {
        throw damaged();
      }
      long value = Varint.get(segment, position);
      position = end;
      return value;
    }

    private StorageException damaged() {
      return new StorageException.Corrupt("segment of changes: damaged at byte " + position);
    }

    public long revision() {
      return revision;
    }

    public int operation() {
      return operation;
    }

    public int author() {
      return author;
    }

    public Sender sender() {
      return senders == null ? Sender.UNKNOWN : senders.sender();
    }

    /** Valid until the next move. */
    public ByteBuffer key() {
      return ByteBuffer.wrap(key, 0, keyLength).asReadOnlyBuffer();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
