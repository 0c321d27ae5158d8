package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.Escapes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("slow")
class CliModesTest {
  @Test
  void scanListsAllPagesAndRdbSavesADump(@TempDir Path directory) throws Exception {
    Path dump = directory.resolve("copy");
    try (ServerNode node = ServerNode.start(ConfigReader.read(SingleNode.flags(directory)), null);
        RedisClient client =
            new RedisClient(
                ClientOptions.of("127.0.0.1", node.port()).withTimeout(Duration.ofMinutes(2)))) {
      client.call("MSET", "a1", "x", "a2", "x", "b", "saved");

      assertThat(run(client, "--scan", "--pattern", "a*", "--count", "1").lines())
          .containsExactlyInAnyOrder("a1", "a2");
      run(client, "--rdb", dump.toString());
    }

    assertThat(dump).content(ISO_8859_1).startsWith("REDIS").contains("saved");
  }

  private static String run(RedisClient client, String... options) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CommandLine.populateCommand(new CliModes(), options)
        .tryRun(client, new Escapes(), OutputForm.RAW, new PrintStream(bytes, true, UTF_8));
    return bytes.toString(UTF_8);
  }
}
