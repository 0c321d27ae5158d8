package heartwood.storage.history;

import heartwood.storage.StorageException;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Maps the stamps of entries to the last revision of each, and back, with the number of bytes
 * written up to then. The stamps are in segments of a page; a second table finds the segment for a
 * time.
 *
 * <pre>
 *   table stamps   revision 8             → a segment that begins with a stamp of this revision
 *     for each stamp, the differences to the one before; the first follows (0, this revision, 0)
 *       stamp(varint) revision(varint) written bytes(varint)
 *   table times    stamp 8 │ revision 8   → (empty)     the first stamp of that segment
 * </pre>
 *
 * <p>Revisions, stamps and written bytes all increase. A stamp may appear twice only where two
 * checkpoints meet: then the first checkpoint did not include all entries with that stamp, and the
 * later one counts. The earlier one stays, so that a written segment never changes.
 *
 * <p>Thread-safe; its appenders belong to one thread each.
 */
public final class StampList {
  private static final int MAX_STAMP_BYTES = 3 * Varint.MAX_BYTES;

  private final Segments stamps;
  private final Segments times;

  public StampList(Tables tables) {
    this.stamps = new Segments(tables.open("stamps"), 0);
    this.times = new Segments(tables.open("times"), 8);
  }

  /** A stamp, the last revision that has it, and the bytes written up to there. */
  public record Stamp(long stampMillis, long revision, long writtenBytes) {}

  /** Adds stamps after the existing ones, in one or more transactions. */
  public Appender appender() {
    return new Appender();
  }

  /** Adds stamps in ascending order. The first one may equal the last of the list. */
  public final class Appender {
    private final byte[] bytes = new byte[Block.TARGET_BYTES];
    private int length;
    private Stamp first = new Stamp(0, 0, 0);
    private Stamp last = first;

    private Appender() {}

    /** Adds a stamp. It may stay in memory until the transaction of a later stamp writes it. */
    public void add(TablesWriter writer, Stamp stamp) {
      if (length + MAX_STAMP_BYTES > bytes.length) {
        flush(writer);
      }
      if (length == 0) {
        first = stamp;
        last = new Stamp(0, stamp.revision(), 0);
      }
      length = Varint.put(bytes, length, stamp.stampMillis() - last.stampMillis());
      length = Varint.put(bytes, length, stamp.revision() - last.revision());
      length = Varint.put(bytes, length, stamp.writtenBytes() - last.writtenBytes());
      last = stamp;
    }

    private void flush(TablesWriter writer) {
      if (length > 0) {
        writer.append(
            stamps.table(), revisionKey(first.revision()), ByteBuffer.wrap(bytes, 0, length));
        writer.append(
            times.table(), timeKey(first.stampMillis(), first.revision()), ByteBuffer.allocate(0));
        length = 0;
      }
    }

    /** Writes the stamps that are still in memory. */
    public void end(TablesWriter writer) {
      flush(writer);
    }
  }

  private static ByteBuffer revisionKey(long revision) {
    return ByteBuffer.allocate(8).putLong(revision).flip();
  }

  private static ByteBuffer timeKey(long stampMillis, long revision) {
    return ByteBuffer.allocate(16).putLong(stampMillis).putLong(revision).flip();
  }

  /**
   * The last stamp that is not later than a time; null if all are later.
   *
   * @param last the last revision to consider, at which a checkpoint ended. Later ones may belong
   *     to an unfinished checkpoint
   */
  public @Nullable Stamp atOrBefore(TablesView view, long stampMillis, long last) {
    try (TableCursor found = view.cursor(times.table());
        Walk walk = new Walk(view, last)) {
      boolean isFound =
          stampMillis == Long.MAX_VALUE
              ? found.last()
              : found.seekBefore(timeKey(stampMillis + 1, 0));
      while (isFound && times.firstRevision(found) > last) {
        isFound = found.previous();
      }
      return isFound && walk.seek(times.firstRevision(found))
          ? walk.lastAtOrBefore(stampMillis)
          : null;
    }
  }

  /**
   * The first stamp whose last revision is at or after a revision; null if there is none.
   *
   * @param last the last revision to consider, as in {@link #atOrBefore}
   */
  public @Nullable Stamp ofRevision(TablesView view, long revision, long last) {
    return firstWritten(view, revision, 0, last);
  }

  /**
   * The first stamp whose last revision is at or after a revision, and at which at least this many
   * bytes had been written; null if there is none.
   *
   * @param last the last revision to consider, as in {@link #atOrBefore}
   */
  public @Nullable Stamp firstWritten(
      TablesView view, long revision, long writtenBytes, long last) {
    try (Walk walk = new Walk(view, last)) {
      if (!walk.seek(revision)) {
        return null;
      }
      while (walk.next()) {
        if (walk.revision >= revision && walk.writtenBytes >= writtenBytes) {
          return walk.lastOfItsStamp();
        }
      }
      return null;
    }
  }

  /**
   * Deletes the oldest segments whose stamps can no longer be read, up to a limit. Returns how many
   * it deleted.
   */
  public int forget(TablesWriter writer, long horizon, int segmentLimit) {
    times.forget(writer, horizon, segmentLimit);
    return stamps.forget(writer, horizon, segmentLimit);
  }

  /** The size of the list in the tables; 0 if they do not report sizes. */
  public long byteCount(TablesView view) {
    return view.byteCount(stamps.table()).orElse(0) + view.byteCount(times.table()).orElse(0);
  }

  /** Whether there are stamps after a revision at which a checkpoint ended. */
  public boolean reachesBeyond(TablesView view, long revision) {
    return stamps.reachBeyond(view, revision);
  }

  /** Deletes the stamps after a revision at which a checkpoint ended. */
  public void truncate(TablesWriter writer, long revision) {
    stamps.truncate(writer, revision);
    times.truncate(writer, revision);
  }

  /** Iterates over stamps. */
  private final class Walk implements AutoCloseable {
    private final TableCursor cursor;
    private final long last;
    private byte[] segment = new byte[0];
    private int position;
    private long stampMillis;
    private long revision;
    private long writtenBytes;

    Walk(TablesView view, long last) {
      this.last = last;
      this.cursor = view.cursor(stamps.table());
    }

    /**
     * Moves to the start of the segment that covers a revision, or of the first one; false if there
     * is none.
     */
    boolean seek(long wanted) {
      return enter(cursor.seekBefore(revisionKey(wanted + 1)) || cursor.first());
    }

    private boolean enter(boolean isOnRow) {
      if (!isOnRow || stamps.firstRevision(cursor) > last) {
        return false;
      }
      ByteBuffer value = cursor.value();
      segment = new byte[value.remaining()];
      value.get(segment);
      position = 0;
      stampMillis = 0;
      revision = stamps.firstRevision(cursor);
      writtenBytes = 0;
      return true;
    }

    boolean next() {
      if (position == segment.length && !enter(cursor.next())) {
        return false;
      }
      stampMillis += varint();
      revision += varint();
      writtenBytes += varint();
      return true;
    }

    private long varint() {
      if (position < segment.length && segment[position] >= 0) {
        return segment[position++]; // A fast path for one byte, because a search passes thousands.
      }
      int end = Varint.end(segment, position, segment.length);
      if (end < 0) {
        throw new StorageException.Corrupt("segment of stamps: damaged at byte " + position);
      }
      long value = Varint.get(segment, position);
      position = end;
      return value;
    }

    /**
     * Moves on to the last stamp that is not later than a time. Returns null if the next one is
     * later.
     */
    @Nullable Stamp lastAtOrBefore(long time) {
      Stamp found = null;
      while (next() && stampMillis <= time) {
        found = stamp();
      }
      return found;
    }

    /** The last entry of the present stamp, which the next segment may repeat. */
    Stamp lastOfItsStamp() {
      Stamp found = stamp();
      while (position == segment.length && next() && stampMillis == found.stampMillis()) {
        found = stamp();
      }
      return found;
    }

    private Stamp stamp() {
      return new Stamp(stampMillis, revision, writtenBytes);
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
