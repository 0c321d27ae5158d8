package heartwood.server.command;

/** Makes text from a client safe for the node's log. Stateless. */
public final class LogText {
  private LogText() {}

  /**
   * Replaces control characters. Text from a client must not end a line or move the cursor of a
   * terminal.
   */
  public static String printable(String text) {
    StringBuilder shown = new StringBuilder();
    text.chars().forEach(c -> shown.append(Character.isISOControl(c) ? '?' : (char) c));
    return shown.toString();
  }
}
