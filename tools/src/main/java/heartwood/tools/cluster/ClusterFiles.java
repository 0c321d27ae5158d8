package heartwood.tools.cluster;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClientTls;
import heartwood.tools.client.ClusterDir;
import heartwood.tools.client.ConnectOptions;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.client.LocalLogin;
import heartwood.tools.client.PlainAddresses;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a local cluster, with the configuration of its nodes. The number of nodes and
 * their ports are always read from these files. Confined to one thread.
 *
 * <p>Node N of base port B listens on B+N for clients that follow redirects, on B+100+N for those
 * that do not, on B+200+N for its peers, on B+300+N for status and metrics, and on B+400+N for
 * clients that ask a Redis Sentinel.
 */
public final class ClusterFiles {
  public static final int MAX_NODES = DefaultPorts.MAX_NODES;

  /**
   * With {@code --dev} the log is kept so short that a follower soon needs a snapshot, which lets
   * users watch a snapshot transfer.
   */
  public static final long DEV_LOG_BYTES = 1024 * 1024;

  /**
   * The highest node number. Numbers are never reused, and from 100 on a redirect port would be the
   * proxy port of another node.
   */
  private static final int MAX_NUMBER = 99;

  private static final int PROXY_OFFSET = DefaultPorts.PROXY_OFFSET;
  private static final int PEER_OFFSET = 200;
  private static final int ADMIN_OFFSET = DefaultPorts.ADMIN_OFFSET;
  private static final int SENTINEL_OFFSET = 400;
  private static final int MAX_PORT = 65_535;

  private final Path directory;
  private final List<NodeFiles> nodes;

  /** How to connect. Each node's file supplies what these options do not say. */
  private final ConnectOptions connect;

  private ClusterFiles(Path directory, List<NodeFiles> nodes, ConnectOptions connect) {
    this.directory = directory;
    this.nodes = nodes;
    this.connect = connect;
  }

  /** A copy with the options of a command line, such as a password that the files lack. */
  public ClusterFiles with(ConnectOptions connect) {
    return new ClusterFiles(directory, nodes, connect);
  }

  /** Reads the directory again. */
  ClusterFiles reopened() {
    return open(directory).with(connect);
  }

  /** Makes the nodes' files private. Earlier releases let other users of the machine read them. */
  void tighten() {
    int count =
        nodes.stream().mapToInt(node -> PrivateFiles.tighten(node.directory()).size()).sum();
    if (count > 0) {
      Stdio.err()
          .println(
              "made "
                  + Plural.of(count, "file")
                  + " in "
                  + directory
                  + " private: other users could read them.");
    }
  }

  public static boolean exists(Path directory) {
    return IntStream.rangeClosed(1, MAX_NUMBER)
        .mapToObj(number -> new NodeFiles(number, directory.resolve("node-" + number)))
        .anyMatch(node -> Files.exists(node.config()));
  }

  public static ClusterFiles open(Path directory) {
    if (!exists(directory)) {
      throw Files.exists(directory.resolve("admin-password"))
          ? Failure.failed(
              "this is a folder of heartwood init. Tools take it as --cluster-dir "
                  + ShellWord.of(directory))
          : ClusterDir.noCluster(directory);
    }
    Path absolute = real(directory);
    List<NodeFiles> nodes = new ArrayList<>();
    for (int number = 1; number <= MAX_NUMBER; number++) {
      NodeFiles node = new NodeFiles(number, absolute.resolve("node-" + number));
      if (Files.exists(node.config())) {
        nodes.add(node);
      }
    }
    return new ClusterFiles(absolute, List.copyOf(nodes), new ConnectOptions());
  }

  /** Writes the files of a new cluster. Does not start anything. */
  public static ClusterFiles create(Path directory, int nodeCount, int basePort) {
    List<MemberAddress> members = members(nodeCount, basePort);
    String clusterId = "local-" + UUID.randomUUID().toString().substring(0, 8);
    try {
      if (!Files.isDirectory(directory)) {
        PrivateFiles.createDirectories(directory);
      }
      Path absolute = real(directory);
      // Write node 1 last. A run that is interrupted before that can be repeated.
      for (int number = nodeCount; number >= 1; number--) {
        NodeFiles node = new NodeFiles(number, absolute.resolve("node-" + number));
        PrivateFiles.createDirectories(node.directory());
        MemberAddress self = members.get(number - 1);
        ConfigFile.replace(node.config(), lines(node, clusterId, self, members));
      }
    } catch (IOException e) {
      throw Failure.failed("cannot write the cluster\'s files: " + FileFault.describe(e));
    }
    return open(directory);
  }

  /** The nodes' files and processes name their directory, and a link to it may go away. */
  private static Path real(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException e) {
      throw Failure.failed(FileFault.describe(e));
    }
  }

  /** Fails if a port of a new cluster is in use. Call it before anything is written. */
  public static void requireFreePorts(int nodeCount, int basePort) {
    int other = basePort < MAX_PORT / 2 ? basePort + 10_000 : 7000;
    String advice = ". Choose other ports, for example with --base-port " + other + ".";
    members(nodeCount, basePort).forEach(member -> FreePorts.require(member, advice));
  }

  static boolean hasFreePorts(int nodeCount, int basePort) {
    return members(nodeCount, basePort).stream().allMatch(FreePorts::areFree);
  }

  private static List<MemberAddress> members(int nodeCount, int basePort) {
    if (nodeCount < 1 || nodeCount > MAX_NODES) {
      throw Failure.usage("--nodes " + nodeCount + " (expected: 1.." + MAX_NODES + ")");
    }
    int maxBasePort = MAX_PORT - PEER_OFFSET - MAX_NODES;
    if (basePort < 1 || basePort > maxBasePort) {
      throw Failure.usage("--base-port " + basePort + " (expected: 1.." + maxBasePort + ")");
    }
    return IntStream.rangeClosed(1, nodeCount)
        .mapToObj(number -> member(number, basePort))
        .toList();
  }

  private static MemberAddress member(int number, int basePort) {
    int adminPort = basePort + ADMIN_OFFSET + number;
    return new MemberAddress(
        number,
        "127.0.0.1",
        basePort + number,
        basePort + PROXY_OFFSET + number,
        basePort + PEER_OFFSET + number,
        adminPort <= MAX_PORT ? adminPort : 0);
  }

  /** The member's Sentinel port, or 0 if that port is in use. A cluster works without it. */
  private static int sentinelPort(MemberAddress member) {
    int port = member.redirectPort() + SENTINEL_OFFSET;
    return port <= MAX_PORT && FreePorts.isFree(member, port) ? port : 0;
  }

  /** Writes the files of a new node that will join the cluster. Does not start it. */
  NodeFiles createJoining() {
    int number = 1;
    while (Files.exists(directory.resolve("node-" + number)) || Files.exists(retired(number))) {
      number++; // Never reuse a number: the new node would not know the votes of the old one.
    }
    if (number > MAX_NUMBER) {
      throw Failure.failed(
          directory + " has already had " + MAX_NUMBER + " nodes, and numbers are not reused");
    }
    ServerConfig first = config(nodes.get(0));
    MemberAddress known = first.get(Directives.CLUSTER_MEMBERS).get(0);
    MemberAddress member = member(number, known.redirectPort() - known.id());
    FreePorts.require(member, ".");
    NodeFiles node = new NodeFiles(number, directory.resolve("node-" + number));
    List<String> lines = lines(node, first.get(Directives.CLUSTER_ID), member, List.of(member));
    lines.add("cluster-join yes");
    lines.addAll(ClusterTls.lines(first));
    if (!first.get(Directives.REQUIREPASS).isEmpty()) {
      lines.add("requirepass " + quoted(first.get(Directives.REQUIREPASS)));
    }
    try {
      PrivateFiles.createDirectories(node.directory());
      ConfigFile.replace(node.config(), lines);
    } catch (IOException e) {
      throw Failure.failed("cannot write the cluster\'s files: " + FileFault.describe(e));
    }
    return node;
  }

  private static List<String> lines(
      NodeFiles node, String clusterId, MemberAddress self, List<MemberAddress> members) {
    List<String> lines = new ArrayList<>();
    lines.add("# A node of a local cluster, written by heartwood.");
    lines.add("cluster-id " + clusterId);
    members.forEach(member -> lines.add("cluster-members " + member));
    lines.add("node-id " + self.id());
    lines.add("bind 127.0.0.1");
    lines.add("port " + self.redirectPort());
    lines.add("proxy-port " + self.proxyPort());
    lines.add("sentinel-port " + sentinelPort(self));
    lines.add("dir " + quoted(node.data().toString()));
    return lines;
  }

  static String quoted(String path) {
    return '"' + path.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  public Path directory() {
    return directory;
  }

  public List<NodeFiles> nodes() {
    return nodes;
  }

  /** The node with a number that the user has given. */
  NodeFiles node(int number) {
    return nodes.stream()
        .filter(node -> node.number() == number)
        .findFirst()
        .orElseThrow(() -> Failure.usage("there is no node " + number + " in " + directory));
  }

  /** The addresses of all nodes, from their files. */
  public List<MemberAddress> members() {
    return nodes.stream().map(this::address).toList();
  }

  MemberAddress address(NodeFiles node) {
    return config(node).get(Directives.CLUSTER_MEMBERS).stream()
        .filter(member -> member.id() == node.number())
        .findFirst()
        .orElseThrow(
            () ->
                Failure.failed(
                    node.config() + " has no entry in cluster-members for the node itself"));
  }

  private Path retired(int number) {
    return directory.resolve("node-" + number + "-removed");
  }

  /** Renames the directory of a removed node, to keep its files. */
  void retire(NodeFiles node) {
    Path retired = retired(node.number());
    try {
      Files.move(node.directory(), retired);
    } catch (IOException e) {
      throw Failure.failed(
          "cannot move " + node.directory() + " to " + retired + ": " + FileFault.describe(e));
    }
  }

  /**
   * Turns one node into a new cluster of its own, and renames the directories of the others. An
   * interrupted call can be repeated, because it writes the node's own file last.
   */
  void makeSingle(NodeFiles survivor, String clusterId) {
    ServerConfig config = config(survivor);
    MemberAddress self = address(survivor);
    List<String> lines = lines(survivor, clusterId, self, List.of(self));
    lines.addAll(ClusterTls.lines(config));
    if (!config.get(Directives.REQUIREPASS).isEmpty()) {
      lines.add("requirepass " + quoted(config.get(Directives.REQUIREPASS)));
    }
    nodes.stream().filter(node -> node.number() != survivor.number()).forEach(this::retire);
    try {
      ConfigFile.replace(survivor.config(), lines);
    } catch (IOException e) {
      throw Failure.failed("cannot write the cluster\'s files: " + FileFault.describe(e));
    }
  }

  /** Where applications connect, from the nodes' files. */
  public PlainAddresses plainAddresses() {
    return PlainAddresses.of(nodes.stream().map(this::config).toList());
  }

  public List<ClientOptions> clients() {
    return nodes.stream().map(this::client).toList();
  }

  ClientOptions client(NodeFiles node) {
    ServerConfig config = config(node);
    return new LocalLogin(config, connect).at(config.get(Directives.PORT));
  }

  /** How to reach the admin ports with TLS; null for plaintext. */
  public @Nullable ClientTls adminTls() {
    return new LocalLogin(config(nodes.get(0)), connect).tls(TlsDirectives.ADMIN);
  }

  /** The number of each node, by its address for clients. */
  Map<String, Integer> numbers() {
    return nodes.stream()
        .collect(Collectors.toMap(node -> client(node).address(), NodeFiles::number));
  }

  /** The addresses of the nodes' admin ports, as HOST:PORT. Nodes without one are left out. */
  public List<String> adminAddresses() {
    return nodes.stream()
        .map(node -> adminPort(config(node)))
        .filter(port -> port != 0)
        .map(port -> "127.0.0.1:" + port)
        .toList();
  }

  private static int adminPort(ServerConfig config) {
    MemberAddress own = ListenAddress.own(config);
    return config.isGiven(Directives.ADMIN_PORT) || own == null
        ? config.get(Directives.ADMIN_PORT)
        : own.adminPort();
  }

  public ServerConfig config(NodeFiles node) {
    try {
      return ConfigReader.read(node.config());
    } catch (ConfigException e) {
      throw Failure.failed(e.reason());
    }
  }

  /**
   * Whether the cluster has had a leader. After that nothing is bootstrapped again, because a node
   * that lost its data must not start as a new one under its old number.
   */
  public boolean isFormed() {
    return Files.exists(formed());
  }

  /** Records that the cluster has had a leader. */
  public void markFormed() {
    try {
      PrivateFiles.write(formed(), "");
    } catch (IOException e) {
      throw Failure.failed("cannot write the cluster\'s files: " + FileFault.describe(e));
    }
  }

  private Path formed() {
    return directory.resolve("formed");
  }

  /** Whether users may inject faults through the nodes' admin ports. */
  boolean isDev() {
    return Files.exists(dev());
  }

  /** Turns fault injection on or off for all nodes that are started from now on. */
  void setDev(boolean isDev) {
    try {
      if (isDev) {
        PrivateFiles.write(dev(), "");
      } else {
        Files.deleteIfExists(dev());
      }
    } catch (IOException e) {
      throw Failure.failed("cannot write the cluster's files: " + FileFault.describe(e));
    }
  }

  private Path dev() {
    return directory.resolve("dev");
  }
}
