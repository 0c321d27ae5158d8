package heartwood.resp;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Writes bytes as text, with Redis' escape {@code \xHH} for those that cannot stand for themselves.
 * Each instance is one choice of these bytes. Immutable.
 *
 * <p>Errors of logged commands have such text, and scripts can store them. So no result may change.
 */
public final class ByteText {
  /** What redis-cli and MONITOR show between quotes: {@code a\x00b\n}. */
  public static final ByteText QUOTED = asciiExcept("").withShortEscapes("\"\\\n\r\t\7\b");

  /** A value in a line of INFO, which clients split at commas and equals signs. */
  public static final ByteText INFO_VALUE = asciiExcept(" ,=\\");

  /** Keeps all text but the control characters below the space. */
  public static final ByteText ONE_LINE = new ByteText(Character.MAX_VALUE, "", "");

  private final char lastPlain;
  private final String reserved;
  private final String shortened;

  private ByteText(char lastPlain, String reserved, String shortened) {
    this.lastPlain = lastPlain;
    this.reserved = reserved;
    this.shortened = shortened;
  }

  /** Keeps printable ASCII, except for some characters. */
  public static ByteText asciiExcept(String reserved) {
    return new ByteText('~', reserved, "");
  }

  /** Writes some characters as C does, such as {@code \n} and {@code \"}. */
  public ByteText withShortEscapes(String characters) {
    return new ByteText(lastPlain, reserved, characters);
  }

  public String of(byte[] bytes) {
    return of(bytes, 0, bytes.length);
  }

  public String of(byte[] bytes, int offset, int length) {
    return of(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
  }

  /** An escape has only the low byte of its character. */
  public String of(String text) {
    int plainCount = 0;
    while (plainCount < text.length() && isPlain(text.charAt(plainCount))) {
      plainCount++;
    }
    if (plainCount == text.length()) {
      return text;
    }
    StringBuilder shown = new StringBuilder(text.length()).append(text, 0, plainCount);
    for (int i = plainCount; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (isPlain(letter)) {
        shown.append(letter);
      } else if (shortened.indexOf(letter) >= 0) {
        int control = "\n\r\t\7\b".indexOf(letter);
        shown.append('\\').append(control < 0 ? letter : "nrtab".charAt(control));
      } else {
        shown.append(escape((byte) letter));
      }
    }
    return shown.toString();
  }

  private boolean isPlain(char letter) {
    return letter >= ' '
        && letter <= lastPlain
        && (reserved.isEmpty() || reserved.indexOf(letter) < 0)
        && (shortened.isEmpty() || shortened.indexOf(letter) < 0);
  }

  /** The four characters {@code \xHH}. */
  public static String escape(byte value) {
    return "\\x".concat(HexFormat.of().toHexDigits(value));
  }
}
