package heartwood.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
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
      try (SocketChannel channel = SocketChannel.open(address)) {
        write(
            channel,
            kind == Kind.HTTP
                ? post(user, commands)
                : "AUTH " + user + " x\r\n" + String.join("\r\n", commands) + "\r\nQUIT\r\n");
        return new String(Channels.newInputStream(channel).readAllBytes(), ISO_8859_1);
      }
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

  private final List<ServerNode> nodes = new ArrayList<>();
  private final List<Port> ports = new ArrayList<>();

  EveryPort(Path directory, String... moreFlags) throws IOException, ConfigException {
    List<ServerSocket> reserved = new ArrayList<>();
    List<String> members = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      for (Kind kind : Kind.values()) {
        reserved.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        SocketAddress free = reserved.get(reserved.size() - 1).getLocalSocketAddress();
        SocketAddress file = UnixDomainSocketAddress.of(directory.resolve("s" + node));
        ports.add(new Port(node, kind, kind == Kind.UNIX ? file : free));
      }
      int peerPort = reserved.get(reserved.size() - 1).getLocalPort(); // UNIX has left it unused.
      members.add(
          "%d@127.0.0.1:%s:%s:%d:%s"
              .formatted(
                  node,
                  number(node, Kind.REDIRECT),
                  number(node, Kind.PROXY),
                  peerPort,
                  number(node, Kind.HTTP)));
    }
    for (ServerSocket socket : reserved) {
      socket.close();
    }
    for (int node = 1; node <= NODES; node++) {
      List<String> flags = new ArrayList<>(List.of(moreFlags));
      flags.addAll(List.of("--dir", directory + "/" + node, "--node-id", "" + node));
      flags.addAll(List.of("--cluster-id", "ports", "--cluster-bootstrap", "yes"));
      flags.addAll(List.of("--election-timeout-ms", "1500", "--leader-wait-ms", "60000"));
      flags.addAll(List.of("--port", number(node, Kind.REDIRECT)));
      flags.addAll(List.of("--proxy-port", number(node, Kind.PROXY)));
      flags.addAll(List.of("--admin-port", number(node, Kind.HTTP)));
      flags.addAll(List.of("--sentinel-replica-port", number(node, Kind.REPLICA)));
      flags.addAll(List.of("--sentinel-port", number(node, Kind.SENTINEL)));
      flags.addAll(List.of("--unixsocket", directory + "/s" + node, "--cluster-members"));
      flags.addAll(members);
      nodes.add(ServerNode.start(ConfigReader.read(flags), null));
    }
  }

  private String number(int node, Kind kind) {
    return Integer.toString(((InetSocketAddress) port(node, kind).address()).getPort());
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
    CommandTable table = nodes.get(0).core().table;
    Stream<CommandSpec> onlyAtSentinel =
        sentinelCommands().stream().filter(command -> table.named(command.name()) == null);
    return Stream.concat(leavesOf(table).stream(), onlyAtSentinel).toList();
  }

  List<CommandSpec> sentinelCommands() {
    return leavesOf(nodes.get(0).sentinelCommands());
  }

  private static List<CommandSpec> leavesOf(CommandTable table) {
    return table.all().stream().filter(command -> !command.isContainer()).toList();
  }

  static void write(SocketChannel channel, String text) throws IOException {
    channel.write(ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
  }

  @Override
  public void close() {
    nodes.forEach(ServerNode::crash); // The second one could not hand its leadership over.
  }
}
