package heartwood.tests.process;

import static heartwood.testsupport.Await.BOUND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.Certificates;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import heartwood.testsupport.Printed;
import heartwood.testsupport.TestLog;
import heartwood.testsupport.Unchecked;
import heartwood.tools.Main;
import heartwood.tools.console.Stdio;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Machines with a node in this JVM, a configuration file and the tools, as an operator has them.
 * The first three are the {@code cluster-peers} of {@code shop}. Confined to the test's thread.
 */
final class PeerMachines implements AutoCloseable {
  record Output(int exitCode, String text) {}

  final Machine first;
  final Machine second;
  final Machine third;
  final List<Machine> three;

  private final Path directory;
  private final List<Machine> all = new ArrayList<>();
  private final ExecutorService starters = Executors.newCachedThreadPool();

  PeerMachines(Path directory) {
    TestLog.current().failOnErrors();
    this.directory = directory;
    first = new Machine();
    second = new Machine();
    third = new Machine();
    three = List.of(first, second, third);
    three.forEach(machine -> machine.enrol("shop", three));
  }

  void requireTls() {
    String[] flags = new Certificates(directory.resolve("tls")).flags("--tls-peers", "require");
    for (Machine machine : all) {
      for (int i = 0; i < flags.length; i += 2) {
        machine.settings.put(flags[i].substring(2), flags[i + 1]);
      }
    }
  }

  /** Starts the machines together, and waits until the status is healthy. */
  void up(List<Machine> machines) {
    machines.forEach(Machine::launch);
    machines.forEach(Machine::node);
    three.forEach(machine -> machine.awaitStatus("healthy: 3 of 3"));
  }

  void down() {
    all.forEach(Machine::stop);
  }

  static Output run(Object... words) {
    Printed printed = new Printed();
    String[] arguments = Stream.of(words).map(String::valueOf).toArray(String[]::new);
    return new Output(Stdio.redirect(printed, () -> Main.execute(arguments)), printed.toString());
  }

  /** Returns the output of a tool that must succeed. */
  static String succeed(Object... words) {
    Output output = run(words);
    assertThat(output.exitCode()).as(output.text()).isZero();
    return output.text();
  }

  @Override
  public void close() {
    starters.shutdownNow();
    Daemons.awaitEnd(starters, BOUND.toSeconds());
    all.stream()
        .filter(each -> each.start != null && !each.start.isCompletedExceptionally())
        .forEach(Machine::stop);
  }

  final class Machine {
    private final List<Integer> ports = FreePorts.find(3);
    final int port = ports.get(0);
    final int peerPort = ports.get(1);
    final int adminPort = ports.get(2);
    final String peer = "127.0.0.1:" + peerPort;
    final Path data = directory.resolve("data-" + all.size());
    final Map<String, Object> settings = new TreeMap<>();
    private @Nullable CompletableFuture<ServerNode> start;
    private volatile @Nullable Thread starter;

    Machine() {
      all.add(this);
      settings.putAll(
          Map.of("dir", data, "port", port, "admin-port", adminPort, "cluster-enabled", "no"));
    }

    void enrol(String cluster, List<Machine> peers) {
      settings.put("cluster-id", cluster);
      settings.put("cluster-self", peer);
      settings.put(
          "cluster-peers", peers.stream().map(each -> each.peer).collect(Collectors.joining(" ")));
    }

    void leave() {
      List.of("cluster-id", "cluster-self", "cluster-peers").forEach(settings::remove);
    }

    Path file() {
      List<String> lines =
          settings.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList();
      return Unchecked.get(() -> Files.write(Path.of(data + ".conf"), lines));
    }

    ServerConfig config() {
      try {
        return ConfigReader.read(List.of(file().toString()));
      } catch (ConfigException e) {
        throw new AssertionError(e);
      }
    }

    void launch() {
      ServerConfig config = config();
      start =
          CompletableFuture.supplyAsync(
              () -> {
                starter = Thread.currentThread();
                return ServerNode.start(config, null);
              },
              starters);
    }

    /** Ends a start that is waiting for its peers. */
    void interrupt() {
      requireNonNull(starter).interrupt();
      Await.until("the end of its start", requireNonNull(start)::isCompletedExceptionally);
      start = null;
    }

    /** Waits for the end of the start. */
    ServerNode node() {
      return requireNonNull(start).orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS).join();
    }

    void start() {
      launch();
      node();
    }

    void stop() {
      if (start != null) {
        new NodeControl(node()).closeWithCluster();
        start = null;
      }
    }

    void wipe() {
      stop();
      Directories.delete(data);
    }

    boolean acceptsClients() {
      try {
        return RawConnection.hasSucceeded(RawConnection.askAt(port, "PING"));
      } catch (UncheckedIOException refused) {
        return false;
      }
    }

    /** Empty while its admin port is closed. */
    String readiness() {
      try {
        return HttpCall.to(adminPort, "/readyz").get().body();
      } catch (UncheckedIOException refused) {
        return "";
      }
    }

    /** Repeats a command until it succeeds, because the nodes may be electing a leader. */
    String call(String... words) {
      Await.until("its port opens", this::acceptsClients);
      return Await.value(
              words[0], () -> RawConnection.askAt(port, words), RawConnection::hasSucceeded)
          .toString();
    }

    Output awaitStatus(String part) {
      return Await.value(
          part, () -> run("status", "-p", port), output -> output.text().contains(part));
    }

    /** The text and remedy of its warnings about rivals. */
    String alarm() {
      return new NodeControl(node())
          .warnings().stream()
              .filter(each -> each.name().contains("Rival"))
              .map(each -> each.text() + " " + each.remedy())
              .collect(Collectors.joining());
    }
  }
}
