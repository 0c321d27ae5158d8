package heartwood.resp;

/** Finds the ends of replies without decoding them. Stateless. */
public final class EncodedReplies {
  private EncodedReplies() {}

  /** Returns the position just past the end of the reply that starts at {@code begin}. */
  public static int endOf(byte[] bytes, int begin) {
    int at = begin;
    long missing = 1;
    while (missing > 0) {
      missing--;
      byte kind = bytes[at];
      int lineEnd = at + 1;
      while (bytes[lineEnd] != '\r') {
        lineEnd++;
      }
      int next = lineEnd + 2;
      switch (kind) {
        case '$', '=', '!' -> {
          long length = number(bytes, at + 1, lineEnd);
          at = length < 0 ? next : next + (int) length + 2;
        }
        case '*', '~', '>', '%', '|' -> {
          long count = Math.max(0, number(bytes, at + 1, lineEnd));
          boolean isOfPairs = kind == '%' || kind == '|';
          missing += isOfPairs ? 2 * count : count;
          missing += kind == '|' ? 1 : 0; // The value follows its attributes.
          at = next;
        }
        default -> at = next;
      }
    }
    return at;
  }

  private static long number(byte[] bytes, int from, int to) {
    boolean isNegative = bytes[from] == '-';
    long number = 0;
    for (int i = isNegative ? from + 1 : from; i < to; i++) {
      number = number * 10 + (bytes[i] - '0');
    }
    return isNegative ? -number : number;
  }
}
