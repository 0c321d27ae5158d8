package heartwood.tools.cluster;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folder of {@code cluster start}, with one process and a password. */
@Tag("long")
@Tag("slow")
class LocalFolderToolsTest {
  private final int basePort = FreeBasePort.find(1);
  private final Path folder;
  private final Path link;
  private final ProcessHandle node;
  private final String started;

  LocalFolderToolsTest(@TempDir Path parent) throws IOException {
    folder = Files.createDirectory(parent.resolve("real"));
    link = Files.createSymbolicLink(parent.resolve("link"), folder);
    NodeFiles files = ClusterFiles.create(link, 1, basePort).node(1);
    Files.writeString(files.config(), "requirepass secret\ndisk-min-free 0\n", APPEND);
    started = ToolRun.standardOutput("cluster", "start", "--dir", folder);
    node = ProcessHandle.of(Long.parseLong(Files.readString(files.pid()).trim())).orElseThrow();
  }

  @AfterEach
  void kill() {
    NodeProcess.of(ClusterFiles.open(folder).node(1))
        .ifPresent(
            process -> {
              process.destroyForcibly();
              process.onExit().join();
            });
  }

  @Test
  void plainAddressComesFirstAndEveryToolTakesTheFolderThroughALink() throws IOException {
    String addresses =
        "Connect to redis://127.0.0.1:%d\nSentinels, for failover: 127.0.0.1:%d with the master name mymaster\n"
            .formatted(basePort + 101, basePort + 401);
    assertThat(started).startsWith(addresses + "1 nodes are running");
    assertThat(folder.resolve("node-1/node.conf")).content().doesNotContain("/link/");

    for (String option : List.of("--dir", "--cluster-dir")) {
      Path file = folder.resolveSibling("file" + option);
      await(addresses + "node ", "status", option, link);
      await("\"urls\":[\"redis://127.0.0.1:" + (basePort + 101), "status", option, link, "--json");
      await("n1 leads", "watch", option, link, "--once");
      ToolRun.succeeding("cli", option, link, "MSET", "a", "1", "b", "1");
      ToolRun.succeeding("cli", option, link, "TIMELINE", "PIN", "p" + option, "now");
      ToolRun.succeeding("cli", option, link, "SET", "a", "2");
      await("\"a\"", "changes", option, link, "--from", "#p" + option);
      ToolRun.succeeding("rewind", option, link, "--yes", "--match", "a", "--to", "#p" + option);
      try (RedisClient client = new RedisClient(ClusterFiles.open(folder).clients().get(0))) {
        assertThat(Words.text(client.call("GET", "a"))).isEqualTo("1");
      }
      ToolRun.succeeding("export", option, link, "--to", file + ".rdb");
      ToolRun.succeeding("import", option, link, "--replace", file + ".rdb");
      ToolRun.succeeding("backup", option, link, "--to", file);
    }

    requireThatRestartWithoutAValidLoginSaysThatTheNodeWasStarted();
    assertThat(ToolRun.standardOutput("cluster", "stop", "--dir", link))
        .isEqualTo("1 node stopped.\n");
  }

  private void requireThatRestartWithoutAValidLoginSaysThatTheNodeWasStarted() {
    ToolRun run = ToolRun.of("cluster", "restart", "1", "--dir", folder, "-a", "wrong");
    ProcessHandle restarted = NodeProcess.of(ClusterFiles.open(folder).node(1)).orElseThrow();

    assertThat(restarted).isNotEqualTo(node);
    assertThat(run.requireExit(ExitCode.FAILED))
        .contains("node 1 was started", "--user", "REDISCLI_AUTH")
        .doesNotContain("unknown:");
  }

  /** On a busy machine the node may reply later than a tool waits, so this asks again. */
  private static void await(String text, Object... words) {
    Await.value(
        text,
        Duration.ofMinutes(1),
        () -> ToolRun.of(words).text(),
        output -> output.contains(text));
  }
}
