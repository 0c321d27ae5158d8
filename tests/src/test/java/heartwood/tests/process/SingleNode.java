package heartwood.tests.process;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A node without peers in this JVM, on a given directory and with a given clock. */
@NullMarked
final class SingleNode implements AutoCloseable {
  final int port = FreePorts.find(1).get(0);
  private final ServerNode node;

  SingleNode(Path directory, Clock clock, String... moreFlags) throws ConfigException {
    List<String> flags = new ArrayList<>();
    flags.addAll(List.of("--port", "" + port, "--dir", directory.toString()));
    flags.addAll(List.of(SteadyFlags.with(moreFlags)));
    node = ServerNode.start(ConfigReader.read(flags), null, clock);
  }

  void awaitInfo(String reached) {
    Await.until(
        reached,
        () -> {
          try (RawConnection client = RawConnection.open(port)) {
            return client.call("INFO", "raft", "clients").toString().contains(reached);
          } catch (IOException e) {
            return false;
          }
        });
  }

  @Override
  public void close() {
    node.close();
  }
}
