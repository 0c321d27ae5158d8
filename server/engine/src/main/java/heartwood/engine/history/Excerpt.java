package heartwood.engine.history;

import java.util.Arrays;

/**
 * The beginning of a text that may be too long to hold. Immutable.
 *
 * @param length of the whole text
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Excerpt(byte[] start, long length) {
  public static Excerpt of(byte[] text, int maxBytes) {
    return new Excerpt(text.length <= maxBytes ? text : Arrays.copyOf(text, maxBytes), text.length);
  }

  public boolean isCut() {
    return start.length < length;
  }
}
