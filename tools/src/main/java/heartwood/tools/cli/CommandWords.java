package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.resp.ProtocolException;
import heartwood.resp.Request;
import heartwood.resp.netty.FrameLimits;
import heartwood.resp.netty.RespDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits a typed line into words with the server's own rules for quotes. Stateless. */
final class CommandWords {
  private static final int MAX_LINE_BYTES = 512 << 20;
  private static final FrameLimits LIMITS =
      new FrameLimits(
          MAX_LINE_BYTES, MAX_LINE_BYTES, MAX_LINE_BYTES, MAX_LINE_BYTES, 1, MAX_LINE_BYTES);

  private CommandWords() {}

  /** The words of a line. Null if a quote is not closed. */
  static @Nullable List<byte[]> split(String line) {
    return split(line.getBytes(UTF_8));
  }

  /** Like {@link #split(String)}, but for a line of bytes in any encoding. */
  static @Nullable List<byte[]> split(byte[] line) {
    // Without the blank, a line that begins with a star would be read as a RESP request.
    ByteBuf bytes = Unpooled.wrappedBuffer(new byte[] {' '}, line, new byte[] {'\n'});
    RespDecoder decoder = new RespDecoder(LIMITS, true);
    List<byte[]> words = new ArrayList<>();
    try {
      if (decoder.decode(bytes)) {
        Request request = decoder.request();
        for (int i = 0; i < request.count(); i++) {
          words.add(Arguments.bytesOf(request, i));
        }
      }
      return words;
    } catch (ProtocolException e) {
      return null;
    }
  }
}
