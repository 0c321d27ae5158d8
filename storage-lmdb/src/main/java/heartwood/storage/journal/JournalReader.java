package heartwood.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Reads parts of records. The caller must check them, because a file that is not kept may be
 * overwritten or deleted at any time. Confined to one thread; opens files when it needs them.
 */
public final class JournalReader implements AutoCloseable {
  private final JournalFiles files;
  private @Nullable FileChannel open;
  private int openNumber;

  JournalReader(JournalFiles files) {
    this.files = files;
  }

  /**
   * @throws IOException when the file is gone or cannot be read, or the range is outside the file
   */
  public byte[] read(JournalPlace place) throws IOException {
    int length = place.length();
    if (place.position() < 0 || length < 0 || length > files.fileBytes() - place.position()) {
      throw new IOException("outside of the journal: " + place);
    }
    FileChannel file = open;
    if (file == null || openNumber != place.file()) {
      close();
      file = files.openForReading(place.file());
      open = file;
      openNumber = place.file();
    }
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, (long) place.position() + bytes.position()) < 0) {
        throw new IOException("the file ends before " + place);
      }
    }
    return bytes.array();
  }

  @Override
  public void close() {
    FileChannel last = open;
    open = null;
    if (last != null) {
      try {
        last.close();
      } catch (IOException e) {
        return; // Nothing is lost: the file was only read.
      }
    }
  }
}
