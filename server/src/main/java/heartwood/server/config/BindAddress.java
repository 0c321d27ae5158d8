package heartwood.server.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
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

  /**
   * Leaves out IPv6 addresses on a kernel without IPv6, as Redis does. If no other address is left,
   * they stay, so that the start fails.
   */
  public static List<BindAddress> supported(List<String> words) {
    List<BindAddress> all = parse(words);
    List<BindAddress> others = all.stream().filter(each -> !each.host.contains(":")).toList();
    return others.isEmpty() || others.equals(all) || hasIpv6() ? all : others;
  }

  public static boolean hasIpv6() {
    try {
      ServerSocketChannel.open(StandardProtocolFamily.INET6).close();
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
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

  /**
   * This address and, if it is a name with both IPv4 and IPv6, an optional one of the other family.
   * That is for a node's own name, which others may know by either family. A name that leads to
   * loopback first stays on loopback. Looks the host up, so it may block.
   */
  public List<BindAddress> inBothFamilies() {
    try {
      InetAddress[] all = InetAddress.getAllByName(host);
      for (InetAddress other : all) {
        if (other.getClass() != all[0].getClass()
            && other.isLoopbackAddress() == all[0].isLoopbackAddress()) {
          return List.of(this, new BindAddress(other.getHostAddress(), true));
        }
      }
      return List.of(this);
    } catch (UnknownHostException e) {
      return List.of(this); // Binding it will report that.
    }
  }

  /** Looks the host up, so it may block. The result is unresolved if the host is unknown. */
  public InetSocketAddress resolve(int port) {
    return new InetSocketAddress(host, port);
  }
}
