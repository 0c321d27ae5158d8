package heartwood.rdb;

import heartwood.resp.ByteText;

/** Shows a key in a message. Stateless. */
public final class KeyText {
  private static final int MAX_BYTES = 100;
  private static final ByteText ESCAPES = ByteText.asciiExcept("").withShortEscapes("\"\\");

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
    String shown = ESCAPES.of(key, 0, Math.min(key.length, maxBytes));
    return '"' + shown + (key.length > maxBytes ? "\"..." : "\"");
  }
}
