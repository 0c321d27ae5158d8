package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.server.disk.directory.ReplacementSteps;
import heartwood.server.report.AuditLog;
import heartwood.tests.cluster.FreePorts;
import heartwood.testsupport.Await;
import heartwood.testsupport.LogLines;
import heartwood.testsupport.SingleNode;
import heartwood.testsupport.Unchecked;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A command that shares its JVM leaves the log of other nodes alone. */
@Tag("slow")
class NeighboursTest {
  @Test
  void importHidesNoAuditLineOfAnotherNode(@TempDir Path own, @TempDir Path other)
      throws Exception {
    Files.writeString(own.resolve("dump.rdb"), FirstImportTest.DUMP, ISO_8859_1);
    AtomicInteger sent = new AtomicInteger();
    try (LogLines audit = new LogLines(AuditLog.LOGGER_NAME);
        ServerNode neighbour = ServerNode.start(ConfigReader.read(SingleNode.flags(other)), null);
        RedisClient client = clientOf(neighbour)) {
      // The import waits in each step until the neighbour has replied.
      ReplacementSteps steps =
          new ReplacementSteps(
              () -> {
                Unchecked.run(() -> client.call("SWAPDB", "0", "1"));
                sent.incrementAndGet();
              });
      try (steps) {
        startDropIn(own).close();
      }
      client.call("SWAPDB", "0", "2");

      audit.await("SWAPDB 0 2");
      assertThat(sent).hasPositiveValue();
      assertThat(audit.all()).filteredOn(line -> line.contains("SWAPDB 0 1")).hasSize(sent.get());
    }
  }

  @Test
  void loglevelOfOneNodeIsNotThatOfTheJvm(@TempDir Path directory) throws Exception {
    try (ServerNode node = startDropIn(directory, "--loglevel", "warning");
        RedisClient client = clientOf(node)) {
      assertThat(LoggerFactory.getLogger("neighbour").isInfoEnabled()).isTrue();

      client.call("CONFIG", "SET", "loglevel", "debug");

      assertThat(client.call("CONFIG", "GET", "loglevel").toString()).contains("debug");
      assertThat(LoggerFactory.getLogger("neighbour").isDebugEnabled()).isFalse();
    }
  }

  private static ServerNode startDropIn(Path directory, String... more) throws Exception {
    List<String> flags = SingleNode.flags(directory, more);
    flags.addAll(List.of("--bind", "127.0.0.1", "--port", "" + FreePorts.find(1).get(0)));
    return new RedisServerCommand(Jvm.SHARED, flags).startInThisJvm();
  }

  private static RedisClient clientOf(ServerNode node) {
    return new RedisClient(ClientOptions.of("127.0.0.1", node.port()).withTimeout(Await.BOUND));
  }
}
