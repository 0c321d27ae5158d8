package heartwood.rdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of an RDB file, with neighbouring keys sorted by a rank. Confined to one thread.
 *
 * <p>It reads ahead over a window of keys, and then returns their records from a memory map. Any
 * other record ends the window and keeps its place, so each key keeps its database. The file's
 * checksum is verified here, and replaced by 0.
 */
public final class SortedRecords extends InputStream {
  /** A window is read in random order, so it must fit into the page cache. */
  private static final int MAX_WINDOW_BYTES = 64 << 20;

  private static final int MAX_WINDOW_KEYS = 1 << 19;

  /** Fewer keys are not worth a map. */
  private static final int MIN_WINDOW_KEYS = 256;

  private static final int NONE = -1;

  private final FileChannel file;
  private final RdbFile ahead;
  private final int rankCount;

  /** The offsets of the window's records, and of their end. */
  private final int[] starts = new int[MAX_WINDOW_KEYS + 1];

  /** For each record its rank, and after sorting the record that follows it. */
  private final int[] links = new int[MAX_WINDOW_KEYS];

  private ByteBuffer window = ByteBuffer.allocate(0);
  private int nextRecord = NONE;
  private int lastRank;

  /** The part of the file that follows the window unchanged. */
  private long plainOffset;

  private long plainEnd;
  private boolean isAtEnd;
  private int zerosLeft = Long.BYTES;

  /**
   * @param file at position 0; the caller closes it
   * @param rankOf returns at least 0, and less than {@code rankCount}
   */
  public SortedRecords(
      FileChannel file, MemoryLimit memory, int rankCount, ToIntFunction<byte[]> rankOf)
      throws IOException, RdbException {
    this.file = file;
    this.rankCount = rankCount;
    ValueVisitor ignored = new ValueVisitor() {};
    FileVisitor ranking =
        new FileVisitor() {
          @Override
          public ValueVisitor key(int database, byte[] key, long expiry) {
            lastRank = rankOf.applyAsInt(key);
            return ignored;
          }

          @Override
          public void unsupported(String what, byte @Nullable [] key, long offset) {}
        };
    ahead = new RdbFile(new RdbInput(Channels.newInputStream(file), file.size(), memory), ranking);
    plainEnd = ahead.offset();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (!window.hasRemaining()) {
      if (nextRecord != NONE) {
        window.limit(starts[nextRecord + 1]).position(starts[nextRecord]);
        nextRecord = links[nextRecord];
      } else if (plainOffset < plainEnd) {
        int wanted = (int) Math.min(length, plainEnd - plainOffset);
        int count = file.read(ByteBuffer.wrap(target, offset, wanted), plainOffset);
        plainOffset += Math.max(0, count);
        return count;
      } else if (!isAtEnd) {
        readWindow();
      } else if (zerosLeft > 0) {
        window = ByteBuffer.allocate(zerosLeft);
        zerosLeft = 0;
      } else {
        return -1;
      }
    }
    int count = Math.min(length, window.remaining());
    window.get(target, offset, count);
    return count;
  }

  private void readWindow() throws IOException {
    int count = 0;
    while (readAhead() && count < MAX_WINDOW_KEYS && plainEnd - plainOffset <= MAX_WINDOW_BYTES) {
      links[count] = lastRank;
      starts[++count] = (int) (plainEnd - plainOffset);
    }
    if (count >= MIN_WINDOW_KEYS) {
      window = file.map(FileChannel.MapMode.READ_ONLY, plainOffset, starts[count]).limit(0);
      plainOffset += starts[count];
      sort(count);
    }
  }

  /** Passes one record. Returns whether it is a key that may move. */
  private boolean readAhead() throws IOException {
    try {
      lastRank = NONE;
      boolean isWhole = !ahead.hasPrefix();
      isAtEnd = !ahead.readNext();
      plainEnd = ahead.offset();
      if (isAtEnd) {
        ahead.readChecksum();
      }
      return isWhole && lastRank != NONE;
    } catch (RdbException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** A stable bucket sort: of two records for one key, the later one still wins. */
  private void sort(int count) {
    int[] firsts = new int[rankCount];
    int[] lasts = new int[rankCount];
    Arrays.fill(firsts, NONE);
    for (int i = 0; i < count; i++) {
      int rank = links[i];
      if (firsts[rank] == NONE) {
        firsts[rank] = i;
      } else {
        links[lasts[rank]] = i;
      }
      lasts[rank] = i;
    }
    for (int rank = rankCount - 1; rank >= 0; rank--) {
      if (firsts[rank] != NONE) {
        links[lasts[rank]] = nextRecord;
        nextRecord = firsts[rank];
      }
    }
  }
}
