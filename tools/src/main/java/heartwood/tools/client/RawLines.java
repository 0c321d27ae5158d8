package heartwood.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Reads the lines that a server sends before an RDB file. Stateless. */
public final class RawLines {
  private static final int MAX_LINE_BYTES = 4096;

  private RawLines() {}

  /** The next line that is not empty. A server sends empty ones while it prepares the file. */
  public static String read(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (line.size() < MAX_LINE_BYTES) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      } else if (next == '\n' && line.size() > 0) {
        break;
      } else if (next != '\n' && next != '\r') {
        line.write(next);
      }
    }
    String text = line.toString(UTF_8);
    RejectedException.requireRespPort(text);
    return text;
  }
}
