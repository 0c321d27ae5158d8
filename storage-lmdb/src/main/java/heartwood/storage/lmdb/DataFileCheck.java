package heartwood.storage.lmdb;

import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Checks LMDB's data file before LMDB maps it. LMDB reads through the map. There, a page beyond the
 * end of the file, or one that the disk cannot read, does not cause an error but a signal, SIGBUS,
 * which ends the process. A plain read of the same page throws an exception.
 *
 * <pre>
 *   data.mdb   pages of one size, numbered from 0; integers in the machine's order
 *
 *   page       number(8) pad(2) flags(2) lower(2) upper(2)  then by flags:
 *     meta     magic(4) version(4) address(8) mapSize(8) free(48) main(48) lastPage(8) txn(8)
 *              pages 0 and 1; the one with the higher txn counts
 *     branch   offsets of nodes(2 each), up to lower;  node: child(6) keySize(2) key
 *     leaf     the same;                               node: size(4) flags(2) keySize(2) key value
 *     overflow adjacent pages with a long value; its leaf node holds the number of the first one
 *
 *   table      pageSize(4) flags(2) depth(2) 4 counts(8 each) root(8)       free, main, and values
 * </pre>
 *
 * <p>The file may be shorter than its last page number suggests, because LMDB never writes a page
 * that was allocated and freed in one transaction. The table of free pages lists such pages, so the
 * check reads it first. If it does not list all missing pages, a {@link PageCheck} follows all
 * tables to find out whether a missing page is in use. An instance holds the state of one check.
 */
final class DataFileCheck {
  static final String FILE_NAME = "data.mdb";

  private static final int MAGIC = 0xBEEFC0DE;
  private static final int VERSION = 1;
  private static final int USUAL_PAGE_BYTES = 4096;
  private static final int MAX_PAGE_BYTES = 64 << 10;
  private static final int META = 0x08;
  static final int HEADER_BYTES = 16;
  static final int TABLE_BYTES = 48;
  static final int META_TABLES = HEADER_BYTES + 24;
  private static final int META_END = META_TABLES + 2 * TABLE_BYTES + 16;

  static final int BRANCH = 0x01;
  static final int NODE_IS_OVERFLOW = 0x01;
  static final int NODE_IS_TABLE = 0x02;

  private final Path path;
  private final FileChannel file;
  private final long fileBytes;
  private int pageBytes;

  DataFileCheck(Path path, FileChannel file) throws IOException {
    this.path = path;
    this.file = file;
    this.fileBytes = file.size();
  }

  /**
   * Checks the file of an environment that no process has open. A missing or empty file is sound.
   *
   * @param readsAll whether to read every page in use. Otherwise only the length is checked, which
   *     takes two short reads unless the file is shorter than its last page number suggests
   * @throws StorageException.Corrupt when a page in use is missing or cannot be read
   */
  static void run(Path directory, boolean readsAll) {
    if (!Files.notExists(directory.resolve(FILE_NAME))
        && read(
            directory,
            file -> file.read(0, 1).hasRemaining() && (readsAll || file.mayLackPages()))) {
      new PageCheck(directory).step(Long.MAX_VALUE, Long.MAX_VALUE);
    }
  }

  interface Reading {
    boolean of(DataFileCheck file) throws IOException;
  }

  /** Opens the file for one reading, and returns its result. */
  static boolean read(Path directory, Reading reading) {
    Path path = directory.resolve(FILE_NAME);
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      return reading.of(new DataFileCheck(path, file));
    } catch (FileSystemException | ClosedChannelException e) {
      if (Directories.isDeleted(path)) {
        throw new StorageException.Corrupt(path + " is missing");
      }
      throw new StorageException(path + " cannot be opened: " + FileFault.describe(e), e);
    } catch (IOException e) {
      throw new StorageException.Corrupt(path + " cannot be read: " + e.getMessage(), e);
    }
  }

  private boolean mayLackPages() throws IOException {
    ByteBuffer meta = newestMeta();
    long missing = lastPageOf(meta) + 1 - pageCount();
    return missing > 0 && freePagesFrom(pageCount(), meta, Long.MAX_VALUE) != missing;
  }

  /** Checks both meta pages, learns the page size, and returns the one that counts. */
  ByteBuffer newestMeta() throws IOException {
    ByteBuffer first = read(0, META_END);
    pageBytes = isMeta(first) ? first.getInt(META_TABLES) : 0;
    ByteBuffer second = read(Math.max(0, pageBytes), META_END);
    if (pageBytes < META_END || !isMeta(second) || second.getInt(META_TABLES) != pageBytes) {
      throw damaged("it does not begin with two meta pages of LMDB");
    }
    // Commits alternate between the two pages. A new file has 0 in both.
    long even = txnOf(first);
    long odd = txnOf(second);
    if (even % 2 != 0 || (Math.abs(even - odd) != 1 && (even | odd) != 0)) {
      throw damaged("its meta pages have the commits " + even + " and " + odd);
    }
    return odd > even ? second : first;
  }

  /** Like {@link #newestMeta}, but one meta page is enough. */
  ByteBuffer anyMeta() throws IOException {
    ByteBuffer first = read(0, META_END);
    boolean hasFirst = hasPageSize(first);
    ByteBuffer second = read(hasFirst ? first.getInt(META_TABLES) : findPageBytes(), META_END);
    if (!hasFirst && !hasPageSize(second)) {
      throw damaged("it has no meta page of LMDB");
    }
    return adopt(
        hasPageSize(second) && (!hasFirst || txnOf(second) > txnOf(first)) ? second : first);
  }

  /** The page size without the first meta page: the second one holds its own offset. */
  private int findPageBytes() {
    for (int bytes = USUAL_PAGE_BYTES; bytes <= MAX_PAGE_BYTES; bytes *= 2) {
      try {
        ByteBuffer meta = read(bytes, META_END);
        if (hasPageSize(meta) && meta.getInt(META_TABLES) == bytes) {
          return bytes;
        }
      } catch (IOException unreadable) {
        // This may be a part of the first page.
      }
    }
    return USUAL_PAGE_BYTES;
  }

  /** The meta pages that can be read, the newest first. Learns or assumes the page size. */
  List<ByteBuffer> intactMetas() {
    List<ByteBuffer> metas = new ArrayList<>();
    pageBytes = findPageBytes();
    for (int number = 0; number < 2; number++) {
      try {
        ByteBuffer meta = read((long) number * pageBytes, META_END);
        if (hasPageSize(meta)) {
          metas.add(adopt(meta));
        }
      } catch (IOException unreadable) {
        // The other one may do.
      }
    }
    metas.sort(Comparator.comparingLong(DataFileCheck::txnOf).reversed());
    return metas;
  }

  private static boolean hasPageSize(ByteBuffer meta) {
    int bytes = isMeta(meta) ? meta.getInt(META_TABLES) : 0;
    return bytes >= META_END && Integer.bitCount(bytes) == 1;
  }

  /** Learns the page size from a meta page that was read earlier, and returns that page. */
  ByteBuffer adopt(ByteBuffer meta) {
    pageBytes = meta.getInt(META_TABLES);
    return meta;
  }

  int pageBytes() {
    return pageBytes;
  }

  long pageCount() {
    return fileBytes / pageBytes;
  }

  static long lastPageOf(ByteBuffer meta) {
    return meta.getLong(META_END - 16);
  }

  private static boolean isMeta(ByteBuffer page) {
    return page.remaining() == META_END
        && (page.getShort(10) & META) != 0
        && page.getInt(HEADER_BYTES) == MAGIC
        && page.getInt(HEADER_BYTES + 4) == VERSION;
  }

  static long txnOf(ByteBuffer meta) {
    return meta.getLong(META_END - 8);
  }

  /**
   * Counts the free pages at or after a page number, from the table of free pages. Its values are
   * lists: a count, followed by that many page numbers.
   *
   * @param beforeTxn only pages that earlier commits have freed count
   * @return the count, which is too low if the table itself is damaged
   */
  long freePagesFrom(long firstPage, ByteBuffer meta, long beforeTxn) throws IOException {
    long[] free = {0};
    return forEachFreePage(meta, beforeTxn, number -> free[0] += number >= firstPage ? 1 : 0)
        ? free[0]
        : -1;
  }

  /** Returns false if the table of free pages is damaged. */
  boolean forEachFreePage(ByteBuffer meta, long beforeTxn, LongConsumer action) throws IOException {
    Deque<Long> table = new ArrayDeque<>();
    table.push(meta.getLong(META_TABLES + TABLE_BYTES - 8));
    try {
      for (long seen = 0; !table.isEmpty(); seen++) {
        if (seen + table.size() > pageCount()) {
          return false; // Its pages refer to each other in a loop.
        }
        long number = table.pop();
        ByteBuffer page = read(Math.max(0, number) * pageBytes, number < 0 ? 0 : pageBytes);
        int nodeCount = page.hasRemaining() ? nodeCount(page) : 0;
        for (int i = 0; i < nodeCount; i++) {
          int node = page.getShort(HEADER_BYTES + 2 * i) & 0xFFFF;
          if ((page.getShort(10) & BRANCH) != 0) {
            table.push(childOf(page, node));
          } else if (page.getLong(node + 8) < beforeTxn) {
            LongBuffer list = valueOf(page, node);
            for (long left = list.get(); left > 0; left--) {
              action.accept(list.get());
            }
          }
        }
      }
    } catch (IndexOutOfBoundsException | BufferUnderflowException | IllegalArgumentException e) {
      return false; // The caller will check page by page.
    }
    return true;
  }

  private LongBuffer valueOf(ByteBuffer page, int node) throws IOException {
    int length = page.getInt(node);
    int value = node + 8 + (page.getShort(node + 6) & 0xFFFF);
    if ((page.getShort(node + 4) & NODE_IS_OVERFLOW) != 0) {
      return read(page.getLong(value) * pageBytes + HEADER_BYTES, (int) Math.min(length, fileBytes))
          .asLongBuffer();
    }
    return page.slice(value, length).order(ByteOrder.nativeOrder()).asLongBuffer();
  }

  static int nodeCount(ByteBuffer page) {
    return ((page.getShort(12) & 0xFFFF) - HEADER_BYTES) / 2;
  }

  static long childOf(ByteBuffer page, int node) {
    return ((page.getShort(node + 4) & 0xFFFFL) << 32) | (page.getInt(node) & 0xFFFFFFFFL);
  }

  void requireInFile(long firstPage, long count) {
    if (firstPage < 0 || firstPage > pageCount() - count) {
      throw damaged(
          "it has "
              + fileBytes
              + " bytes, but page "
              + (firstPage + count - 1)
              + " of "
              + pageBytes
              + " bytes is in use: the file was cut short");
    }
  }

  StorageException.Corrupt damaged(String what) {
    return new StorageException.Corrupt(path + " is damaged: " + what);
  }

  ByteBuffer read(long from, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
    try {
      while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) >= 0) {
        // Keep reading until the buffer is full.
      }
    } catch (ClosedChannelException interrupted) {
      throw interrupted;
    } catch (IOException e) {
      throw new IOException("at byte " + from + ": " + e.getMessage(), e);
    }
    return bytes.flip();
  }
}
