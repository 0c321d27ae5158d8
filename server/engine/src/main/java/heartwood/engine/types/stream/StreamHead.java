package heartwood.engine.types.stream;

import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a stream's metadata row: what is known about the stream as a whole. Confined to
 * the thread of its keyspace.
 *
 * <p>Every entry has a place, which is a number. Entries belong to the same block if their places
 * divided by {@link #blockSize} are equal. Redis stores a stream in such blocks, and {@code MAXLEN
 * ~} removes only whole ones. As in Redis, the entry after a block that has lost all its entries
 * begins a new one.
 *
 * <pre>
 *   1         format 1 (high four bits) │ flags (low four bits): 1 has idempotent ids, 2 a block size,
 *             4 unlinked rows, 8 recorded gaps
 *   varint    the last id: ms    │ varint   sequence
 *   varint    the highest id that XDEL has deleted, the same way; 0-0 if there is none
 *   varint    the id of the first entry, the same way; 0-0 if there is none
 *   varint    entries added
 *   varint    the place of the next entry
 *   varint    entries in the last block
 *   varint    the place of the first entry
 *   varint    entries in the first block, plus one; 0: not counted yet
 *   varint    the next number for the rows of a consumer group
 *   varint    with the flag: the block size, if it is not the default
 *   varint    with the flag: the last unlinked id, as above
 *   varints   with the flag: see {@link StreamGaps}
 *   varints   with the flag: see {@link IdempotentIds}
 * </pre>
 */
final class StreamHead {
  /**
   * The places {@code from <= place < to}.
   *
   * @param before how many entries precede them
   * @param count how many entries they have
   */
  record Section(long from, long to, long before, long count) {
    boolean isDense() {
      return to - from == count;
    }
  }

  static final long NOT_COUNTED = -1;

  /** A trim of more than this many blocks is large, even if they are small. */
  static final int MANY_BLOCKS = 10;

  private static final byte FORMAT = 1 << 4;
  private static final byte HAS_IDEMPOTENT_IDS = 1;
  private static final byte HAS_BLOCK_SIZE = 2;
  private static final byte HAS_UNLINKED_ROWS = 4;
  private static final byte HAS_GAPS = 8;
  private static final int MAX_BYTES = 1 + 15 * Varint.MAX_BYTES;

  StreamId last = StreamId.ZERO;
  StreamId highestDeleted = StreamId.ZERO;

  /** The id of the first entry; 0-0 exactly if the stream is empty. */
  private StreamId first = StreamId.ZERO;

  long entriesAdded;
  private long nextPlace;
  private long lastBlockCount;
  private long firstPlace;
  private long firstBlockCount;
  private long nextNumber = 1;

  /** See {@link SharedLimit#STREAM_BLOCK_SIZE}. It may change only while the stream is empty. */
  int blockSize = (int) SharedLimit.STREAM_BLOCK_SIZE.defaultValue();

  /**
   * Whether unlinked rows may still be stored for this stream, which {@link LinkedRows} must hide.
   */
  boolean hasUnlinkedRows;

  /** The entries up to this id were unlinked; or 0-0. Invariant: not above {@link #last}. */
  StreamId lastUnlinked = StreamId.ZERO;

  /** The recorded gaps. Null if the stream has no gaps or is short, and below cluster version 7. */
  private @Nullable StreamGaps gaps;

  /** Null until the stream's first XADD IDMP or XCFGSET. */
  IdempotentIds.@Nullable Summary idempotentIds;

  static StreamHead decode(ByteBuffer payload) {
    byte format = payload.get();
    if ((format & ~(HAS_IDEMPOTENT_IDS | HAS_BLOCK_SIZE | HAS_UNLINKED_ROWS | HAS_GAPS))
        != FORMAT) {
      throw new IllegalStateException("format of a stream: " + (format >> 4 & 0xf));
    }
    StreamHead head = new StreamHead();
    head.last = getId(payload);
    head.highestDeleted = getId(payload);
    head.first = getId(payload);
    head.entriesAdded = Varint.get(payload);
    head.nextPlace = Varint.get(payload);
    head.lastBlockCount = Varint.get(payload);
    head.firstPlace = Varint.get(payload);
    head.firstBlockCount = Varint.get(payload) - 1;
    head.nextNumber = Varint.get(payload);
    if ((format & HAS_BLOCK_SIZE) != 0) {
      head.blockSize = (int) Varint.get(payload);
    }
    head.hasUnlinkedRows = (format & HAS_UNLINKED_ROWS) != 0;
    if (head.hasUnlinkedRows) {
      head.lastUnlinked = getId(payload);
    }
    if ((format & HAS_GAPS) != 0) {
      head.gaps = StreamGaps.decode(payload);
    }
    if ((format & HAS_IDEMPOTENT_IDS) != 0) {
      head.idempotentIds = IdempotentIds.Summary.decode(payload);
    }
    return head;
  }

  byte[] encode() {
    ByteBuffer target =
        ByteBuffer.allocate(
            MAX_BYTES
                + (gaps == null ? 0 : StreamGaps.MAX_BYTES)
                + (idempotentIds == null ? 0 : IdempotentIds.Summary.MAX_BYTES));
    boolean hasBlockSize = blockSize != SharedLimit.STREAM_BLOCK_SIZE.defaultValue();
    int flags =
        (idempotentIds == null ? 0 : HAS_IDEMPOTENT_IDS)
            | (hasBlockSize ? HAS_BLOCK_SIZE : 0)
            | (hasUnlinkedRows ? HAS_UNLINKED_ROWS : 0)
            | (gaps == null ? 0 : HAS_GAPS);
    target.put((byte) (FORMAT | flags));
    putId(target, last);
    putId(target, highestDeleted);
    putId(target, first);
    Varint.put(target, entriesAdded);
    Varint.put(target, nextPlace);
    Varint.put(target, lastBlockCount);
    Varint.put(target, firstPlace);
    Varint.put(target, firstBlockCount + 1);
    Varint.put(target, nextNumber);
    if (hasBlockSize) {
      Varint.put(target, blockSize);
    }
    if (hasUnlinkedRows) {
      putId(target, lastUnlinked);
    }
    if (gaps != null) {
      gaps.encode(target);
    }
    if (idempotentIds != null) {
      idempotentIds.encode(target);
    }
    return Arrays.copyOf(target.array(), target.position());
  }

  static void putId(ByteBuffer target, StreamId id) {
    Varint.put(target, id.millis());
    Varint.put(target, id.sequence());
  }

  static StreamId getId(ByteBuffer source) {
    long millis = Varint.get(source);
    return new StreamId(millis, Varint.get(source));
  }

  StreamId first() {
    return first;
  }

  /** Adds an entry and returns its place. */
  long add(StreamId id) {
    if (lastBlockCount == 0) {
      long end = endOfBlock(nextPlace - 1);
      if (gaps != null) {
        gaps.add(end - 1, end - nextPlace);
      }
      nextPlace = end;
    }
    long place = nextPlace++;
    lastBlockCount = place % blockSize == 0 ? 1 : lastBlockCount + 1;
    if (first.equals(StreamId.ZERO)) {
      first = id;
      firstPlace = place;
      firstBlockCount = 1;
    } else if (firstBlockCount != NOT_COUNTED && isInFirstBlock(place)) {
      firstBlockCount++;
    }
    last = id;
    entriesAdded++;
    return place;
  }

  /**
   * Records that an entry was removed. If it was the first one, the caller must then call {@link
   * #setFirst}.
   */
  void remove(long place) {
    if (gaps != null) {
      gaps.add(place, 1);
    }
    if (isInLastBlock(place)) {
      lastBlockCount--;
    }
    if (firstBlockCount != NOT_COUNTED && isInFirstBlock(place)) {
      firstBlockCount--;
    }
  }

  /** Begins to record gaps, if a stream of the given size is long. Call it before a change. */
  void maybeRecordGaps(long size) {
    long width = (long) MANY_BLOCKS * blockSize;
    if (gaps == null && size > 0 && nextPlace - firstPlace > width) {
      gaps = new StreamGaps(width, isDense(size) ? firstPlace : nextPlace - 1);
    }
  }

  /**
   * Drops the recorded gaps that lie before the first entry. Call it after a change.
   *
   * @param size the number of entries after the change
   */
  void forgetOldGaps(long size) {
    if (size == 0 || isDense(size)) {
      gaps = null;
    } else if (gaps != null) {
      gaps.forgetUpTo(firstPlace);
    }
  }

  /**
   * The last section that passes a test, or the first section if none does.
   *
   * @param size the number of entries in the stream
   */
  Section lastSection(long size, Predicate<Section> test) {
    long to = nextPlace;
    long before = size;
    for (int i = gaps == null ? -1 : gaps.sectionCount(); gaps != null && i >= 0; i--) {
      long from = Math.min(gaps.startOf(i), to);
      long count = to - from - gaps.countIn(i);
      before -= count;
      Section section = new Section(from, to, before, count);
      if (test.test(section)) {
        return section;
      }
      to = from;
    }
    return new Section(firstPlace, to, 0, before);
  }

  /** Sets the first entry, or null if the stream is now empty. */
  void setFirst(@Nullable StreamEntry entry) {
    first = entry == null ? StreamId.ZERO : entry.id();
    if (entry != null) {
      firstBlockCount = isInFirstBlock(entry.place()) ? firstBlockCount : NOT_COUNTED;
      firstPlace = entry.place();
    }
  }

  /** How many entries the first block has, or {@link #NOT_COUNTED}. */
  long firstBlockCount() {
    return firstBlockCount;
  }

  void setFirstBlockCount(long count) {
    firstBlockCount = count;
  }

  void setLastBlockCount(long count) {
    lastBlockCount = count;
  }

  boolean isInFirstBlock(long place) {
    return isSameBlock(place, firstPlace);
  }

  boolean isSameBlock(long place, long other) {
    return endOfBlock(place) == endOfBlock(other);
  }

  boolean isInLastBlock(long place) {
    return isSameBlock(place, nextPlace - 1);
  }

  /** The first place after the block that contains the given place. */
  private long endOfBlock(long place) {
    return (Math.floorDiv(place, blockSize) + 1) * blockSize;
  }

  /** How many blocks there are in a stream that is not empty. */
  long blockCount() {
    return (endOfBlock(nextPlace - 1) - endOfBlock(firstPlace)) / blockSize + 1;
  }

  /** A lower bound on the number of entries before a place, in a stream of the given size. */
  long leastBefore(long place, long size) {
    long gaps = nextPlace - firstPlace - size;
    return place - firstPlace - gaps;
  }

  long placesBefore(long place) {
    return place - firstPlace;
  }

  /** Whether a stream of the given size has an entry at each place from its first to its last. */
  boolean isDense(long size) {
    return nextPlace - firstPlace == size;
  }

  /** The number of places from the first entry to the end of its block. */
  long placesInFirstBlock() {
    return endOfBlock(firstPlace) - firstPlace;
  }

  /** Allocates a number for the rows of a group. */
  long takeNumber() {
    return nextNumber++;
  }
}
