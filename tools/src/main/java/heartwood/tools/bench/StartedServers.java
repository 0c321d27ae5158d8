package heartwood.tools.bench;

import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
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
  private final List<StartedServer> servers = new ArrayList<>();
  private final Thread atExit = new Thread(this::close, "bench-stop");

  /**
   * @param parent where to create the directory; null for the system's temporary directory
   */
  StartedServers(@Nullable Path parent) throws IOException {
    String prefix = "heartwood-bench";
    directory =
        parent == null
            ? Files.createTempDirectory(prefix)
            : Files.createTempDirectory(Files.createDirectories(parent), prefix);
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * @param inDirectory creates the server, given a directory of its own
   */
  synchronized Target start(Function<Path, StartedServer> inDirectory) {
    StartedServer server =
        inDirectory.apply(directory.toAbsolutePath().resolve("server-" + servers.size()));
    servers.add(server);
    server.start();
    return server;
  }

  @Override
  public synchronized void close() {
    servers.forEach(StartedServer::close);
    servers.clear();
    Directories.delete(directory);
    Daemons.tryRemoveHook(atExit);
  }
}
