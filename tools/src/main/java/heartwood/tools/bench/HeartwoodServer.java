package heartwood.tools.bench;

import heartwood.server.threads.Daemons;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.cluster.ScratchCluster;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A new cluster of this build, or of another one. */
final class HeartwoodServer extends StartedServer {
  private static final int DEFRAG_POLL_MILLIS = 200;

  private final ScratchCluster cluster;
  private final Map<String, String> config;

  /**
   * @param launcher the heartwood command of another build; null for this build
   * @param config the settings to give with CONFIG SET after each start
   */
  HeartwoodServer(
      String name,
      Path directory,
      Placement placement,
      @Nullable Path launcher,
      Map<String, String> config) {
    super(name, directory, placement);
    this.cluster = new ScratchCluster(directory, placement.nodes(), launcher);
    this.config = config;
  }

  @Override
  ClientOptions launch() throws IOException {
    CompletableFuture<Void> proxied = CompletableFuture.completedFuture(null);
    if (placement.isDelayed()) {
      Map<Integer, Integer> routes = cluster.hidePeerPorts();
      // The start checks that the announced ports are free, and then waits for an election.
      proxied =
          CompletableFuture.runAsync(
              () -> {
                await("start", () -> !processes().isEmpty());
                delayLinks(routes);
              },
              task -> Daemons.start("bench-proxy", task));
    }
    int leaderPort = cluster.start();
    proxied.join();
    return ClientOptions.of("127.0.0.1", placement.clientPort(cluster.proxyPorts(), leaderPort));
  }

  @Override
  void configure() {
    // Another build may be too old, or may still have to raise the version of its new cluster.
    RetryingClient.connectToNode(List.of(client())).close();
    for (int port : cluster.proxyPorts()) {
      Target node = new Target.Running(name(), ClientOptions.of("127.0.0.1", port));
      config.forEach((setting, value) -> node.call("CONFIG", "SET", setting, value));
    }
  }

  /** Defragments the only node. It counts as idle meanwhile, so it also trims its log. */
  void defragment() {
    call("CONFIG", "SET", "checkpoint-idle-seconds", "1");
    call("RAFT", "DEFRAG");
    while (info("persistence", "defrag_in_progress") > 0) {
      Waiting.pause(DEFRAG_POLL_MILLIS);
    }
    Map<String, String> fields = Words.infoFields(call("INFO", "persistence"));
    if (!"ok".equals(fields.get("defrag_last_status"))) {
      throw Failure.failed(name() + ": " + fields.get("defrag_last_error"));
    }
  }

  @Override
  public List<ProcessHandle> processes() {
    return cluster.processes();
  }
}
