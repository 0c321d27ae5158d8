package heartwood.tools.console;

/** Quotes the words of printed command lines. Stateless. */
public final class ShellWord {
  private ShellWord() {}

  /** One word for a POSIX shell. */
  public static String of(Object value) {
    String word = value.toString();
    return word.matches("[\\w@%+:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
