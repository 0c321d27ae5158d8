package heartwood.server.config;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/** Reads what Windows' editors and shells save as if it had been saved for Redis. Stateless. */
public final class ByteOrderMarks {
  private ByteOrderMarks() {}

  /**
   * The bytes after the mark, if there is one. UTF-16 becomes UTF-8, and all else stays as it is.
   */
  public static InputStream remove(InputStream in) throws IOException {
    BOMInputStream rest =
        BOMInputStream.builder()
            .setInputStream(in)
            .setByteOrderMarks(UTF_8, UTF_16BE, UTF_16LE)
            .get();
    if (!rest.hasBOM() || rest.hasBOM(UTF_8)) {
      return rest;
    }
    return ReaderInputStream.builder()
        .setReader(new InputStreamReader(rest, rest.getBOMCharsetName()))
        .setCharset(StandardCharsets.UTF_8)
        .get();
  }
}
