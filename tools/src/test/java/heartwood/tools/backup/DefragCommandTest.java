package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DefragCommandTest {
  private static final int VALUE_BYTES = 1 << 20;

  @Test
  void aCopyThatWouldLeaveLessThanDiskMinFreeIsRefused(@TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory)) {
      node.run("SET a 1", "CONFIG SET disk-min-free 1000000gb");

      assertThat(ToolRun.failing("defrag", "-p", node.port()))
          .contains("bytes free (expected: ", "heartwood erase --delete");

      node.run("ACL SETUSER upkeep on >pw +raft|defrag", "AUTH upkeep pw");
      assertThat(node.call("RAFT", "DEFRAG", "SHORTEN")).contains("NOPERM", "timeline|set");
    }
  }

  @Test
  @Tag("long")
  void theFileOfARunningNodeShrinks(@TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory, "--checkpoint-idle-seconds", "1")) {
      node.run("CONFIG SET history-retention 0", "SET kept 1");
      for (int i = 0; i < 8; i++) {
        node.run("SET large" + i + " " + "x".repeat(VALUE_BYTES));
      }
      Await.until("a checkpoint", () -> node.info("data_bytes") > 8 * VALUE_BYTES);
      node.run("DEL large0 large1 large2 large3 large4 large5 large6 large7");
      Await.until("free pages", () -> node.info("data_bytes") < VALUE_BYTES);
      Await.until("their report", () -> node.info("state_free_bytes") > 7 * VALUE_BYTES);
      node.run("CONFIG SET history-retention 1h", "CLIENT SETNAME v1", "SET kept 1");
      Await.until("an old version in the file", () -> node.info("history_versions") > 0);

      assertThat(ToolRun.succeeding("defrag", "-p", node.port())).contains(": freed ");

      assertThat(node.info("state_bytes")).isLessThan(2 * VALUE_BYTES);
      assertThat(node.info("defrag_last_freed_bytes")).isGreaterThan(6 * VALUE_BYTES);
      node.run("SET later 2");
    }

    try (TestNode node = new TestNode(directory)) {
      assertThat(node.call("MGET", "kept", "later")).isEqualTo("1 2");
      assertThat(node.call("HISTORY", "kept", "COUNT", "1", "WITHAUTHOR")).endsWith("default v1");
    }
  }
}
