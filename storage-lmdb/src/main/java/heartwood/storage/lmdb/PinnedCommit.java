package heartwood.storage.lmdb;

import static heartwood.storage.lmdb.DataFileCheck.META_TABLES;
import static heartwood.storage.lmdb.DataFileCheck.TABLE_BYTES;

import heartwood.storage.DiskAccount;
import heartwood.storage.StorageException;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One commit, readable as an LMDB file without free pages that is never written to the disk. A read
 * transaction keeps the commit's pages unchanged, and each read renumbers them as {@link PageMap}
 * says.
 *
 * <p>Meanwhile writers cannot reuse the pages that they free, so the real file grows. The pin ends
 * before that fills the disk, and when the tables close. Then the methods throw {@link
 * StorageException}.
 *
 * <p>Confined to one thread at a time, but any thread may end the pin.
 */
public final class PinnedCommit implements AutoCloseable {
  private static final int META_PAGES = 2;
  private static final long CHECK_STEP_BYTES = 8 << 20;

  private final LmdbEnvironment environment;
  private final LongSupplier reservedBytes;
  private final long usedBytesAtFirst;
  private final long reusablePagesAtFirst;
  private final FileChannel file;
  private final ByteBuffer meta;
  private final int pageBytes;

  /** Guarded by this. */
  private final TablesReader reader;

  private @Nullable PageMap pages;

  /** Why the pin has ended. Invariant: set before the pages may be reused. */
  private volatile @Nullable StorageException end;

  /** Nothing may be committed during the call. */
  PinnedCommit(LmdbEnvironment environment, Tables tables, LongSupplier reservedBytes)
      throws IOException {
    this.environment = environment;
    this.reservedBytes = reservedBytes;
    usedBytesAtFirst = environment.usedBytes();
    Path path = environment.directory().resolve(DataFileCheck.FILE_NAME);
    file = FileChannel.open(path);
    try {
      DataFileCheck check = new DataFileCheck(path, file);
      meta = check.newestMeta();
      reusablePagesAtFirst = reusablePages(check);
      pageBytes = meta.getInt(META_TABLES);
      reader = tables.read();
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Finds and checks the commit's pages. Must be called first.
   *
   * @throws StorageException.Corrupt when a page is damaged
   */
  public void checkPages() {
    BitSet used = new BitSet();
    BitSet withHeader = new BitSet();
    used.set(0, META_PAGES);
    PageCheck check =
        new PageCheck(
            environment.directory(),
            meta,
            (first, count) -> {
              used.set(Math.toIntExact(first), Math.toIntExact(first + count));
              withHeader.set((int) first);
            });
    withReader(
        unused -> {
          while (check.step(CHECK_STEP_BYTES, Long.MAX_VALUE)) {
            requirePinned();
          }
        });
    pages = new PageMap(used, withHeader);
  }

  /** The pin cannot end during this work, so it must call {@link #requirePinned} often. */
  public synchronized void withReader(Consumer<TablesReader> work) {
    requirePinned();
    work.accept(reader);
  }

  /** Throws if the pin has ended, or waits to end. */
  public void requirePinned() {
    StorageException why = end;
    if (why != null) {
      throw why;
    }
  }

  boolean hasEnded() {
    return end != null;
  }

  public long byteCount() {
    return pages().count() * pageBytes;
  }

  /** Fills the buffer from an offset on, or up to the end. */
  public synchronized void read(long offset, ByteBuffer target) throws IOException {
    requirePinned();
    for (long at = offset; target.hasRemaining() && at < byteCount(); ) {
      long number = at / pageBytes;
      int from = (int) (at % pageBytes);
      int length = Math.min(pageBytes - from, target.remaining());
      target.put((number < META_PAGES ? metaPage(number) : page(number)).slice(from, length));
      at += length;
    }
  }

  /** {@link DataFileCheck} has the layout. The free list is empty, and the commits are 0 and 1. */
  private ByteBuffer metaPage(long number) {
    ByteBuffer page = newPage().put(0, meta, 0, meta.limit()).putLong(0, number);
    int main = META_TABLES + TABLE_BYTES;
    page.put(META_TABLES + 6, new byte[TABLE_BYTES - 6]).putLong(main - Long.BYTES, -1);
    TreePage.renumberRoot(page, main, pages());
    return page.position(main + TABLE_BYTES).putLong(pages().count() - 1).putLong(number);
  }

  private ByteBuffer page(long number) throws IOException {
    long oldNumber = pages().oldNumber(number);
    ByteBuffer page = newPage();
    while (page.hasRemaining()) {
      if (file.read(page, oldNumber * pageBytes + page.position()) < 0) {
        throw new EOFException(environment.directory() + ": the file has become shorter");
      }
    }
    if (pages().hasHeader(oldNumber)) {
      page.putLong(0, number);
      if (page.getShort(10) != PageCheck.OVERFLOW) {
        new TreePage(page, false).renumberChildren(pages());
      }
    }
    return page;
  }

  private ByteBuffer newPage() {
    return ByteBuffer.allocate(pageBytes).order(ByteOrder.nativeOrder());
  }

  private PageMap pages() {
    return Objects.requireNonNull(pages, "the pages are not checked");
  }

  /**
   * Ends the pin if the disk's free space is below its reserve, and the file has grown or is about
   * to grow. Returns whether the pin has ended. Nothing may be committed during the call.
   */
  boolean maybeGiveWay() {
    if (end == null
        && DiskAccount.spareBytes(environment.directory(), reservedBytes.getAsLong()) < 0
        && (environment.usedBytes() > usedBytesAtFirst || isAboutToGrow())) {
      end(
          new StorageException.Full(
              "writes used up the free disk space while the state was being sent", null));
    }
    return end != null;
  }

  /** The file never shrinks. If each pin lasted until it grew, retries would use up the reserve. */
  private boolean isAboutToGrow() {
    return DataFileCheck.read(
        environment.directory(), check -> reusablePages(check) < reusablePagesAtFirst / 4);
  }

  /** The free pages that writers can use despite this pin. */
  private long reusablePages(DataFileCheck check) throws IOException {
    return check.freePagesFrom(0, check.newestMeta(), DataFileCheck.txnOf(meta));
  }

  @Override
  public void close() {
    end(new StorageException("the state's file was closed or replaced"));
  }

  private void end(StorageException why) {
    end = why;
    synchronized (this) {
      try (file) {
        reader.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
