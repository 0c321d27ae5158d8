package heartwood.server.disk.directory;

import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.DiskAccount;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the files of a damaged log. A repair drops entries that no other node may have, so it
 * keeps a copy in {@code log/damaged} until it has succeeded. Stateless.
 */
public final class LogCopy {
  private static final Logger logger = LoggerFactory.getLogger(LogCopy.class);

  private static final int PAGE_BYTES = 4096;
  private static final int MAX_TRIES = 3;

  private LogCopy() {}

  /** Where a repair keeps its copy. If that directory exists, the copy is complete. */
  public static Path asideOf(Path log) {
    return log.resolve("damaged");
  }

  /**
   * Copies the log to {@link #asideOf}, and returns whether there is a durable copy now.
   *
   * @param isSuspect whether an earlier repair is unfinished. Its copy has more entries, and stays
   */
  static boolean tryPutAside(Path log, boolean isSuspect) {
    if (isSuspect && !Files.notExists(asideOf(log))) {
      return true;
    }
    try {
      discard(log);
      long bytes =
          filesOf(log).stream().mapToLong(file -> Directories.attributes(file).size()).sum();
      if (DiskAccount.spareBytes(log) < bytes) {
        logger.warn("no space for a copy of the damaged log neededBytes={}", bytes);
        return false;
      }
      copy(log, partialOf(log), false);
      Directories.rename(partialOf(log), asideOf(log));
      return true;
    } catch (UncheckedIOException e) {
      logger.warn("damaged log cannot be copied reason=\"{}\"", FileFault.describe(e));
      return false;
    }
  }

  static void discard(Path log) {
    Directories.delete(partialOf(log));
    if (Files.exists(asideOf(log))) {
      Directories.rename(asideOf(log), partialOf(log));
      Directories.delete(partialOf(log));
    }
  }

  private static Path partialOf(Path log) {
    return log.resolve("damaged.partial");
  }

  /**
   * Replaces a directory by a durable copy of a log that no process has open.
   *
   * @param skipsUnreadable whether a page that stays unreadable becomes zeros. The caller must then
   *     keep the original
   */
  public static void copy(Path log, Path to, boolean skipsUnreadable) {
    DirectoryLock.acquire(log).close();
    Directories.delete(to);
    Directories.create(to);
    try {
      for (Path file : filesOf(log)) {
        Path copy = to.resolve(file.getFileName());
        if (skipsUnreadable) {
          try (FileChannel source = FileChannel.open(file)) {
            copyReadable(source::read, source.size(), copy);
          }
        } else {
          Files.copy(file, copy);
        }
        Directories.sync(copy);
      }
      Directories.sync(to);
    } catch (IOException e) {
      Directories.delete(to);
      throw new UncheckedIOException(e);
    }
  }

  /** See {@link FileChannel#read(ByteBuffer, long)}. */
  interface Source {
    int read(ByteBuffer into, long offset) throws IOException;
  }

  static void copyReadable(Source source, long bytes, Path to) throws IOException {
    try (OutputStream copy =
        Channels.newOutputStream(
            PrivateFiles.open(to, StandardOpenOption.CREATE, StandardOpenOption.WRITE))) {
      for (long offset = 0; offset < bytes; offset += PAGE_BYTES) {
        ByteBuffer page = ByteBuffer.allocate((int) Math.min(PAGE_BYTES, bytes - offset));
        if (!tryRead(source, page, offset)) {
          logger.warn("unreadable page skipped file={} offset={}", to.getFileName(), offset);
        }
        copy.write(page.array());
      }
    }
  }

  private static boolean tryRead(Source source, ByteBuffer page, long offset) {
    for (int failures = 0; page.hasRemaining() && failures < MAX_TRIES; ) {
      try {
        failures += source.read(page, offset + page.position()) > 0 ? 0 : 1;
      } catch (IOException e) {
        failures++;
      }
    }
    return !page.hasRemaining();
  }

  private static List<Path> filesOf(Path log) {
    return Directories.list(log).stream().filter(file -> !Files.isDirectory(file)).toList();
  }
}
