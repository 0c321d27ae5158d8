package heartwood.tools.backup;

import static heartwood.tools.backup.ToolRun.failing;
import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import heartwood.server.clock.AdjustableClock;
import heartwood.testsupport.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
      assertThat(Long.parseLong(node.call("LASTSAVE")))
          .isCloseTo(clock.instant().getEpochSecond(), within(3600L));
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

    Instant skipped = Instant.ofEpochSecond(Instant.now().getEpochSecond() - 900);
    assertThat(failing("restore", archive, "--dir", directory.resolve("restored"), "--at", skipped))
        .contains("log time has skipped that moment", "--at @");
  }

  /** The archive ends now, or so long ago that its times do not show the offset. */
  @ParameterizedTest
  @ValueSource(ints = {0, 120})
  void restoreRefusesARelativeTimeWhileLogTimeIsAhead(int endMinutes, @TempDir Path directory)
      throws Exception {
    Path source = directory.resolve("source");
    Path archive = directory.resolve("archive");
    clock.set(Duration.ofMinutes(-endMinutes - 180));
    try (TestNode node = new TestNode(source, clock)) {
      node.run("SET price 10");
    }
    clock.set(Duration.ofMinutes(-endMinutes - 240));
    try (TestNode node = new TestNode(source, clock)) {
      node.run("SET price 11");
      succeeding("archive", "--once", "--to", archive, "-p", node.port(), "--rate", 0);
      clock.advance(Duration.ofHours(4));
      node.run("SET price 12");
      succeeding("archive", "--once", "--to", archive, "-p", node.port(), "--rate", 0);
    }

    String at = "-" + (endMinutes + 15) + "m";
    assertThat(failing("restore", archive, "--dir", directory.resolve("restored"), "--at", at))
        .contains("log time is ahead of the clocks", "a time as history shows it");
  }

  @Test
  void wrongDateDeletesNothingFromTheArchive(@TempDir Path directory) throws Exception {
    Path source = directory.resolve("source");
    Path archive = directory.resolve("archive");
    clock.set(Duration.ofDays(-3));
    try (TestNode node = new TestNode(source, clock);
        Archiver archiver =
            ArchiveTest.archiver(node, new FolderStorage(archive), new ArrayList<>())) {
      for (int hours : new int[] {0, 1, 365 * 24}) {
        clock.advance(Duration.ofHours(hours));
        node.call("RAFT", "CONFIRMTIME");
        node.run("INCR count");
        archiver.saveLog();
        archiver.saveBase();
      }
      assertThat(ArchiveUpkeepTest.files(archive, "base-")).hasSize(3);
    }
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
