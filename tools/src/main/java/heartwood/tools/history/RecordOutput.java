package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;

/**
 * Standard output in UTF-8, buffered so that each write has whole records. Confined to one thread.
 */
final class RecordOutput {
  /** The reader of a pipe has ended, as {@code head} does. */
  static final class ClosedException extends IOException {
    private static final long serialVersionUID = 1L;

    ClosedException(IOException cause) {
      super("standard output was closed", cause);
    }
  }

  private static final int BUFFER_CHARS = 64 << 10;

  private final OutputStream out = OutputFile.guardedStandard();
  private final boolean isFile = Stdio.isOutFile();
  private final StringWriter buffer = new StringWriter();

  /** Takes the text of a record. {@link #endRecord} must follow. */
  StringWriter writer() {
    return buffer;
  }

  void endRecord() throws IOException {
    if (buffer.getBuffer().length() >= BUFFER_CHARS) {
      flush();
    }
  }

  void flush() throws IOException {
    byte[] bytes = buffer.toString().getBytes(UTF_8);
    buffer.getBuffer().setLength(0);
    try {
      out.write(bytes);
      out.flush();
    } catch (IOException e) {
      throw Stdio.isOutPipe()
          ? new ClosedException(e)
          : OutputFile.writeFailure("standard output", e);
    }
  }

  /** Flushes, and makes the output durable if it is a file. */
  void sync() throws IOException {
    flush();
    if (isFile) {
      ((FileOutputStream) Stdio.rawOut()).getFD().sync();
    }
  }

  boolean isFile() {
    return isFile;
  }

  /** Whether the first byte may become the first of a file. Asked before any write. */
  boolean mayBeginFile() throws IOException {
    return !Terminals.isOutput() && !isAppending();
  }

  /** Whether the output is a file with earlier records. */
  boolean isAppending() throws IOException {
    return isFile && Files.size(Stdio.OUT_PATH) > 0;
  }

  /**
   * Ends the file's last record if a crash or a full disk has cut it short. Otherwise it would
   * swallow the next one, or with an open quote of CSV all that follow.
   */
  void endTornRecord(boolean isCsv) throws IOException {
    int last;
    try (RandomAccessFile file = new RandomAccessFile(Stdio.OUT_PATH.toFile(), "r")) {
      file.seek(file.length() - 1);
      last = file.read();
    } catch (IOException unreadable) {
      return; // Only Linux lets a process read its own output.
    }
    if (isCsv && hasOpenQuote()) {
      buffer.write("\"\r\n");
    } else if (last != '\n') {
      buffer.write('\n');
    }
  }

  private static boolean hasOpenQuote() throws IOException {
    boolean isOpen = false;
    try (InputStream file = Files.newInputStream(Stdio.OUT_PATH)) {
      byte[] bytes = new byte[BUFFER_CHARS];
      for (int count = file.read(bytes); count >= 0; count = file.read(bytes)) {
        for (int i = 0; i < count; i++) {
          isOpen ^= bytes[i] == '"';
        }
      }
    }
    return isOpen;
  }
}
