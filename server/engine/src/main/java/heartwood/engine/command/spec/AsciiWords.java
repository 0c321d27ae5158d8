package heartwood.engine.command.spec;

import heartwood.resp.Request;

/** Compares ASCII words within requests, ignoring case and without creating strings. */
public final class AsciiWords {
  public static final int PREFIX_LETTERS = 7;

  private AsciiWords() {}

  public static boolean equal(Request request, int argument, String word) {
    int length = request.length(argument);
    if (length != word.length()) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (lower(request.byteAt(argument, i)) != lower(word.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  /**
   * The length of an argument, up to 255, and its first letters in lower case. So a short word is
   * hashed and compared as one number.
   */
  public static long prefix(Request request, int argument) {
    int length = request.length(argument);
    long letters = 0;
    for (int i = Math.min(length, PREFIX_LETTERS) - 1; i >= 0; i--) {
      letters = letters << 8 | lower(request.byteAt(argument, i) & 0xff);
    }
    return letters << 8 | Math.min(length, 0xff);
  }

  private static int lower(int letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }
}
