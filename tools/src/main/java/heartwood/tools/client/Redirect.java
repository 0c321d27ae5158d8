package heartwood.tools.client;

import heartwood.resp.Reply;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A redirect to another node: {@code MOVED slot host:port}, or ASK. Immutable. */
public record Redirect(boolean isAsk, int slot, String host, int port) {
  private static final Pattern FORM = Pattern.compile("(MOVED|ASK) (\\d{1,5}) (.*):(\\d{1,5})");

  /**
   * Reads a redirect from a reply; null if it is not one.
   *
   * @param asked the host that replied; an empty host in the redirect means the same one
   */
  public static @Nullable Redirect of(Reply reply, String asked) {
    if (!(reply instanceof Reply.SimpleError error)) {
      return null;
    }
    Matcher matcher = FORM.matcher(error.message());
    if (!matcher.matches()) {
      return null;
    }
    String host = matcher.group(3);
    return new Redirect(
        matcher.group(1).equals("ASK"),
        Integer.parseInt(matcher.group(2)),
        host.isEmpty() || host.equals("?") ? asked : host,
        Integer.parseInt(matcher.group(4)));
  }
}
