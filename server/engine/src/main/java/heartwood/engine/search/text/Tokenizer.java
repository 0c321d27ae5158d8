package heartwood.engine.search.text;

import java.util.Set;
import java.util.function.Consumer;

/**
 * Splits a text into terms, which are folded but not stemmed. A backslash makes the separator after
 * it a part of the term. Stateless.
 */
public final class Tokenizer {
  private Tokenizer() {}

  /** Whether a byte is ASCII, but no letter, digit or underscore. */
  public static boolean isSeparator(int unsignedByte) {
    int lower = unsignedByte | 0x20;
    return unsignedByte < 0x80
        && unsignedByte != '_'
        && (lower < 'a' || lower > 'z')
        && (unsignedByte < '0' || unsignedByte > '9');
  }

  /** Visits the terms of a text in their order, without the stop words. */
  public static void forEach(byte[] text, Set<String> stopWords, Consumer<String> action) {
    StringBuilder word = new StringBuilder();
    for (int i = 0; i <= text.length; i++) {
      int next = i < text.length ? text[i] & 0xff : ' ';
      if (next == '\\' && i + 1 < text.length) {
        word.append((char) (text[++i] & 0xff));
      } else if (!isSeparator(next)) {
        word.append((char) next);
      } else if (word.length() > 0) {
        String term = CaseFolding.fold(word.toString());
        word.setLength(0);
        if (!stopWords.contains(term)) {
          action.accept(term);
        }
      }
    }
  }
}
