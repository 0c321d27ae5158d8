package heartwood.server.command;

import heartwood.engine.command.RedisText;
import heartwood.resp.ByteText;

/** The lines of INFO, each ended by CR LF. Confined to one thread. */
final class InfoLines {
  private final StringBuilder text;

  InfoLines(int expectedBytes) {
    text = new StringBuilder(expectedBytes);
  }

  /** An empty line separates it from the section before. */
  void beginSection(String name) {
    text.append(text.isEmpty() ? "# " : "\r\n# ").append(name).append("\r\n");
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
    text.append(ByteText.ONE_LINE.of(part));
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
