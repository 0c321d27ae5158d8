package heartwood.storage;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The history of a {@link Store}: each row as it was at every revision since the horizon, with the
 * time of the revision. A revision is one command of the log; several revisions may share a stamp.
 *
 * <p>Confined to one thread: the apply thread for {@link Store#past()}, and the thread that owns a
 * snapshot for that snapshot's history.
 */
public interface Past {
  /** The author of a revision that was given none. */
  int NO_AUTHOR = 0;

  int MAX_AUTHOR = (1 << 17) - 1;

  /** The oldest revision that can be read. It never decreases. */
  long horizon();

  /**
   * The state right after a revision was committed. Buffers and cursors are valid as long as those
   * of {@link Store#read()}. A revision that wrote nothing or was discarded did not change the
   * state, and the store may not know of it. So a revision above the last committed one means the
   * last one.
   *
   * @throws IllegalArgumentException when the revision is below the horizon
   */
  ReadTxn at(long revision);

  /**
   * The last revision whose stamp is not later than the given one, among entries that are applied
   * completely. If the given stamp is earlier than that of the last entry, the answer never
   * changes. 0 if the whole history is later.
   */
  long revisionAt(long stampMillis);

  /**
   * The stamp of the entry to which a revision belongs; 0 for revision 0. For a revision of the
   * entry that is being applied, it is the stamp of the previous entry.
   *
   * @throws IllegalArgumentException when the revision is below the horizon
   */
  long stampOf(long revision);

  /**
   * The horizon that would keep about this many bytes of versions. Every node computes the same
   * number: it counts the keys and values of everything written since, present versions included.
   */
  long revisionKeeping(long maxBytes);

  /**
   * Bytes of the keys and values of all versions written up to the end of the revision's entry. Two
   * nodes may differ by what was written within one millisecond.
   */
  long writtenBytes(long revision);

  /**
   * The versions of a row that were visible at some revision between {@code from} and {@code to},
   * the newest first. Close it before the next write.
   *
   * @throws IllegalArgumentException when {@code from} is below the horizon
   */
  Versions versions(byte[] key, long from, long to);

  /**
   * The changes of listed rows in the revisions {@code after < r <= to}, the oldest first. Within a
   * revision they are in the order of their keys. Close it before the next write.
   *
   * @throws IllegalArgumentException when {@code after} is below the horizon
   */
  Changes changes(long after, long to);

  /**
   * The keys {@code from <= key < to} of the rows that were visible at some revision from {@code
   * first} to {@code last}, in their order, and at most {@code max} of them.
   *
   * @throws IllegalArgumentException when {@code first} is below the horizon
   */
  List<byte[]> keys(byte[] from, byte[] to, long first, long last, int max);

  /**
   * The keys {@code from <= key < to} that may have old versions, in their order and without
   * values. A key may be repeated, and nodes differ. Close it before the next write.
   */
  Cursor changedKeys(byte[] from, byte[] to);

  /**
   * About how many rows a scan of {@code from <= key < to} at a revision passes, up to {@code max}.
   * That includes rows of other revisions, so it differs between nodes. 0 if it is unknown.
   */
  int scanCost(byte[] from, byte[] to, long revision, int max);

  /** Iterates over the versions of one row. A new iterator starts before the first version. */
  interface Versions extends AutoCloseable {
    /** The {@link #died()} of a version that is still present. */
    long ALIVE = Long.MAX_VALUE;

    boolean next();

    /** The revision that wrote the version. */
    long born();

    /** The revision that overwrote or deleted it, or {@link #ALIVE}. */
    long died();

    /** Read-only, big endian; valid until the next move. */
    ByteBuffer value();

    /** About the bytes that an old version takes. A checkpoint compresses it, so nodes differ. */
    default int storedBytes() {
      return value().remaining();
    }

    @Override
    void close();
  }

  /** Iterates over changes. A new iterator starts before the first change. */
  interface Changes extends AutoCloseable {
    /**
     * Skips up to {@code count} changes of the range's first revision, as far as that is possible
     * without reading them, and returns how many. Only allowed before the first move.
     */
    long skip(long count);

    boolean next();

    long revision();

    /** The operation that {@link Store#write(long, int)} was given for this revision. */
    int operation();

    /** The author that {@link WriteTxn#author} was given for this revision. */
    int author();

    /** The sender that {@link WriteTxn#sender} was given for this revision. */
    Sender sender();

    /** The row that was written or deleted; valid until the next move. */
    ByteBuffer key();

    /**
     * The same, or its form from {@link RowKinds#shorten}, which saves the work of expanding it.
     */
    ByteBuffer listedKey();

    @Override
    void close();
  }
}
