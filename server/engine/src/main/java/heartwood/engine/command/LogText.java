package heartwood.engine.command;

import java.util.regex.Pattern;

/** Makes text from a client safe for the node's log. Stateless. */
public final class LogText {
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private LogText() {}

  /**
   * Replaces control characters. Text from a client must not end a line or move the cursor of a
   * terminal.
   */
  public static String printable(String text) {
    return CONTROL.matcher(text).replaceAll("?");
  }
}
