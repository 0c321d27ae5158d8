package heartwood.tools.bench;

import heartwood.storage.Directories;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.cluster.ScratchCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The servers that a run has started, and their directory. They are cleaned up when the run ends.
 * This includes Ctrl-C, which does not reach the nodes themselves. Thread-safe.
 */
final class StartedServers implements AutoCloseable {
  private final Path directory;
  private final List<Runnable> stops = new ArrayList<>();

  /**
   * @param parent where to create the directory; null for the system's temporary directory
   */
  StartedServers(@Nullable Path parent) throws IOException {
    String prefix = "heartwood-bench";
    directory =
        parent == null
            ? Files.createTempDirectory(prefix)
            : Files.createTempDirectory(Files.createDirectories(parent), prefix);
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "bench-stop"));
  }

  synchronized Target startCluster(int nodes) {
    ScratchCluster cluster = new ScratchCluster(directory.resolve("heartwood"), nodes);
    stops.add(cluster::close);
    int port = cluster.start();
    return Target.redis("heartwood", ClientOptions.of("127.0.0.1", port))
        .withProcesses(cluster.processes());
  }

  synchronized Target startPeer(Function<Path, PeerServer> kind, int nodes) {
    PeerServer peer = kind.apply(directory.resolve("peer"));
    stops.add(peer::close);
    return peer.start(nodes);
  }

  @Override
  public synchronized void close() {
    stops.forEach(Runnable::run);
    stops.clear();
    Directories.delete(directory);
  }
}
