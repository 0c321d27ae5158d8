package heartwood.tools.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.cluster.FreePorts;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Another server, started to be measured beside ours. It syncs every write to its disk before it
 * replies, as Heartwood does. Not thread-safe.
 */
final class PeerServer implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int POLL_MILLIS = 50;
  private static final String HOST = "127.0.0.1";

  private final String program;
  private final Path directory;
  private final List<Process> processes = new ArrayList<>();

  /**
   * @param directory for the files of the server; the caller deletes it
   */
  private PeerServer(String program, Path directory) {
    this.program = program;
    this.directory = directory;
  }

  /**
   * Redis with {@code appendfsync always}. All nodes but the first are replicas, for which no reply
   * waits.
   */
  static PeerServer redis(Path directory) {
    return new PeerServer("redis-server", directory);
  }

  /** An etcd cluster with as many nodes as the Heartwood cluster. */
  static PeerServer etcd(Path directory) {
    return new PeerServer("etcd", directory);
  }

  /** Starts the server, and returns when it answers. */
  Target start(int nodes) {
    try {
      Files.createDirectories(directory);
      Target target = program.equals("etcd") ? startEtcd(nodes) : startRedis(nodes);
      return target.withProcesses(processes.stream().map(Process::toHandle).toList());
    } catch (IOException e) {
      throw Failure.failed(
          "cannot start "
              + program
              + ": "
              + e.getMessage()
              + ". Debian has it in the packages redis-server and etcd-server.");
    }
  }

  private Target startRedis(int nodes) throws IOException {
    List<Integer> ports = FreePorts.find(nodes);
    int primary = ports.get(0);
    for (int port : ports) {
      Path data = Files.createDirectory(directory.resolve("redis-" + port));
      List<String> flags = new ArrayList<>();
      flags.addAll(List.of("--port", Integer.toString(port), "--bind", HOST));
      flags.addAll(List.of("--dir", data.toString(), "--save", ""));
      flags.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
      flags.addAll(List.of("--repl-diskless-sync-delay", "0"));
      // Otherwise the primary would drop a replica that falls behind.
      flags.addAll(List.of("--client-output-buffer-limit", "replica", "0", "0", "0"));
      if (port != primary) {
        flags.addAll(List.of("--replicaof", HOST, Integer.toString(primary)));
      }
      run(flags);
    }
    Target target =
        Target.redis(
            nodes == 1 ? "redis" : "redis+" + (nodes - 1), ClientOptions.of(HOST, primary));
    return await(() -> hasReplicas(primary, nodes - 1) ? target : null);
  }

  private static boolean hasReplicas(int port, int count) throws IOException {
    try (RedisClient client = new RedisClient(ClientOptions.of(HOST, port).withTimeout(PATIENCE))) {
      return client.call("INFO", "replication") instanceof Reply.BulkString info
          && info.value().utf8().lines().filter(line -> line.contains("state=online")).count()
              == count;
    }
  }

  private Target startEtcd(int nodes) throws IOException {
    List<Integer> ports = FreePorts.find(2 * nodes);
    String members =
        IntStream.range(0, nodes)
            .mapToObj(i -> "e" + i + "=" + url(ports.get(nodes + i)))
            .collect(Collectors.joining(","));
    for (int i = 0; i < nodes; i++) {
      String clients = url(ports.get(i));
      String peers = url(ports.get(nodes + i));
      run(
          List.of(
              "--name=e" + i,
              "--data-dir=" + directory.resolve("e" + i),
              "--listen-client-urls=" + clients,
              "--advertise-client-urls=" + clients,
              "--listen-peer-urls=" + peers,
              "--initial-advertise-peer-urls=" + peers,
              "--initial-cluster=" + members));
    }
    return await(
        () -> {
          for (int port : ports.subList(0, nodes)) {
            if (leads(port)) {
              return new Target("etcd", ClientOptions.of(HOST, port), true, List.of());
            }
          }
          return null;
        });
  }

  private static String url(int port) {
    return "http://" + HOST + ":" + port;
  }

  private static boolean leads(int port) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url(port) + "/v3/maintenance/status"))
            .POST(BodyPublishers.ofString("{}"))
            .timeout(PATIENCE)
            .build();
    try {
      byte[] body = HttpClient.newHttpClient().send(request, BodyHandlers.ofByteArray()).body();
      JsonNode status = new ObjectMapper().readTree(body);
      String leader = status.path("leader").asText("0");
      return !leader.equals("0") && leader.equals(status.path("header").path("member_id").asText());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.failed("interrupted");
    }
  }

  private void run(List<String> flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(flags);
    Path log = directory.resolve(program + "-" + processes.size() + ".log");
    processes.add(
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start());
  }

  /** Looks for the server's address. */
  @FunctionalInterface
  private interface Attempt {
    /** Returns null or throws if the server does not serve clients yet. */
    @Nullable Target find() throws IOException;
  }

  private Target await(Attempt attempt) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        Target found = attempt.find();
        if (found != null) {
          return found;
        }
      } catch (IOException e) {
        // The server is not listening yet.
      }
      if (!processes.stream().allMatch(Process::isAlive) || System.nanoTime() - deadline > 0) {
        throw Failure.failed(program + " did not start within " + PATIENCE.toSeconds() + " s");
      }
      try {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Failure.failed("interrupted");
      }
    }
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
    for (Process process : processes) {
      try {
        process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
