package heartwood.server.config;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * One word of {@code bind} or {@code admin-bind}, read as Redis reads it. Immutable.
 *
 * @param host a name or an address. {@code *} becomes the IPv4 wildcard address, and {@code ::*}
 *     the IPv6 one
 * @param isOptional whether the word begins with a minus: the node starts even if it cannot listen
 *     there
 */
public record BindAddress(String host, boolean isOptional) {
  public static List<BindAddress> parse(List<String> words) {
    return words.stream().map(BindAddress::parse).toList();
  }

  public static BindAddress parse(String word) {
    boolean isOptional = word.startsWith("-");
    String host = isOptional ? word.substring(1) : word;
    return new BindAddress(
        switch (host) {
          case "*" -> "0.0.0.0";
          case "::*" -> "::";
          default -> host;
        },
        isOptional);
  }

  /** Looks the host up, so it may block. The result is unresolved if the host is unknown. */
  public InetSocketAddress resolve(int port) {
    return new InetSocketAddress(host, port);
  }
}
