package heartwood.storage.journal;

import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to one file of a journal, each durably. Confined to one thread.
 *
 * <p>Where the file system allows it, the bytes go to the disk directly. The page cache would only
 * cost a copy and its bookkeeping, since a record is seldom read again. Direct writes cover whole
 * pages, so the writer keeps the last, unfinished page and writes it again with the next record.
 * The page cache does the same.
 */
final class JournalWriter implements AutoCloseable {
  private static final int PAGE_BYTES = 4096;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private final FileChannel file;

  /** Writes begin and end at multiples of this. */
  private final int unitBytes;

  /**
   * Holds the file's bytes starting at {@link #bufferOffset}. They end at the buffer's position.
   */
  private final ByteBuffer buffer;

  private long bufferOffset;

  /**
   * @param buffer from {@link #newBuffer}; holds the file's first block, up to its position
   * @param direct from {@link #directOption}
   */
  JournalWriter(Path path, ByteBuffer buffer, @Nullable OpenOption direct) throws IOException {
    this.file =
        direct != null
            ? FileChannel.open(path, WRITE, DSYNC, direct)
            : FileChannel.open(path, WRITE, DSYNC);
    this.unitBytes = direct != null ? PAGE_BYTES : JournalFiles.BLOCK_BYTES;
    this.buffer = buffer;
  }

  /** A buffer that the writers of a journal use one after the other. */
  static ByteBuffer newBuffer(int fileBytes) {
    return ByteBuffer.allocateDirect(fileBytes + 2 * PAGE_BYTES).alignedSlice(PAGE_BYTES);
  }

  /** The option that bypasses the page cache; null if this JVM or file does not allow it. */
  static @Nullable OpenOption directOption(Path path) {
    try {
      // The option is not part of Java SE, and a runtime may be built without its module.
      OpenOption direct =
          (OpenOption)
              Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
      try (FileChannel file = FileChannel.open(path, READ, direct)) {
        // Some file systems accept the option and refuse the transfer, or want larger blocks.
        file.read(newBuffer(0).limit(PAGE_BYTES), 0);
        return file.size() % PAGE_BYTES == 0 ? direct : null;
      }
    } catch (ReflectiveOperationException | UnsupportedOperationException | IOException e) {
      return null;
    }
  }

  /** The buffer space for the next record, which starts on a block boundary. */
  ByteBuffer room() {
    return buffer.slice();
  }

  /** Writes the record that was put into {@link #room}, and waits until it is durable. */
  void append(int recordBytes) throws IOException {
    buffer.position(buffer.position() + recordBytes);
    int end = padTo(JournalFiles.BLOCK_BYTES);
    padTo(unitBytes);
    JournalFiles.writeFully(file, buffer.flip(), bufferOffset);
    int finished = end - end % unitBytes;
    buffer.position(finished).limit(end).compact();
    bufferOffset += finished;
  }

  private int padTo(int multiple) {
    return buffer.put(ZEROS, 0, -buffer.position() & (multiple - 1)).position();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
