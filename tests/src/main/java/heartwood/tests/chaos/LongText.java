package heartwood.tests.chaos;

/**
 * Pads values so that they are long on disk, and abbreviates them in histories. Distinct values
 * stay distinct when abbreviated.
 */
final class LongText {
  private static final char FILLER = '.';

  private LongText() {}

  static String filler(int bytes) {
    return String.valueOf(FILLER).repeat(bytes);
  }

  /** Replaces the trailing filler characters with their count. */
  static String shorten(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == FILLER) {
      end--;
    }
    return end == text.length() ? text : text.substring(0, end) + "~" + (text.length() - end);
  }
}
