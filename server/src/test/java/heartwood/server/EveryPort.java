package heartwood.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Two nodes in this process, each with every port that takes commands. Every user has the password
 * x. Calls block until they are interrupted, so a test needs a timeout. Confined.
 */
final class EveryPort implements AutoCloseable {
  enum Kind {
    REDIRECT,
    PROXY,
    HTTP,
    REPLICA,
    SENTINEL,
    UNIX
  }

  /** A port of a node. */
  record Port(int node, Kind kind, SocketAddress address) {
    /** Sends commands on a new connection, and returns all that comes back. */
    String send(String user, List<String> commands) throws IOException {
      return kind == Kind.HTTP
          ? exchange(address, post(user, commands))
          : sendLines(address, "AUTH " + user + " x", String.join("\r\n", commands));
    }

    private static String post(String user, List<String> commands) {
      StringBuilder form = new StringBuilder("password=x&user=" + user);
      for (String command : commands) {
        String[] words = command.split(" ", -1);
        for (String word : words) {
          form.append("&word=").append(URLEncoder.encode(word, ISO_8859_1));
        }
        form.append("&length=").append(words.length);
      }
      return "POST /v1/commands HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n"
          + "Content-Type: application/x-www-form-urlencoded\r\n"
          + ("Content-Length: " + form.length() + "\r\n\r\n" + form);
    }

    @Override
    public String toString() {
      return kind + " of node " + node;
    }
  }

  private static final int NODES = 2;

  private final LocalCluster cluster;
  private final List<Port> ports = new ArrayList<>();

  EveryPort(Path directory, String... moreFlags) {
    List<Integer> replicaPorts = FreePorts.find(NODES);
    cluster =
        ClusterLayout.of(NODES, moreFlags)
            .withAdminPorts()
            .withSentinelPorts()
            .withFlags(
                node ->
                    List.of(
                        "--sentinel-replica-port",
                        "" + replicaPorts.get(node - 1),
                        "--unixsocket",
                        directory + "/s" + node))
            .start();
    for (int node : cluster.members()) {
      MemberAddress address = cluster.address(node);
      add(node, Kind.REDIRECT, address.redirectPort());
      add(node, Kind.PROXY, address.proxyPort());
      add(node, Kind.HTTP, address.adminPort());
      add(node, Kind.REPLICA, replicaPorts.get(node - 1));
      add(node, Kind.SENTINEL, cluster.layout().sentinelPort(node));
      ports.add(new Port(node, Kind.UNIX, UnixDomainSocketAddress.of(directory + "/s" + node)));
    }
  }

  private void add(int node, Kind kind, int port) {
    ports.add(new Port(node, kind, new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
  }

  Port port(int node, Kind kind) {
    return ports.stream()
        .filter(port -> port.node() == node && port.kind() == kind)
        .findAny()
        .orElseThrow();
  }

  /** The ports of the leader and of the follower. */
  List<Port> all() {
    return ports;
  }

  /** The commands and subcommands of all ports. */
  List<CommandSpec> commands() {
    CommandTable table = cluster.control(1).node().core().table;
    Stream<CommandSpec> onlyAtSentinel =
        sentinelCommands().stream().filter(command -> table.named(command.name()) == null);
    return Stream.concat(leavesOf(table).stream(), onlyAtSentinel).toList();
  }

  List<CommandSpec> sentinelCommands() {
    return leavesOf(cluster.control(1).node().sentinelCommands());
  }

  private static List<CommandSpec> leavesOf(CommandTable table) {
    return table.all().stream().filter(command -> !command.isContainer()).toList();
  }

  /** Sends inline commands on a new connection to any node, and returns all replies. */
  static String sendLines(SocketAddress address, String... commands) throws IOException {
    return exchange(address, String.join("\r\n", commands) + "\r\nQUIT\r\n");
  }

  private static String exchange(SocketAddress address, String request) throws IOException {
    try (SocketChannel channel = SocketChannel.open(address)) {
      write(channel, request);
      return new String(Channels.newInputStream(channel).readAllBytes(), ISO_8859_1);
    }
  }

  static void write(SocketChannel channel, String text) throws IOException {
    channel.write(ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
  }

  @Override
  public void close() {
    cluster.close();
  }
}
