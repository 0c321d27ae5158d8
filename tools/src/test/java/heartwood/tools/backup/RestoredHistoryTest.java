package heartwood.tools.backup;

import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("long")
class RestoredHistoryTest {
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(strings = {"24h", "7d"})
  void historyOfABackupGivesWayToTheQuota(String retention, @TempDir Path directory)
      throws Exception {
    Clock lastMonth = Clock.offset(Clock.systemUTC(), Duration.ofDays(-30));
    String first;
    try (TestNode node =
        new TestNode(directory.resolve("source"), lastMonth, "--history-retention", retention)) {
      overwrite(node);
      first = node.now();
      for (int i = 0; i < 200; i++) {
        overwrite(node);
      }
      succeeding("backup", "-p", node.port(), "--rate", 0, "--to", directory.resolve("backup"));
    }
    succeeding("restore", directory.resolve("backup"), "--dir", directory.resolve("restored"));

    try (TestNode node =
        new TestNode(directory.resolve("restored"), "--checkpoint-idle-seconds", "1")) {
      overwrite(node);
      assertThat(node.call("AT", first, "EXISTS", "key")).isEqualTo("1");

      node.run("CONFIG SET max-data-bytes 8mb");

      Await.until(
          "the old history is dropped",
          () -> node.call("AT", first, "EXISTS", "key").contains("COMPACTED"));
      Await.until("a write", () -> node.call("SET", "new", "1").equals("OK"));
    }
  }

  private void overwrite(TestNode node) {
    byte[] value = new byte[75_000];
    random.nextBytes(value);
    node.run("SET key " + Base64.getEncoder().encodeToString(value));
  }
}
