package heartwood.server.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/** Decides whether the configuration allows a node to use networks other than loopback. */
public final class NetworkRules {
  /** The error for clients of other machines in protected mode. It begins with Redis' DENIED. */
  public static final String PROTECTED_MODE_DENIED =
      "DENIED Heartwood is running in protected mode because no password is set for the default"
          + " user. In this mode connections are only accepted from the loopback interface. To"
          + " connect from elsewhere, set a password with the requirepass directive or with CONFIG"
          + " SET requirepass on loopback, or, where the network itself is trusted, turn protected"
          + " mode off with protected-mode no, or with the environment variable"
          + " HEARTWOOD_PROTECTED_MODE=no.";

  private NetworkRules() {}

  /** Whether a client may connect. */
  public static boolean acceptsClient(ServerConfig config, InetAddress client, boolean needsLogin) {
    return client.isLoopbackAddress()
        || !config.get(Directives.PROTECTED_MODE)
        || needsLogin
        || (acceptsPrivateAddresses(config) && isPrivate(client));
  }

  /** Whether protected mode lets other containers in. Only the tag {@code VERSION-redis} does. */
  public static boolean acceptsPrivateAddresses(ServerConfig config) {
    return config.container().isRedisTag()
        && config.container().passwordSources().isEmpty()
        && !config.isGiven(Directives.PROTECTED_MODE);
  }

  /** RFC 1918 and RFC 4193. Link-local and carrier-grade NAT addresses can belong to strangers. */
  private static boolean isPrivate(InetAddress address) {
    return address instanceof Inet4Address
        ? address.isSiteLocalAddress()
        : (address.getAddress()[0] & 0xFE) == 0xFC;
  }

  /** The error for a client that {@link #acceptsClient} refuses. */
  public static String denial(ServerConfig config) {
    if (acceptsPrivateAddresses(config)) {
      return PROTECTED_MODE_DENIED.replace("interface.", "interface and from private addresses.");
    }
    List<String> unused = config.container().passwordSources();
    return unused.isEmpty()
        ? PROTECTED_MODE_DENIED
        : PROTECTED_MODE_DENIED
            + " WARNING: no password is in effect, despite "
            + String.join(" and ", unused)
            + ".";
  }

  /**
   * Whether the node chooses a replica port by itself. It does so only on loopback. Elsewhere a
   * firewall could block that port, or fail to protect it.
   *
   * @param ownHost the address that the cluster announces for the node
   */
  public static boolean choosesReplicaPort(ServerConfig config, String ownHost) {
    return config.get(Directives.SENTINEL_PORT) != 0
        && config.get(Directives.SENTINEL_REPLICA_PORT) == 0
        && isLoopback(ownHost)
        && BindAddress.parse(config.get(Directives.BIND)).stream()
            .allMatch(address -> isLoopback(address.host()));
  }

  /** The reasons why a node must not start with this configuration, each as a sentence. */
  public static List<String> reasonsNotToStart(ServerConfig config) {
    List<String> reasons = new ArrayList<>(PeerRules.reasonsNotToStart(config));
    List<MemberAddress> members = config.get(Directives.CLUSTER_MEMBERS);
    reasons.addAll(reasonsToRequirePeerTls(config));
    boolean isStandalone = ListenAddress.isStandalone(config);
    String list = ListenAddress.hasPeers(config) ? "cluster-peers" : "cluster-members";
    if (!isStandalone && config.get(Directives.CLUSTER_ID).isEmpty()) {
      reasons.add(
          "cluster-id: must be given with "
              + list
              + " and be the same on all nodes; they use"
              + " it to refuse nodes of other clusters.");
    }
    if (members.stream().map(MemberAddress::id).distinct().count() != members.size()) {
      reasons.add("cluster-members: two members have the same id.");
    }
    int self = config.get(Directives.NODE_ID);
    if (!members.isEmpty()
        && self != Directives.AUTO
        && members.stream().noneMatch(member -> member.id() == self)) {
      reasons.add("node-id: " + self + " is not among the cluster-members.");
    }
    boolean announces =
        !config.get(Directives.CLUSTER_ANNOUNCE_IP).isEmpty()
            || config.get(Directives.CLUSTER_ANNOUNCE_PORT) != 0;
    if (!isStandalone && announces) {
      reasons.add(
          "cluster-announce-ip and cluster-announce-port: are for a cluster of one; otherwise"
              + " clients are told the addresses in "
              + list
              + ".");
    }
    for (BindAddress address : BindAddress.parse(config.get(Directives.ADMIN_BIND))) {
      String host = address.host();
      if (!isLoopback(host) && !guardsAdminPort(config)) {
        reasons.add(
            "admin-bind: "
                + host
                + " is not on loopback, so an admin-token must be given. Or set dashboard yes, which admits users with a password.");
      }
      if (!isLoopback(host) && config.get(Directives.DEV)) {
        reasons.add(
            "dev: others could cause failures through admin-bind "
                + host
                + ", which is not on"
                + " loopback.");
      }
    }
    if (config.get(Directives.ADMIN_TOKEN).isEmpty()
        && !config.get(Directives.ADMIN_TOKEN_EXTRA).isEmpty()) {
      reasons.add("admin-token-extra: protects nothing without an admin-token.");
    }
    if (!config.get(Directives.ADMIN_HOSTS).isEmpty()) {
      if (!guardsAdminPort(config)) {
        reasons.add(
            "admin-hosts: others can reach the admin port, so an admin-token must be given.");
      }
      if (config.get(Directives.DEV)) {
        reasons.add("dev: others could cause failures through admin-hosts; remove one of the two.");
      }
    }
    if (config.get(Directives.ELECTION_TIMEOUT_MS) < 2 * config.get(Directives.HEARTBEAT_MS)) {
      reasons.add("election-timeout-ms: must be at least twice heartbeat-ms.");
    }
    return reasons;
  }

  /**
   * Whether the admin port needs a token or a login. With only {@code dashboard yes}, no token is
   * right.
   */
  public static boolean guardsAdminPort(ServerConfig config) {
    return config.get(Directives.DASHBOARD) || !config.get(Directives.ADMIN_TOKEN).isEmpty();
  }

  public static boolean allowsRemotePeers(ServerConfig config) {
    return config.get(Directives.PEER_INSECURE)
        || TlsMode.of(config, TlsDirectives.PEERS) == TlsMode.REQUIRE;
  }

  /** Plaintext to peers on other machines needs explicit permission. Each reason is a sentence. */
  public static List<String> reasonsToRequirePeerTls(ServerConfig config) {
    List<String> reasons = new ArrayList<>();
    if (!allowsRemotePeers(config)) {
      for (MemberAddress member : config.get(Directives.CLUSTER_MEMBERS)) {
        if (!isLoopback(member.host())) {
          reasons.add(
              "cluster-members: peer "
                  + member.id()
                  + " at "
                  + member.host()
                  + " is not on loopback and peers have no TLS; set tls-peers require, or peer-insecure yes if the"
                  + " network between them is trusted.");
        }
      }
      if (config.get(Directives.CLUSTER_PEERS).stream()
          .anyMatch(peer -> !isLoopback(peer.host()))) {
        reasons.add(
            "cluster-peers: not all peers are on loopback, and peers have no TLS; set tls-peers require, or peer-insecure yes if the network between them is trusted.");
      }
    }
    return reasons;
  }

  /** Whether a host is a loopback address or localhost. Other names are not looked up. */
  public static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || host.equals("::1")
        || host.equals("0:0:0:0:0:0:0:1")
        || host.matches("127(\\.\\d{1,3}){3}");
  }
}
