package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartwood.server.ServerNode;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RespConnection;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three small nodes in this JVM, on loopback, with a random name and password. Their files are
 * deleted when the cluster is closed or the process is asked to stop. After a crash, the next
 * warm-up of the same node deletes them. Thread-safe.
 */
final class WarmUpCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int NODES = 3;

  /** The limit of each node's log and overlay. It is small, so checkpoints get compiled too. */
  private static final long LIMIT_BYTES = 8 << 20;

  /** How long a command may wait for the first leader, on a machine that is busy compiling. */
  private static final int LEADER_WAIT_MILLIS = 20_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Jvm jvm;
  private final ServerConfig real;
  private final Path directory;
  private final String password = UUID.randomUUID().toString();
  private final List<ServerNode> nodes = new ArrayList<>();
  private final Thread atExit = new Thread(this::deleteAndExit, "warm-up-stop");

  /**
   * @param real the real node's configuration. Only settings that decide which code runs, or that
   *     suit the machine, are copied
   */
  WarmUpCluster(Jvm jvm, ServerConfig real, Path parent) throws IOException {
    this.jvm = jvm;
    this.real = real;
    directory = Files.createTempDirectory(parent, prefixOf(real));
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** Several nodes may share a machine, so the name depends on the real node's directory. */
  static String prefixOf(ServerConfig real) {
    String data = Path.of(real.get(Directives.DIR)).toAbsolutePath().toString();
    return "heartwood-warm-up-" + Integer.toHexString(data.hashCode()) + "-";
  }

  private void deleteLeftovers() throws IOException {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(directory.getParent(), prefixOf(real) + "*")) {
      for (Path other : found) {
        boolean isOwn = Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(directory));
        if (isOwn && Files.isDirectory(other, NOFOLLOW_LINKS) && !other.equals(directory)) {
          Directories.delete(other);
        }
      }
    }
  }

  synchronized void start() throws IOException {
    deleteLeftovers();
    List<Integer> ports = Stream.generate(LoopbackPorts::reserve).limit(2L * NODES).toList();
    List<MemberAddress> members =
        IntStream.range(0, NODES)
            .mapToObj(i -> new MemberAddress(i + 1, HOST, 0, ports.get(i), ports.get(NODES + i), 0))
            .toList();
    ServerConfig common =
        ServerConfig.defaults()
            .with(Directives.CLUSTER_ID, UUID.randomUUID().toString())
            .with(Directives.CLUSTER_MEMBERS, members)
            .with(Directives.CLUSTER_BOOTSTRAP, true)
            .with(Directives.BIND, List.of(HOST))
            .with(Directives.PORT, 0)
            .with(Directives.REQUIREPASS, password)
            .with(Directives.LOG_MAX_BYTES, LIMIT_BYTES)
            .with(Directives.OVERLAY_MAX_BYTES, LIMIT_BYTES)
            .with(Directives.LEADER_WAIT_MS, LEADER_WAIT_MILLIS)
            .with(Directives.ELECTION_TIMEOUT_MS, real.get(Directives.ELECTION_TIMEOUT_MS))
            .with(Directives.HEARTBEAT_MS, real.get(Directives.HEARTBEAT_MS))
            .with(Directives.LOG_MAP_SIZE, real.get(Directives.LOG_MAP_SIZE))
            .with(Directives.STATE_MAP_SIZE, real.get(Directives.STATE_MAP_SIZE))
            .with(Directives.IO_THREADS, real.get(Directives.IO_THREADS))
            .with(Directives.BUSY_POLL_US, real.get(Directives.BUSY_POLL_US))
            .with(Directives.READ_MODE, real.get(Directives.READ_MODE))
            .with(Directives.FOLLOWER_READS, real.get(Directives.FOLLOWER_READS));
    for (MemberAddress member : members) {
      ServerConfig config =
          common
              .with(Directives.NODE_ID, member.id())
              .with(Directives.PROXY_PORT, member.proxyPort())
              .with(Directives.DIR, directory.resolve("node-" + member.id()).toString());
      nodes.add(ServerNode.start(config, null));
    }
  }

  /** Connects to the leader or to a follower, and logs in. Without a leader, any node is taken. */
  RespConnection connect(boolean toLeader) throws IOException {
    RespConnection connection =
        RespConnection.open(ClientOptions.of(HOST, port(toLeader)).withTimeout(TIMEOUT));
    try {
      connection.send(List.of("AUTH".getBytes(US_ASCII), password.getBytes(US_ASCII)));
      connection.read();
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private synchronized int port(boolean ofLeader) {
    return nodes.stream()
        .filter(node -> node.isLeader() == ofLeader)
        .findFirst()
        .orElse(nodes.get(0))
        .proxyPort();
  }

  /** Ends the process while it holds the monitor, so that the real node does not begin to start. */
  private synchronized void deleteAndExit() {
    delete();
    jvm.halt(ExitCode.OK);
  }

  private synchronized void delete() {
    // An orderly stop would wait for a successor, and write a checkpoint.
    nodes.forEach(ServerNode::crash);
    Directories.delete(directory);
  }

  @Override
  public void close() {
    try {
      delete();
    } finally {
      if (!Daemons.tryRemoveHook(atExit)) {
        deleteAndExit();
      }
    }
  }
}
