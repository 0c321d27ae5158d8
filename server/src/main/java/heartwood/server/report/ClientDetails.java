package heartwood.server.report;

import java.util.regex.Pattern;

/**
 * Removes clients' names, users and addresses from an event or a warning, for a user who may not
 * run CLIENT LIST. It works on the text, because the events of earlier processes are stored only as
 * that. So a text may name a client only in one of these forms. Stateless.
 *
 * <pre>
 *   … (user app, client job at 10.0.0.7:50312)    see {@link Incidents#describe}
 *   User app flushed …
 *   … It has refused 10.0.0.7.
 * </pre>
 */
public final class ClientDetails {
  /** Names have no spaces. The second alternative is for a text that was truncated. */
  private static final Pattern SENDER =
      Pattern.compile(
          " \\((?:user \\S*, )?client (?:\\S++ at )?+\\S*\\)| \\((?:user|client) .*",
          Pattern.DOTALL);

  private static final Pattern WRITER = Pattern.compile("^User \\S*");
  private static final Pattern REFUSED = Pattern.compile("It has refused \\S+$");

  private ClientDetails() {}

  public static String removeFrom(String text) {
    String rest = SENDER.matcher(text).replaceAll("");
    rest = WRITER.matcher(rest).replaceFirst("A user");
    return REFUSED.matcher(rest).replaceFirst("It has refused a client.");
  }
}
