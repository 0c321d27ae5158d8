package heartwood.storage.journal;

import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to one file of a journal, each durably. Confined to one thread.
 *
 * <p>Where the file system allows it, the bytes go to the disk directly. The page cache would only
 * cost a copy and its bookkeeping, since a record is seldom read again.
 */
final class JournalWriter implements AutoCloseable {
  private static final int PAGE_BYTES = JournalFiles.PAGE_BYTES;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  /**
   * On macOS, O_DSYNC leaves the data in the drive's cache. Only F_FULLFSYNC flushes that cache,
   * and {@link FileChannel#force} calls it.
   */
  private static final boolean NEEDS_FORCE = System.getProperty("os.name", "").startsWith("Mac");

  private final FileChannel file;
  private final ByteBuffer buffer;

  /**
   * @param buffer from {@link #newBuffer}
   * @param direct from {@link #directOption}
   */
  JournalWriter(Path path, ByteBuffer buffer, @Nullable OpenOption direct) throws IOException {
    this.file =
        direct != null
            ? FileChannel.open(path, WRITE, DSYNC, direct)
            : FileChannel.open(path, WRITE, DSYNC);
    this.buffer = buffer;
  }

  /** A buffer that the writers of a journal use one after the other. */
  static ByteBuffer newBuffer(int fileBytes) {
    return ByteBuffer.allocateDirect(fileBytes + 2 * PAGE_BYTES).alignedSlice(PAGE_BYTES);
  }

  /** The option that bypasses the page cache; null if it does not suit this JVM or file. */
  static @Nullable OpenOption directOption(Path path) {
    try {
      if (Files.getFileStore(path).type().equals("btrfs")) {
        return null; // It can sync a direct write twice, which doubles the bytes written.
      }
      // The option is not part of Java SE, and a runtime may be built without its module.
      OpenOption direct =
          (OpenOption)
              Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
      try (FileChannel file = FileChannel.open(path, READ, direct)) {
        // Some file systems accept the option and refuse the transfer, or want larger blocks.
        file.read(newBuffer(0).limit(PAGE_BYTES), 0);
        return direct;
      }
    } catch (ReflectiveOperationException | UnsupportedOperationException | IOException e) {
      return null;
    }
  }

  /** The buffer space for the next record. */
  ByteBuffer room() {
    return buffer.clear().slice();
  }

  /**
   * Writes the record that was put into {@link #room}, and waits until it is durable.
   *
   * @param paddedBytes the bytes to write; zeros follow the record
   */
  void write(int offset, int recordBytes, int paddedBytes) throws IOException {
    buffer.position(recordBytes).put(ZEROS, 0, paddedBytes - recordBytes);
    JournalFiles.writeFully(file, buffer.flip(), offset);
    if (NEEDS_FORCE) {
      file.force(false);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
