package heartwood.server.report;

import heartwood.engine.command.Caller;
import java.nio.charset.StandardCharsets;

/**
 * Recognises the requests of the dashboard's pages, so that a page does not report itself as a slow
 * or failing client. Any client can take their name. So they still count in the statistics, the
 * slow log and the audit log, and their stalls and refusals are events. Stateless.
 */
public final class PageRequests {
  public static final String CLIENT_NAME = "heartwood-browser";

  private PageRequests() {}

  static boolean areSentBy(Caller caller) {
    return caller.name().equals(CLIENT_NAME);
  }

  /** A connection gets its name only after its login, so this takes any AUTH without a name. */
  public static boolean mayInclude(SlowLog.Entry slow) {
    String command = new String(slow.arguments().get(0), StandardCharsets.ISO_8859_1);
    return slow.name().equals(CLIENT_NAME) || (slow.name().isEmpty() && command.equals("AUTH"));
  }
}
