package heartwood.tests.migration;

import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.RedisProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A real Redis, Sentinel or Kvrocks on a free port of the loopback address, with a client. Confined
 * to one thread.
 */
final class Redis implements AutoCloseable {
  final Client client;
  private final RedisProcess process;

  /** Starts Redis 7.0, and returns when it has loaded the directory's data. */
  Redis(Path directory, String... moreFlags) throws IOException {
    this(RealServer.REDIS_7_0, directory, moreFlags);
  }

  Redis(RealServer server, Path directory, String... moreFlags) throws IOException {
    int port = FreePorts.find(1).get(0);
    List<String> flags = new ArrayList<>(List.of("--port", "" + port, "--dir", "" + directory));
    flags.addAll(
        server == RealServer.KVROCKS
            ? List.of("--bind", "127.0.0.1")
            : List.of("--repl-diskless-sync-delay", "0"));
    flags.addAll(List.of(moreFlags));
    process = RedisProcess.start(server, flags.toArray(String[]::new));
    try {
      client = new Client(port);
      Await.until(
          "Redis has loaded",
          Client.BOUND,
          () ->
              !String.valueOf(RawConnection.errorOf(client.tryCall("PING"))).startsWith("LOADING"));
    } catch (IOException | RuntimeException | Error e) {
      process.close();
      throw e;
    }
  }

  String url() {
    return "redis://127.0.0.1:" + client.port;
  }

  Path socket() {
    return process.socket();
  }

  @Override
  public void close() {
    client.close();
    process.close();
  }
}
