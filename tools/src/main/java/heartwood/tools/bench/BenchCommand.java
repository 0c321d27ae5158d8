package heartwood.tools.bench;

import heartwood.tools.bench.Comparison.Row;
import heartwood.tools.client.ConnectOptions;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code heartwood bench}: a load generator that compares servers. Confined to one thread. */
@Command(
    name = "bench",
    description = {
      "Measures how fast a server answers: throughput and latency, as medians of several rounds.",
      "Without --port it starts a cluster of its own, and deletes it afterwards."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Loads: ping, set, get, incr, mset, hset, hget, lpush, rpush, lpop, rpop, lrange, sadd,",
      "zadd, zrange, xadd, and the mixes of YCSB, ycsb-a to ycsb-f.",
      "Each pop follows a push. Keys begin with bench:, and stay on a server given by --port.",
      "",
      "Example: heartwood bench --against redis --loads set,get --clients 1,50,50x16"
    })
public final class BenchCommand implements Callable<Integer> {
  /** A server that can be started for comparison. The names are those that users type. */
  enum Peer {
    redis,
    replicas,
    etcd
  }

  private static final long USUAL_KEYS = 100_000;

  /** The limit on the total size of all values when --keys is not given. */
  private static final long USUAL_DATA_BYTES = 100_000_000;

  @Spec private @Nullable CommandSpec spec;

  @Option(names = "--host", description = "The server to measure. Default: 127.0.0.1.")
  private String host = "127.0.0.1";

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      description = "Its port. Without it: a new cluster.")
  private @Nullable Integer port;

  @Mixin private ConnectOptions connect = new ConnectOptions();

  @Option(names = "--nodes", paramLabel = "N", description = "Nodes of each new cluster: 3.")
  private int nodes = 3;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where the new servers keep their files: on the disk that is to be measured.")
  private @Nullable Path directory;

  @Option(
      names = "--against",
      paramLabel = "redis|replicas|etcd",
      description =
          "Compare with one redis-server that fsyncs each write (appendfsync always), with the"
              + " same and its replicas, or with etcd, which has only set and get. The last two"
              + " have as many processes as --nodes.")
  private @Nullable Peer peer;

  @Option(names = "--loads", split = ",", description = "The workloads. Default: set,get.")
  private List<String> loads = List.of("set", "get");

  @Option(
      names = {"-c", "--clients"},
      split = ",",
      description = "Number of clients; 50x16: each pipelines 16 requests. Default: 50.")
  private List<String> clients = List.of("50");

  @Option(
      names = {"-d", "--size"},
      paramLabel = "BYTES",
      split = ",",
      description = "The size of values, or several sizes: 100.")
  private List<Integer> sizes = List.of(100);

  @Option(
      names = {"-r", "--keys"},
      paramLabel = "N",
      split = ",",
      description = "How many different keys, or several numbers: 100000; fewer for large values.")
  private List<Long> keyCounts = List.of();

  @Option(names = "--zipf", description = "Choose keys by a Zipf distribution: a few are hot.")
  private boolean isZipf;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Open loop: total requests per second, whether or not the server keeps up.")
  private double rate;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How long each measurement takes: 3s.")
  private Duration duration = Duration.ofSeconds(3);

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Warm-up time before each measurement: 2s.")
  private Duration warmUp = Duration.ofSeconds(2);

  @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds: 3.")
  private int rounds = 3;

  @Option(names = "--markdown", description = "Print the table for a page in Markdown.")
  private boolean isMarkdown;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Write histograms (.hlog) and curves (.svg) there.")
  private @Nullable Path out;

  @Override
  public Integer call() throws IOException {
    List<Load> chosen = Loads.named(loads);
    List<Concurrency> shapes = clients.stream().map(Concurrency::parse).toList();
    if (peer == Peer.etcd && !List.of("set", "get").containsAll(loads)) {
      throw Failure.usage("--against etcd has only --loads set,get");
    }
    sizes.forEach(size -> require(size >= 0 && size <= 1 << 28, "--size " + size));
    keyCounts.forEach(keys -> require(keys >= 1 && keys <= 1_000_000_000, "--keys " + keys));
    require(!chosen.isEmpty() && !shapes.isEmpty() && !sizes.isEmpty(), "an empty list");
    if (port == null && !host.equals("127.0.0.1")) {
      throw Failure.usage("--host needs --port");
    }
    if (port == null && connect.isTls()) {
      throw Failure.usage("--tls needs --port");
    }
    require(rounds >= 1, "--rounds " + rounds);
    require(rate >= 0, "--rate " + rate);
    require(duration.toMillis() > 0, "--for " + duration.toMillis() + "ms");
    try (StartedServers started = new StartedServers(directory)) {
      List<Target> targets = targets(started);
      List<Row> rows = new ArrayList<>();
      for (BenchSettings each : settings()) {
        rows.addAll(new Comparison(targets, each, to(true)::println).run(chosen, shapes));
      }
      ResultTable table = new ResultTable(targets, rows);
      to(false).print(isMarkdown ? table.markdown() : table.text());
      to(false).flush();
      if (out != null) {
        ResultFiles.write(out, targets, rows);
      }
      return hasResults(rows) ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private PrintWriter to(boolean isProgress) {
    CommandLine line = Objects.requireNonNull(spec).commandLine();
    return isProgress ? line.getErr() : line.getOut();
  }

  private static void require(boolean isValid, String given) {
    if (!isValid) {
      throw Failure.usage(given + " is out of range");
    }
  }

  /** The settings for every combination of value size and key count. */
  private List<BenchSettings> settings() {
    List<BenchSettings> all = new ArrayList<>();
    for (int size : sizes) {
      long usual = Math.max(1, Math.min(USUAL_KEYS, USUAL_DATA_BYTES / Math.max(1, size)));
      for (long keys : keyCounts.isEmpty() ? List.of(usual) : keyCounts) {
        all.add(new BenchSettings(keys, isZipf, size, warmUp, duration, rounds, rate));
      }
    }
    return all;
  }

  private List<Target> targets(StartedServers started) {
    List<Target> targets = new ArrayList<>();
    if (port != null) {
      targets.add(Target.redis("heartwood", connect.to(host, port)));
    } else {
      to(true).println("starting " + nodes + " nodes…");
      targets.add(started.startCluster(nodes));
    }
    if (peer != null) {
      targets.add(
          started.startPeer(
              peer == Peer.etcd ? PeerServer::etcd : PeerServer::redis,
              peer == Peer.redis ? 1 : nodes));
    }
    return targets;
  }

  private static boolean hasResults(List<Row> rows) {
    return rows.stream()
        .flatMap(row -> row.rounds().stream())
        .flatMap(List::stream)
        .allMatch(measured -> measured.perSecond() > 0);
  }
}
