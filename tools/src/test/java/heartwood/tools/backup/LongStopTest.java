package heartwood.tools.backup;

import static heartwood.tools.backup.ToolRun.failing;
import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.clock.AdjustableClock;
import heartwood.testsupport.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with real files, whose clock shows another date at its next start. */
@Tag("slow")
@Tag("long")
class LongStopTest {
  private final AdjustableClock clock = new AdjustableClock();

  @Test
  void startWithAWrongDateCostsNoHistoryAndNoWrite(@TempDir Path directory) throws Exception {
    String before;
    try (TestNode node = new TestNode(directory, clock)) {
      node.run("SET price 10");
      before = node.now();
      node.run("SET price 11", "TIMELINE PIN kept now", "SET price 12", "SET session x EX 60");
    }
    clock.set(Duration.ofDays(365));
    try (TestNode node = new TestNode(directory, clock)) {
      Await.until("a sweep", () -> node.call("INFO", "stats").contains("expired_keys:1"));
    }

    clock.set(Duration.ZERO);
    try (TestNode node = new TestNode(directory, clock)) {
      node.run("SET dated x EXAT " + (clock.instant().getEpochSecond() + 3600));

      assertThat(Long.parseLong(node.call("TTL", "dated"))).isBetween(3000L, 3601L);
      assertThat(node.call("AT", before, "GET", "price")).isEqualTo("10");
      assertThat(node.call("AT", "#kept", "GET", "price")).isEqualTo("11");
    }
  }

  @Test
  void restoreRefusesATimeThatAWrongDateHasSkipped(@TempDir Path directory) throws Exception {
    Path source = directory.resolve("source");
    Path archive = directory.resolve("archive");
    clock.set(Duration.ofDays(-1));
    try (TestNode node = new TestNode(source, clock)) {
      node.run("SET price 10");
      succeeding("archive", "--once", "--to", archive, "-p", node.port(), "--rate", 0);
    }
    clock.set(Duration.ofDays(365));
    try (TestNode node = new TestNode(source, clock)) {
      node.run("SET price 11");
    }
    clock.set(Duration.ofHours(-1));
    try (TestNode node = new TestNode(source, clock)) {
      node.run("SET price 12");
      succeeding("archive", "--once", "--to", archive, "-p", node.port(), "--rate", 0);
    }

    assertThat(failing("restore", archive, "--dir", directory.resolve("restored"), "--at", "-15m"))
        .contains("log time has skipped that moment", "--at @");
  }

  @Test
  void pinsOfARestoreLastAWeekFromItsFirstStart(@TempDir Path directory) throws Exception {
    clock.set(Duration.ofDays(-30));
    try (TestNode node = new TestNode(directory.resolve("source"), clock)) {
      node.run("SET price 10");
      succeeding("backup", "-p", node.port(), "--rate", 0, "--to", directory.resolve("backup"));
    }
    succeeding("restore", directory.resolve("backup"), "--dir", directory.resolve("restored"));

    clock.set(Duration.ofDays(10));
    try (TestNode node = new TestNode(directory.resolve("restored"), clock)) {
      clock.advance(Duration.ofHours(7 * 24 - 1));
      node.run("RAFT CONFIRMTIME", "SET price 11");
      assertThat(node.call("TIMELINE", "PINS")).contains("restored ", "restored-history ");

      clock.advance(Duration.ofHours(2));
      node.run("SET price 12");
      assertThat(node.call("TIMELINE", "PINS")).isEmpty();
    }
  }
}
