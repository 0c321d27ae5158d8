package heartwood.server.config;

import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One word of {@code admin-hosts}: a host as it stands in a browser's address bar. Immutable.
 *
 * @param port 0 for the default port of HTTP or HTTPS
 */
public record PublicHost(String name, int port) {
  private static final Pattern FORM =
      Pattern.compile("([a-zA-Z0-9][a-zA-Z0-9.-]*|\\[[0-9a-fA-F:]+])(?::(\\d{1,5}))?");

  static PublicHost parse(String word) throws ConfigException {
    Matcher form = FORM.matcher(word);
    if (!form.matches()) {
      throw new ConfigException(
          "argument must be a host name",
          ": '" + word + "' (expected: NAME or NAME:PORT, without a scheme, path or wildcard)");
    }
    String port = form.group(2);
    return new PublicHost(
        form.group(1), port == null ? 0 : (int) ValueType.requireLong(port, 1, 65_535));
  }

  /** Whether a page with this origin came from this host. Another port is another site. */
  public boolean isOriginOf(URI origin) {
    int usual = "https".equals(origin.getScheme()) ? 443 : 80;
    int asked = origin.getPort() < 0 ? usual : origin.getPort();
    return name.equalsIgnoreCase(origin.getHost()) && asked == (port == 0 ? usual : port);
  }

  @Override
  public String toString() {
    return port == 0 ? name : name + ":" + port;
  }
}
