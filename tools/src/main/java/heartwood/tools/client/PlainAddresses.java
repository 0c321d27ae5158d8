package heartwood.tools.client;

import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.config.TlsMode;
import heartwood.server.start.PortGuide;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Where an application connects whose client does not know Redis Cluster. The tools print this
 * before any other address. Immutable.
 *
 * @param urls of the ports for plain clients
 * @param sentinels as HOST:PORT
 */
public record PlainAddresses(List<String> urls, List<String> sentinels, String masterName) {
  private record Node(
      String host, boolean isTls, int plainPort, int sentinelPort, String masterName) {}

  public static PlainAddresses of(List<ServerConfig> configs) {
    List<Node> nodes = new ArrayList<>();
    for (ServerConfig config : configs) {
      MemberAddress own = Objects.requireNonNull(ListenAddress.own(config));
      nodes.add(
          new Node(
              own.host(),
              TlsMode.of(config, TlsDirectives.CLIENTS) == TlsMode.REQUIRE,
              ListenAddress.plainPort(config, false, own.redirectPort(), own.proxyPort()),
              config.get(Directives.SENTINEL_PORT),
              config.get(Directives.SENTINEL_MASTER_NAME)));
    }
    return join(nodes);
  }

  /**
   * From the INFO of members.
   *
   * @param infos gives no fields for a member that does not reply, so that no application is sent
   *     there
   */
  public static PlainAddresses of(
      List<ClientOptions> members, Function<ClientOptions, Map<String, String>> infos) {
    List<Node> nodes = new ArrayList<>();
    for (ClientOptions member : members) {
      Map<String, String> info = infos.apply(member);
      nodes.add(
          new Node(
              member.host(),
              member.tls() != null,
              port(info, "plain_port"),
              port(info, "sentinel_port"),
              info.getOrDefault("sentinel_master_name", "")));
    }
    return join(nodes);
  }

  private static PlainAddresses join(List<Node> nodes) {
    List<Node> sentinels = nodes.stream().filter(node -> node.sentinelPort() != 0).toList();
    return new PlainAddresses(
        nodes.stream()
            .filter(node -> node.plainPort() != 0)
            .map(node -> PortGuide.url(node.host(), node.plainPort(), node.isTls()))
            .toList(),
        sentinels.stream()
            .map(node -> new PeerAddress(node.host(), node.sentinelPort()).toString())
            .toList(),
        sentinels.isEmpty() ? "" : sentinels.get(0).masterName());
  }

  private static int port(Map<String, String> info, String field) {
    String text = info.getOrDefault(field, "");
    return text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
  }

  /** A line for the URLs and one for the Sentinels, if there are any. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (!urls.isEmpty()) {
      lines.add("Connect to " + String.join(" or ", urls));
    }
    if (!sentinels.isEmpty()) {
      lines.add(
          "Sentinels, for failover: "
              + String.join(",", sentinels)
              + " with the master name "
              + masterName);
    }
    return lines;
  }
}
