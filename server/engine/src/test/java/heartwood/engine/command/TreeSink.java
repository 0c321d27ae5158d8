package heartwood.engine.command;

import heartwood.resp.RespVersion;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Collects replies of RESP2 as trees: a list for an array, text for all else. Integers are bare,
 * bulk strings quoted, errors begin with a minus.
 */
public final class TreeSink extends RespText {
  public TreeSink() {
    super(() -> RespVersion.RESP2);
  }

  /** The one reply that was written; fails if it is incomplete or followed by another. */
  public Object take() {
    String text = toString();
    buffer().clear();
    return RespTree.parseWhole(text, false);
  }

  /** Bytes as text in quotes, the unprintable ones as in redis-cli. */
  public static String quoted(byte[] bytes) {
    if (!needsEscapes(bytes)) {
      return '"' + new String(bytes, StandardCharsets.ISO_8859_1) + '"';
    }
    StringBuilder text = new StringBuilder("\"");
    for (byte each : bytes) {
      if (each == '"' || each == '\\') {
        text.append('\\').append((char) each);
      } else if (each >= ' ' && each < 127) {
        text.append((char) each);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
    return text.append('"').toString();
  }

  private static boolean needsEscapes(byte[] bytes) {
    for (byte each : bytes) {
      if (each < ' ' || each == 127 || each == '"' || each == '\\') {
        return true;
      }
    }
    return false;
  }
}
