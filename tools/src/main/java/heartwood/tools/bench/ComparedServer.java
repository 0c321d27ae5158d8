package heartwood.tools.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import heartwood.resp.Reply;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server of another kind, started to be measured beside ours. It listens on loopback. Unless its
 * name says otherwise, it syncs every write to its disk before it replies, as Heartwood does.
 */
final class ComparedServer extends StartedServer {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
  private static final String HOST = "127.0.0.1";
  private static final String REDISRAFT_ADVICE =
      "\nCheck that the module is RedisRaft, and name a Redis 7.2 with --redisraft-server.";

  /** The servers that there are. */
  enum Kind {
    /** One Redis with {@code appendfsync always}. */
    REDIS("redis"),
    /** The same, with replicas for which no reply waits. */
    REPLICAS("replicas"),
    /** The same, and its clients wait until a majority has synced their writes. */
    WAITAOF("waitaof"),
    ETCD("etcd"),
    KVROCKS("kvrocks"),
    /** Kvrocks as it is shipped: it does not sync its write-ahead log. */
    KVROCKS_NOSYNC("kvrocks-nosync"),
    /** Redis with the module RedisRaft. Users name it by the path to that module. */
    REDISRAFT("redisraft");

    /** The word that users type. */
    final String word;

    Kind(String word) {
      this.word = word;
    }

    static @Nullable Kind named(String word) {
      if (word.endsWith(".so")) {
        return REDISRAFT;
      }
      return Stream.of(values()).filter(kind -> kind.word.equals(word)).findFirst().orElse(null);
    }
  }

  private final Kind kind;
  private final int nodes;
  private final List<String> redisRaftCommand;
  private final List<Process> processes = new CopyOnWriteArrayList<>();

  /** Three for each node. They stay the same after a restart, because etcd stores them. */
  private List<Integer> ports = List.of();

  /**
   * @param placement that of the Heartwood cluster, which the servers with several nodes match
   * @param redisRaftCommand the program and the flags that load RedisRaft; other kinds ignore it
   */
  ComparedServer(Kind kind, Path directory, Placement placement, List<String> redisRaftCommand) {
    super(
        kind == Kind.REPLICAS ? "redis+" + (placement.nodes() - 1) : kind.word,
        directory,
        placement);
    this.kind = kind;
    this.redisRaftCommand = redisRaftCommand;
    this.nodes =
        switch (kind) {
          case REPLICAS, WAITAOF, ETCD, REDISRAFT -> placement.nodes();
          case REDIS, KVROCKS, KVROCKS_NOSYNC -> 1;
        };
  }

  @Override
  public int awaitedReplicas() {
    return kind == Kind.WAITAOF ? nodes / 2 : 0;
  }

  @Override
  public boolean isEtcd() {
    return kind == Kind.ETCD;
  }

  @Override
  public List<ProcessHandle> processes() {
    return processes.stream().map(Process::toHandle).toList();
  }

  @Override
  ClientOptions launch() throws IOException {
    Files.createDirectories(directory);
    processes.clear();
    boolean isNew = ports.isEmpty();
    if (isNew) {
      ports = Stream.generate(LoopbackPorts::reserve).limit(3L * nodes).toList();
    }
    return ClientOptions.of(
        HOST,
        switch (kind) {
          case REDIS, REPLICAS, WAITAOF -> startRedis();
          case ETCD -> startEtcd();
          case KVROCKS, KVROCKS_NOSYNC -> startKvrocks();
          case REDISRAFT -> startRedisRaft(isNew);
        });
  }

  @Override
  void configure() {
    if (awaitedReplicas() > 0) {
      call("WAITAOF", "1", "0", "0"); // A Redis before 7.2 fails here, and not in each round.
    }
  }

  private int startRedis() throws IOException {
    int primary = ports.get(0);
    for (int port : ports.subList(0, nodes)) {
      List<String> flags = redisFlags(port);
      flags.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
      flags.addAll(List.of("--repl-diskless-sync-delay", "0"));
      // Otherwise the primary would drop a replica that falls behind.
      flags.addAll(List.of("--client-output-buffer-limit", "replica", "0", "0", "0"));
      if (port != primary) {
        flags.addAll(List.of("--replicaof", HOST, Integer.toString(primary)));
      }
      run("redis-server", "Debian has it in the package redis-server.", flags);
    }
    return awaitPort(List.of(primary), port -> serves(port) && hasReplicas(port, nodes - 1));
  }

  private List<String> redisFlags(int port) throws IOException {
    Path data = Files.createDirectories(directory.resolve("redis-" + port));
    List<String> flags = new ArrayList<>();
    flags.addAll(List.of("--port", Integer.toString(port), "--bind", HOST));
    flags.addAll(List.of("--dir", data.toString(), "--save", ""));
    return flags;
  }

  /**
   * @param isNew whether to form the cluster; after a restart, the nodes find it in their logs
   */
  private int startRedisRaft(boolean isNew) throws IOException {
    List<Integer> members = ports.subList(0, nodes);
    for (int port : members) {
      List<String> flags = redisFlags(port);
      flags.addAll(redisRaftCommand.subList(1, redisRaftCommand.size()));
      flags.addAll(List.of("--raft.addr", HOST + ":" + port));
      flags.addAll(List.of("--raft.log-fsync", "yes", "--raft.quorum-reads", "yes"));
      run(redisRaftCommand.get(0), "Name one with --redisraft-server.", flags);
    }
    if (isNew) {
      int first = members.get(0);
      for (int port : members) {
        awaitPort(List.of(port), each -> !raftInfo(each).isEmpty());
        try (RedisClient client = connect(port)) {
          Words.requireNoError(
              port == first
                  ? client.call("RAFT.CLUSTER", "INIT")
                  : client.call("RAFT.CLUSTER", "JOIN", HOST + ":" + first));
        }
      }
    }
    return awaitPort(members, this::leadsAllVoters);
  }

  /**
   * Whether a node leads and serves, and all nodes vote. A node that joins has no vote at first,
   * and the leader would commit without it.
   */
  private boolean leadsAllVoters(int port) throws IOException {
    Map<String, String> info = raftInfo(port);
    return "leader".equals(info.get("raft_role"))
        && Integer.toString(nodes).equals(info.get("raft_num_voting_nodes"))
        && serves(port);
  }

  private static Map<String, String> raftInfo(int port) throws IOException {
    try (RedisClient client = connect(port)) {
      return Words.infoFields(client.call("INFO", "raft"));
    }
  }

  private int startKvrocks() throws IOException {
    List<String> flags = new ArrayList<>();
    flags.addAll(List.of("--port", ports.get(0).toString(), "--bind", HOST));
    flags.addAll(List.of("--dir", directory.toString(), "--log-dir", "stdout"));
    flags.addAll(List.of("--rocksdb.write_options.sync", kind == Kind.KVROCKS ? "yes" : "no"));
    // Otherwise it keeps hours of old log for replicas, which would count as its files.
    flags.addAll(List.of("--rocksdb.wal_ttl_seconds", "0", "--rocksdb.wal_size_limit_mb", "0"));
    run("kvrocks", "conda-forge has it in the package kvrocks.", flags);
    return awaitPort(ports.subList(0, 1), ComparedServer::serves);
  }

  /** Whether the server has loaded its data. */
  private static boolean serves(int port) throws IOException {
    try (RedisClient client = connect(port)) {
      return client.call("EXISTS", "bench") instanceof Reply.IntegerReply;
    }
  }

  private static RedisClient connect(int port) {
    return new RedisClient(ClientOptions.of(HOST, port).withTimeout(REPLY_TIMEOUT));
  }

  private static boolean hasReplicas(int port, int count) throws IOException {
    try (RedisClient client = connect(port)) {
      return client.call("INFO", "replication") instanceof Reply.BulkString info
          && info.value().utf8().lines().filter(line -> line.contains("state=online")).count()
              == count;
    }
  }

  private int startEtcd() throws IOException {
    int listening = placement.isDelayed() ? 2 * nodes : nodes;
    if (placement.isDelayed()) {
      delayLinks(
          IntStream.range(0, nodes)
              .boxed()
              .collect(Collectors.toMap(i -> ports.get(nodes + i), i -> ports.get(listening + i))));
    }
    String members =
        IntStream.range(0, nodes)
            .mapToObj(i -> "e" + i + "=" + url(ports.get(nodes + i)))
            .collect(Collectors.joining(","));
    for (int i = 0; i < nodes; i++) {
      String clients = url(ports.get(i));
      String peers = url(ports.get(nodes + i));
      run(
          "etcd",
          "Debian has it in the package etcd-server.",
          List.of(
              "--name=e" + i,
              "--data-dir=" + directory.resolve("e" + i),
              "--listen-client-urls=" + clients,
              "--advertise-client-urls=" + clients,
              "--listen-peer-urls=" + url(ports.get(listening + i)),
              "--initial-advertise-peer-urls=" + peers,
              "--initial-cluster=" + members));
    }
    return placement.clientPort(ports, awaitPort(ports.subList(0, nodes), ComparedServer::leads));
  }

  private static String url(int port) {
    return "http://" + HOST + ":" + port;
  }

  private static boolean leads(int port) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url(port) + "/v3/maintenance/status"))
            .POST(BodyPublishers.ofString("{}"))
            .timeout(REPLY_TIMEOUT)
            .build();
    try {
      byte[] body = HttpClient.newHttpClient().send(request, BodyHandlers.ofByteArray()).body();
      JsonNode status = new ObjectMapper().readTree(body);
      String leader = status.path("leader").asText("0");
      return !leader.equals("0") && leader.equals(status.path("header").path("member_id").asText());
    } catch (InterruptedException e) {
      throw Failure.interrupted();
    }
  }

  /**
   * @param source where users get the program, if it is missing
   */
  private void run(String program, String source, List<String> flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(flags);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    try {
      processes.add(builder.redirectOutput(log(processes.size()).toFile()).start());
    } catch (IOException e) {
      throw new IOException(e.getMessage() + ". " + source, e);
    }
  }

  private Path log(int node) {
    return directory.resolve("node-" + node + ".log");
  }

  /** Checks whether clients can use a port. */
  @FunctionalInterface
  private interface Probe {
    boolean isReady(int port) throws IOException;
  }

  /** Waits until one of the ports is ready, and returns it. */
  private int awaitPort(List<Integer> candidates, Probe probe) throws IOException {
    List<Integer> ready = new ArrayList<>();
    await(
        "start",
        () -> {
          candidates.stream().filter(port -> isReady(probe, port)).forEach(ready::add);
          return !ready.isEmpty() || !processes.stream().allMatch(Process::isAlive);
        });
    for (int node = 0; node < processes.size(); node++) {
      if (!processes.get(node).isAlive()) {
        List<String> lines = Files.readAllLines(log(node));
        throw new IOException(
            "it has stopped. "
                + (lines.isEmpty() ? "" : lines.get(lines.size() - 1))
                + (kind == Kind.REDISRAFT ? REDISRAFT_ADVICE : ""));
      }
    }
    return ready.get(0);
  }

  private static boolean isReady(Probe probe, int port) {
    try {
      return probe.isReady(port);
    } catch (IOException e) {
      return false; // The server is not listening yet.
    }
  }
}
