package heartwood.rdb;

import java.util.HexFormat;

/** Shows a key in a message. Stateless. */
public final class KeyText {
  private static final int MAX_BYTES = 100;

  private KeyText() {}

  /** The key in quotes, escaped as by redis-cli. A long key is truncated. */
  public static String quote(byte[] key) {
    return quote(key, MAX_BYTES);
  }

  /** The whole key in quotes, for output that programs read. */
  public static String quoteWhole(byte[] key) {
    return quote(key, key.length);
  }

  private static String quote(byte[] key, int maxBytes) {
    StringBuilder text = new StringBuilder("\"");
    for (int i = 0; i < Math.min(key.length, maxBytes); i++) {
      if (key[i] == '"' || key[i] == '\\') {
        text.append('\\').append((char) key[i]);
      } else if (key[i] >= ' ' && key[i] <= '~') {
        text.append((char) key[i]);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(key[i]));
      }
    }
    return text.append(key.length > maxBytes ? "\"..." : "\"").toString();
  }
}
