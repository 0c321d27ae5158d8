package heartwood.storage.lmdb;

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
import java.util.Deque;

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
 * check reads it first. If it does not list all missing pages, the check follows all tables to find
 * out whether a missing page is in use. An instance holds the state of one check.
 */
final class DataFileCheck {
  static final String FILE_NAME = "data.mdb";

  private static final int MAGIC = 0xBEEFC0DE;
  static final int HEADER_BYTES = 16;
  static final int TABLE_BYTES = 48;
  private static final int META_TABLES = HEADER_BYTES + 24;
  private static final int META_END = META_TABLES + 2 * TABLE_BYTES + 16;
  private static final long NO_PAGE = -1;

  static final int BRANCH = 0x01;
  private static final int LEAF = 0x02;
  private static final int NODE_IS_OVERFLOW = 0x01;
  private static final int NODE_IS_TABLE = 0x02;

  private static final int READ_BYTES = 1 << 20;

  private final Path path;
  private final FileChannel file;
  private final long fileBytes;
  private final boolean readsValues;
  private final Deque<Long> pages = new ArrayDeque<>();
  private int pageBytes;

  private DataFileCheck(Path path, FileChannel file, boolean readsValues) throws IOException {
    this.path = path;
    this.file = file;
    this.fileBytes = file.size();
    this.readsValues = readsValues;
  }

  /**
   * Checks the file of an environment that no process has open. A missing or empty file is sound. A
   * file that is not LMDB's is left for LMDB to report.
   *
   * @param readsAll whether to read every page in use. Otherwise only the length is checked, which
   *     takes two short reads unless the file is shorter than its last page number suggests
   * @throws StorageException.Corrupt when a page in use is missing or cannot be read
   */
  static void run(Path directory, boolean readsAll) {
    Path path = directory.resolve(FILE_NAME);
    if (!Files.exists(path)) {
      return;
    }
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      new DataFileCheck(path, file, readsAll).run();
    } catch (FileSystemException | ClosedChannelException e) {
      throw new StorageException(path + " cannot be opened: " + FileFault.told(e), e);
    } catch (IOException e) {
      throw new StorageException.Corrupt(path + " cannot be read: " + e.getMessage());
    }
  }

  private void run() throws IOException {
    ByteBuffer first = read(0, META_END);
    if (!isMeta(first)) {
      return;
    }
    pageBytes = first.getInt(META_TABLES);
    ByteBuffer second = read(pageBytes, META_END);
    if (!isMeta(second)) {
      return;
    }
    ByteBuffer meta = txnOf(second) > txnOf(first) ? second : first;
    long lastPage = meta.getLong(META_END - 16);
    long pagesInFile = fileBytes / pageBytes;
    if (!readsValues
        && (pagesInFile > lastPage
            || freePagesFrom(pagesInFile, meta) == lastPage + 1 - pagesInFile)) {
      return;
    }
    addTable(meta, META_TABLES);
    addTable(meta, META_TABLES + TABLE_BYTES);
    for (long seen = 0; !pages.isEmpty(); seen++) {
      if (seen > lastPage) {
        throw damaged("its pages refer to each other in a loop");
      }
      follow(pages.pop());
    }
  }

  private static boolean isMeta(ByteBuffer page) {
    return page.remaining() == META_END && page.getInt(HEADER_BYTES) == MAGIC;
  }

  private static long txnOf(ByteBuffer meta) {
    return meta.getLong(META_END - 8);
  }

  /**
   * Counts the free pages at or after a page number, from the table of free pages. Its values are
   * lists: a count, followed by that many page numbers.
   *
   * @return the count, which is too low if the table itself is damaged
   */
  private long freePagesFrom(long firstPage, ByteBuffer meta) throws IOException {
    long free = 0;
    Deque<Long> table = new ArrayDeque<>();
    table.push(meta.getLong(META_TABLES + TABLE_BYTES - 8));
    try {
      while (!table.isEmpty()) {
        long number = table.pop();
        ByteBuffer page = read(Math.max(0, number) * pageBytes, number < 0 ? 0 : pageBytes);
        int nodeCount = page.hasRemaining() ? nodeCount(page) : 0;
        for (int i = 0; i < nodeCount; i++) {
          int node = page.getShort(HEADER_BYTES + 2 * i) & 0xFFFF;
          if ((page.getShort(10) & BRANCH) != 0) {
            table.push(childOf(page, node));
          } else {
            free += freePagesFrom(firstPage, valueOf(page, node));
          }
        }
      }
    } catch (IndexOutOfBoundsException | BufferUnderflowException e) {
      return -1; // The caller will check page by page.
    }
    return free;
  }

  private static long freePagesFrom(long firstPage, LongBuffer list) {
    long free = 0;
    for (long left = list.get(); left > 0; left--) {
      free += list.get() >= firstPage ? 1 : 0;
    }
    return free;
  }

  private LongBuffer valueOf(ByteBuffer page, int node) throws IOException {
    int length = page.getInt(node);
    int value = node + 8 + (page.getShort(node + 6) & 0xFFFF);
    if ((page.getShort(node + 4) & NODE_IS_OVERFLOW) != 0) {
      return read(page.getLong(value) * pageBytes + HEADER_BYTES, length).asLongBuffer();
    }
    return page.slice(value, length).order(ByteOrder.nativeOrder()).asLongBuffer();
  }

  static int nodeCount(ByteBuffer page) {
    return ((page.getShort(12) & 0xFFFF) - HEADER_BYTES) / 2;
  }

  static long childOf(ByteBuffer page, int node) {
    return ((page.getShort(node + 4) & 0xFFFFL) << 32) | (page.getInt(node) & 0xFFFFFFFFL);
  }

  private void addTable(ByteBuffer page, int at) {
    addPage(page.getLong(at + TABLE_BYTES - 8));
  }

  private void addPage(long number) {
    if (number != NO_PAGE) {
      pages.push(number);
    }
  }

  private void follow(long number) throws IOException {
    requireInFile(number, 1);
    ByteBuffer page = read(number * pageBytes, pageBytes);
    int flags = page.getShort(10);
    boolean isBranch = (flags & BRANCH) != 0;
    if (page.getLong(0) != number || isBranch == ((flags & LEAF) != 0)) {
      throw damaged("page " + number + " is damaged");
    }
    try {
      for (int i = nodeCount(page) - 1;
          i >= 0;
          i--) { // In reverse, so that the first child is popped first.
        int node = page.getShort(HEADER_BYTES + 2 * i) & 0xFFFF;
        if (isBranch) {
          addPage(childOf(page, node));
        } else {
          followValue(page, node);
        }
      }
    } catch (IndexOutOfBoundsException e) {
      throw damaged("page " + number + " is damaged");
    }
  }

  private void followValue(ByteBuffer page, int node) throws IOException {
    int flags = page.getShort(node + 4);
    int value = node + 8 + (page.getShort(node + 6) & 0xFFFF);
    if ((flags & NODE_IS_OVERFLOW) != 0) {
      long first = page.getLong(value);
      long bytes = HEADER_BYTES + (page.getInt(node) & 0xFFFFFFFFL);
      requireInFile(first, (bytes + pageBytes - 1) / pageBytes);
      for (long at = 0; readsValues && at < bytes; at += READ_BYTES) {
        read(first * pageBytes + at, (int) Math.min(READ_BYTES, bytes - at));
      }
    } else if ((flags & NODE_IS_TABLE) != 0) {
      addTable(page, value);
    }
  }

  private void requireInFile(long firstPage, long count) {
    if (firstPage < 0 || firstPage + count > fileBytes / pageBytes) {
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

  private StorageException.Corrupt damaged(String what) {
    return new StorageException.Corrupt(path + " is damaged: " + what);
  }

  private ByteBuffer read(long from, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
    try {
      while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) >= 0) {
        // Keep reading until the buffer is full.
      }
    } catch (IOException e) {
      throw new IOException("at byte " + from + ": " + e.getMessage(), e);
    }
    return bytes.flip();
  }
}
