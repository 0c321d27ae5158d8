package heartwood.lua.library;

/** Character classes as defined in the C locale. */
final class Characters {
  private Characters() {}

  static boolean isLetter(int c) {
    return isUpper(c) || isLower(c);
  }

  static boolean isUpper(int c) {
    return c >= 'A' && c <= 'Z';
  }

  static boolean isLower(int c) {
    return c >= 'a' && c <= 'z';
  }

  static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  static boolean isHexDigit(int c) {
    return isDigit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
  }

  static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  static boolean isPunctuation(int c) {
    return c > ' ' && c < 127 && !isLetter(c) && !isDigit(c);
  }

  static boolean isControl(int c) {
    return c < ' ' || c == 127;
  }
}
