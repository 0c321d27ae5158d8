package heartwood.server.config;

import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.permissions;
import static heartwood.server.config.ValueType.port;
import static heartwood.server.config.ValueType.text;
import static heartwood.server.config.ValueType.words;

import java.util.List;

/** The directives about the ports for clients, and their connections. */
public interface ClientDirectives {
  DirectiveGroup CLIENT_GROUP = new DirectiveGroup();

  Directive<Integer> PORT =
      CLIENT_GROUP
          .atStart("port", port(), "6379")
          .help(
              "Port for Redis Cluster clients, which follow redirects. On a single node, or with"
                  + " cluster-enabled no, it serves plain clients. 0: the system chooses a free port.");
  Directive<Integer> PROXY_PORT =
      CLIENT_GROUP
          .atStart("proxy-port", port(), "0")
          .help(
              "Port for plain Redis clients: the node forwards their commands to the leader; 0: none.");
  Directive<Integer> SENTINEL_PORT =
      CLIENT_GROUP
          .atStart("sentinel-port", port(), "0")
          .help(
              "Port that answers like Redis Sentinel, for plain clients that move to another node by"
                  + " themselves; 0: none. Sentinel's usual port is 26379.");
  Directive<Integer> SENTINEL_REPLICA_PORT =
      CLIENT_GROUP
          .atStart("sentinel-replica-port", port(), "0")
          .help(
              "Port that Sentinel names for this node as a replica: a proxy port that reports the role"
                  + " slave. 0: a node that listens only on loopback chooses one; others are named"
                  + " with their proxy port.");
  Directive<String> SENTINEL_MASTER_NAME =
      CLIENT_GROUP
          .atStart("sentinel-master-name", text("NAME"), "mymaster")
          .sameOnAllNodes()
          .help("Name under which Sentinel clients ask for this cluster.");
  Directive<List<String>> BIND =
      CLIENT_GROUP
          .atStart("bind", words("ADDRESS …"), "127.0.0.1 -::1")
          .help(
              "Addresses to listen on. * means all IPv4 addresses, and ::* all IPv6 addresses. An"
                  + " address with a leading minus is skipped if it does not exist.");
  Directive<String> UNIXSOCKET =
      CLIENT_GROUP
          .atStart("unixsocket", text("PATH"), "")
          .help("Unix socket for plain Redis clients, which works like proxy-port; empty: none.");
  Directive<Integer> UNIXSOCKETPERM =
      CLIENT_GROUP
          .atStart("unixsocketperm", permissions(), "0")
          .help("Permissions of the Unix socket, such as 770; 0: as the umask allows.");
  Directive<String> UNIXSOCKETGROUP =
      CLIENT_GROUP
          .atStart("unixsocketgroup", text("GROUP"), "")
          .help("Group of the Unix socket; empty: that of the process.");
  Directive<Integer> TCP_BACKLOG =
      CLIENT_GROUP
          .atStart("tcp-backlog", integer(1, 65_535), "4096")
          .help("Maximum number of connections that wait to be accepted.");
  Directive<Integer> TCP_KEEPALIVE =
      CLIENT_GROUP
          .live("tcp-keepalive", integer(0, Integer.MAX_VALUE), "300")
          .help("TCP keepalive interval in seconds, for new clients; 0: none.");
  Directive<Integer> TIMEOUT =
      CLIENT_GROUP
          .live("timeout", integer(0, Integer.MAX_VALUE), "0")
          .help("Seconds after which the node disconnects an idle client; 0: never.");
  Directive<Integer> MAXCLIENTS =
      CLIENT_GROUP
          .live("maxclients", integer(1, 1_000_000), "10000")
          .help(
              "Maximum number of clients. The node also refuses clients when its file descriptors run short.");
}
