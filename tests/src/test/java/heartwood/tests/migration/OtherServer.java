package heartwood.tests.migration;

import heartwood.tests.cluster.FreePorts;
import heartwood.testsupport.Await;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A server that does not take the flags of {@link Redis}, with a client. Confined to one thread.
 */
final class OtherServer implements AutoCloseable {
  final Client client;
  private final Process process;

  private OtherServer(Path directory, String... words) throws IOException {
    int port = FreePorts.find(1).get(0);
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(List.of("--bind", "127.0.0.1", "--port", "" + port, "--dir", "" + directory));
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try {
      Await.until("the server listens", Client.BOUND, () -> !process.isAlive() || listens(port));
      client = new Client(port);
    } catch (IOException | RuntimeException | Error e) {
      process.destroyForcibly();
      throw e;
    }
  }

  static OtherServer sentinel(Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("sentinel.conf"));
    return new OtherServer(directory, RealServer.REDIS_7_0.program(), "" + file, "--sentinel");
  }

  static OtherServer kvrocks(Path directory) throws IOException {
    return new OtherServer(directory, RealServer.KVROCKS.program());
  }

  private static boolean listens(int port) {
    try {
      new Client(port).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  String url() {
    return "redis://127.0.0.1:" + client.port;
  }

  @Override
  public void close() {
    client.close();
    process.destroyForcibly().onExit().join();
  }
}
