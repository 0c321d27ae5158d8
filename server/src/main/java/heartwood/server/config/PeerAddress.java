package heartwood.server.config;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of {@code cluster-peers}: {@code host:port}, an IPv6 address in brackets. Immutable.
 *
 * @param host in lower case, because members are matched by their address
 * @param port the port on which the node listens for its peers
 */
public record PeerAddress(String host, int port) {
  private static final Pattern FORM =
      Pattern.compile("(?:\\[([0-9a-f:.]{2,45})\\]|([a-z0-9._-]{1,253})):(\\d{1,5})");

  /** Reads the format that {@link #toString} writes. */
  public static PeerAddress parse(String text) throws ConfigException {
    Matcher matcher = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!matcher.matches()) {
      throw new ConfigException("'" + text + "' is not a peer (expected: host:port)");
    }
    String host = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
    return new PeerAddress(host, (int) ValueType.requireLong(matcher.group(3), 1, 65_535));
  }

  /**
   * Whether a value of {@code cluster-self} means this peer: the whole entry, its host, or the
   * first labels of its host name.
   */
  boolean isNamed(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return toString().equals(lower)
        || host.equals(lower)
        || (host.startsWith(lower + ".") && !host.matches("[0-9.]+"));
  }

  @Override
  public String toString() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}
