package heartwood.server.command.spec;

import heartwood.resp.Request;

/** Compares and hashes ASCII words within requests, ignoring case and without creating strings. */
public final class AsciiWords {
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

  public static int hash(Request request, int argument) {
    int hash = 0;
    for (int i = 0; i < request.length(argument); i++) {
      hash = 31 * hash + lower(request.byteAt(argument, i));
    }
    return spread(hash);
  }

  /** Equals {@link #hash(Request, int)} of the same word. */
  public static int hash(String word) {
    int hash = 0;
    for (int i = 0; i < word.length(); i++) {
      hash = 31 * hash + lower(word.charAt(i));
    }
    return spread(hash);
  }

  private static int spread(int hash) {
    return hash ^ (hash >>> 7) ^ (hash >>> 15);
  }

  private static int lower(int letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }
}
