package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.FreePorts;
import heartwood.testsupport.Await;
import heartwood.testsupport.SingleNode;
import heartwood.testsupport.Unchecked;
import heartwood.tools.ShortRun;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node logs. The level belongs to the JVM, so each node runs as a process. */
@Tag("slow")
@Tag("long")
class ServerCommandTest {
  private final int port = FreePorts.find(1).get(0);
  private final Path data;
  private final Path log;

  ServerCommandTest(@TempDir Path data, @TempDir Path logs) {
    this.data = data;
    log = logs.resolve("node.log");
  }

  @Test
  void configSetChangesWhatIsLoggedButHidesNoAuditLine() throws Exception {
    List<String> lines =
        logOf(
            "server",
            "warning",
            client -> {
              call(client, "FLUSHALL");
              for (String level : List.of("debug", "verbose", "notice", "warning")) {
                call(client, "CONFIG", "SET", "loglevel", level);
                call(client, "EVAL", "redis.log(redis.LOG_DEBUG, 'debug at " + level + "')", "0");
                call(client, "EVAL", "redis.log(redis.LOG_NOTICE, 'info at " + level + "')", "0");
                call(client, "FLUSHALL");
              }
            });

    assertThat(lines).filteredOn(line -> line.contains("audit command=\"FLUSHALL")).hasSize(5);
    assertThat(String.join("\n", lines))
        .contains("debug at debug", "info at debug", "info at verbose", "info at notice")
        .doesNotContain("ready to accept", "debug at verbose", "debug at notice", "at warning");
  }

  @Test
  void privateNodeOfAnImportIsNotInTheLog() throws Exception {
    Files.writeString(data.resolve("dump.rdb"), FirstImportTest.DUMP, ISO_8859_1);

    List<String> lines = logOf("redis-server", "notice", client -> call(client, "FLUSHALL"));

    assertThat(String.join("\n", lines))
        .containsSubsequence("Imported 1 key", "import finished", "ready to accept", "FLUSHALL")
        .containsOnlyOnce("ready to accept")
        .containsOnlyOnce("audit command");
  }

  /** Runs a node until the client is done, and stops it by a signal. */
  private List<String> logOf(String command, String level, Consumer<RedisClient> use)
      throws IOException, InterruptedException {
    Path pidFile = log.resolveSibling("pid");
    ProcessBuilder builder = ShortRun.heartwood(List.of(), command);
    builder.command().addAll(SingleNode.flags(data, "--bind", "127.0.0.1", "--port", "" + port));
    builder.command().addAll(List.of("--loglevel", level, "--pidfile", pidFile.toString()));
    Process node = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try (RedisClient client =
        new RedisClient(ClientOptions.of("127.0.0.1", port).withTimeout(Await.BOUND))) {
      Await.until("the start", () -> Files.exists(pidFile) || !node.isAlive());
      assertThat(node.isAlive()).as(Files.readString(log)).isTrue();
      use.accept(client);
      node.destroy();
      assertThat(node.waitFor()).isZero();
    } finally {
      node.destroyForcibly().waitFor();
    }
    return Files.readAllLines(log);
  }

  private static void call(RedisClient client, String... words) {
    Unchecked.run(() -> client.call(words));
  }
}
