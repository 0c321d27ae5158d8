package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tools.ShortRun;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.cluster.FreeBasePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a process in the foreground does with its standard input, and with signals. */
@Tag("long")
@Tag("slow")
class ForegroundTest {
  private final int basePort = FreeBasePort.find(1);

  /** This demo has the JVM flags that users get. */
  @Test
  void runsPipedCommandsAndEnds() throws Exception {
    Process demo = start("", "");
    try {
      demo.getOutputStream().write("SET a 1\nINCR a\nGET greeting".getBytes(UTF_8));
      demo.getOutputStream().close();

      assertThat(demo.inputReader(UTF_8).lines()).endsWith("OK", "(integer) 2", "\"good evening\"");
      assertThat(demo.waitFor()).isZero();
    } finally {
      demo.destroy();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"</dev/null", "<&-", "0>/dev/null"})
  void keepsRunningIfTheInputIsEmptyClosedOrUnreadable(String redirection) throws Exception {
    Process demo = start(redirection, ShortRun.FLAGS);
    try (RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", basePort + 101))) {
      assertThat(
              demo.inputReader(UTF_8).lines().limit(50).anyMatch("Press Ctrl-C to stop."::equals))
          .isTrue();
      assertThat(client.call("EXISTS", "greeting")).isEqualTo(new Reply.IntegerReply(1));
    } finally {
      demo.destroy();
      demo.waitFor();
    }
  }

  private Process start(String redirection, String jvmFlags) throws IOException {
    String command = "exec sh dist/src/main/tree/bin/heartwood demo --nodes 1 --base-port %d %s";
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", command.formatted(basePort, redirection));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("HEARTWOOD_CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("HEARTWOOD_OPTS", jvmFlags);
    Process demo = builder.redirectErrorStream(true).start();
    // JUnit's time limit cannot interrupt a read from the process.
    CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES).execute(demo::destroy);
    return demo;
  }

  @Test
  void aSignalEndsTheWarmUpWithoutLeavingFiles(@TempDir Path temporary, @TempDir Path data)
      throws IOException, InterruptedException {
    Path log = temporary.resolve("node.log");
    List<String> options = List.of("-Djava.io.tmpdir=" + temporary);
    String[] words = {"server", "--port", "0", "--dir", "" + data, "--warm-up-seconds", "100"};
    Process node =
        ShortRun.heartwood(options, words)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      while (new WarmUpTest(data)
          .clustersIn(temporary).stream().noneMatch(each -> Files.exists(each.resolve("node-3")))) {
        assertThat(node.waitFor(20, TimeUnit.MILLISECONDS))
            .as("ended by itself: %s", Files.readString(log))
            .isFalse();
      }
      node.destroy();
      assertThat(node.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      node.destroyForcibly().waitFor();
    }
    assertThat(new WarmUpTest(data).clustersIn(temporary)).isEmpty();
    assertThat(data).isEmptyDirectory();
  }
}
