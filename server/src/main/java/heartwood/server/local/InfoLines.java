package heartwood.server.local;

import heartwood.server.command.RedisText;
import java.util.HexFormat;

/** The lines of a section of INFO, each ended by CR LF. Confined to one thread. */
final class InfoLines {
  private final StringBuilder text = new StringBuilder(1024);

  InfoLines(String section) {
    text.append("# ").append(section).append("\r\n");
  }

  void put(String name, Object value) {
    appendEscaped(name);
    text.append(':');
    appendEscaped(String.valueOf(value));
    text.append("\r\n");
  }

  /** Most fields are numbers. Their names are constants, so nothing needs escaping. */
  void put(String name, long value) {
    text.append(name).append(':').append(value).append("\r\n");
  }

  /** Writes control characters like \x0d, so that a user's text cannot start a line. */
  private void appendEscaped(String part) {
    int plain = 0;
    while (plain < part.length() && part.charAt(plain) >= ' ') {
      plain++;
    }
    text.append(part.substring(0, plain));
    for (int i = plain; i < part.length(); i++) {
      char letter = part.charAt(i);
      if (letter < ' ') {
        text.append("\\x").append(HexFormat.of().toHexDigits((byte) letter));
      } else {
        text.append(letter);
      }
    }
  }

  void put(String name, boolean value) {
    put(name, value ? 1 : 0);
  }

  /** Adds a number of bytes, and a second line with the same number in a readable form. */
  void putBytes(String name, long bytes) {
    put(name, bytes);
    put(name + "_human", RedisText.human(bytes));
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
