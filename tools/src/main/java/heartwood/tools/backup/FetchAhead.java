package heartwood.tools.backup;

import heartwood.server.threads.Daemons;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Opens the files of an archive in their order, and downloads the next small ones meanwhile. A day
 * has 17,280 segments, and each costs a round trip. Confined to one thread.
 */
final class FetchAhead implements AutoCloseable {
  /** A larger file is streamed when its turn comes. So at most 32 MB wait in memory. */
  static final long MAX_FILE_BYTES = 1 << 20;

  static final int MAX_FILES = 32;
  private static final int THREADS = 16;

  private final Storage storage;
  private final List<ArchiveFile> files;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, Daemons.named("fetch-ahead"));

  /** The downloads of the small files from {@link #nextIndex} up to {@link #aheadIndex}. */
  private final Queue<Future<byte[]>> downloads = new ArrayDeque<>();

  private int nextIndex;
  private int aheadIndex;

  FetchAhead(Storage storage, List<ArchiveFile> files) {
    this.storage = storage;
    this.files = files;
  }

  /** Opens the next file. A failed download is thrown when its file's turn comes. */
  InputStream next() throws IOException {
    while (aheadIndex < files.size() && downloads.size() < MAX_FILES) {
      ArchiveFile ahead = files.get(aheadIndex++);
      if (ahead.bytes() <= MAX_FILE_BYTES) {
        downloads.add(threads.submit(() -> download(ahead)));
      }
    }
    ArchiveFile file = files.get(nextIndex++);
    return file.bytes() <= MAX_FILE_BYTES
        ? new ByteArrayInputStream(await(downloads.remove()))
        : new BufferedInputStream(storage.open(file.name()));
  }

  private byte[] download(ArchiveFile file) throws IOException {
    try (InputStream in = storage.open(file.name())) {
      return in.readAllBytes();
    }
  }

  private static byte[] await(Future<byte[]> download) throws IOException {
    try {
      return download.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
