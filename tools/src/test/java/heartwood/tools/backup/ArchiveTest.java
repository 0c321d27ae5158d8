package heartwood.tools.backup;

import static heartwood.tools.backup.ArchiveUpkeepTest.files;
import static heartwood.tools.backup.ToolRun.failing;
import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.disk.backup.BackupService;
import heartwood.storage.Directories;
import heartwood.testsupport.Await;
import heartwood.testsupport.Proxies;
import heartwood.tools.client.RespConnection;
import heartwood.tools.console.ExitCode;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ArchiveTest {
  private static final String[] SMALL_LOG = {"--log-max-bytes", "1mb"};

  private final Path directory;
  private final Path source;
  private final Path archive;
  private final Path restored;

  ArchiveTest(@TempDir Path directory) {
    this.directory = directory;
    source = directory.resolve("source");
    archive = directory.resolve("archive");
    restored = directory.resolve("restored");
  }

  @Test
  void restoreStopsBetweenTwoCommandsOfAnEntry() throws Exception {
    long flush;
    try (TestNode node = new TestNode(source)) {
      node.run("CONFIG SET history-exclude-pattern cache:*", "SET a 1");
      archive(node);
      try (RespConnection pipeline = RespConnection.open(node.options())) {
        String commands =
            "CLIENT SETNAME v1\r\nSET b 2\r\nSET cache:c 3\r\nFLUSHALL\r\nSET later 4\r\n";
        pipeline.write(Unpooled.copiedBuffer(commands, StandardCharsets.UTF_8));
        for (int i = 0; i < 5; i++) {
          pipeline.read();
        }
      }
      flush = Long.parseLong(node.call("HISTORY", "b").split(" ", -1)[0]);
      archive(node);
    }

    assertThat(succeeding("verify", archive)).contains("restorable: ", "1 key, digests match");
    succeeding("restore", archive, "--dir", restored, "--at", "@" + (flush - 1));

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("MGET", "a", "b", "cache:c", "later")).isEqualTo("1 2 3 (nil)");
      assertThat(node.call("HISTORY", "b", "WITHAUTHOR")).endsWith("default v1");
      assertThat(node.call("HISTORY", "b", "WITHCONNECTION")).contains("127.0.0.1");
      assertThat(node.call("DBSIZE")).isEqualTo("3");
    }
  }

  @Test
  @Tag("long")
  void restoreAcrossCutsRunsEachCommandOnce() throws Exception {
    String heavy =
        "for i=1,20000000 do end redis.call('SET',ARGV[1],1) redis.call('APPEND','order','H')";
    String afterFirstCut;
    try (TestNode node = new TestNode(source)) {
      node.call("EVAL", heavy, "0", "base");
      archive(node); // The base has a cut, which the first archived write resumes.
      try (RespConnection pipeline = RespConnection.open(node.options())) {
        // Each script is new, so the leader logs the commands after it, and logs them again.
        String commands =
            "APPEND order a\r\nEVAL \"%s --1\" 0 first\r\nAPPEND order b\r\nEVAL \"%s --2\" 0 second\r\nAPPEND order c\r\n"
                .formatted(heavy, heavy);
        pipeline.write(Unpooled.copiedBuffer(commands, StandardCharsets.UTF_8));
        for (int i = 0; i < 5; i++) {
          pipeline.read();
        }
      }
      assertThat(node.call("GET", "order")).isEqualTo("HaHbHc");
      afterFirstCut = "@" + node.call("TIMELINE", "REVISION", "first");
      archive(node);
    }
    Path latest = restored.resolveSibling("latest");

    assertThat(succeeding("verify", archive)).contains("digests match");
    succeeding("restore", archive, "--dir", latest);
    succeeding("restore", archive, "--dir", restored, "--at", afterFirstCut);

    try (TestNode whole = new TestNode(latest);
        TestNode cut = new TestNode(restored)) {
      cut.run("APPEND order z");
      assertThat(whole.call("GET", "order")).isEqualTo("HaHbHc");
      assertThat(cut.call("GET", "order")).isEqualTo("HaHz");
    }
  }

  @Test
  @Tag("long")
  void replayStartsNoThreadForAScriptCall() throws Exception {
    try (TestNode node = new TestNode(source)) {
      archive(node);
      node.run("MULTI");
      for (int i = 0; i < 4000; i++) {
        node.call("EVAL", "return redis.call('incr', 'calls')", "0");
      }
      node.run("EXEC");
      archive(node);
    }
    long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();

    assertThat(succeeding("verify", archive)).contains(": 1 key");

    long started = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before;
    assertThat(started).isLessThan(2000); // Other tests start threads too.
  }

  @Test
  void restoreStopsAtATimeAndOldFilesAreDeleted() throws Exception {
    for (int daysAgo : new int[] {20, 9, 5, 1}) {
      Clock then = Clock.offset(Clock.systemUTC(), Duration.ofDays(-daysAgo));
      try (TestNode node = new TestNode(source, then)) {
        node.run("SET day " + daysAgo);
        archive(node);
      }
    }

    assertThat(files(archive, "base-")).hasSize(3);
    assertThat(failing("restore", archive, "--dir", restored, "--at", "-1h"))
        .contains("does not reach");
    succeeding("restore", archive, "--dir", restored, "--at", "-7d");
    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("GET", "day")).isEqualTo("9");
    }
  }

  @Test
  @Tag("long")
  void nodeKeepsUnarchivedEntriesOverARestartUpToItsLimit() throws Exception {
    try (TestNode node = new TestNode(source, SMALL_LOG)) {
      for (int i = 0; i < 2 * BackupService.PROOF_ENTRIES; i++) {
        node.run("SET last 0");
      }
      archive(node);
    }
    try (TestNode node = new TestNode(source, SMALL_LOG)) {
      long archived = node.info("archive_last_index");
      fillLog(node);
      Await.until("the log is cut", () -> node.info("raft_first_log_index") > 1);
      assertThat(node.info("raft_first_log_index")).isLessThanOrEqualTo(archived + 1);
      assertThat(archive(node)).doesNotContain("gap", "cannot prove", "saved");

      long next = node.info("archive_last_index") + 1;
      node.run("CONFIG SET archive-hold-bytes 0");
      fillLog(node);
      Await.until("the log is cut", () -> node.info("raft_first_log_index") > next);
      node.run("SET last 1");
      assertThat(archive(node)).contains("gap in the archive", "saved");

      node.run("RAFT ARCHIVED 0");
      assertThat(node.info("archive_last_time")).isZero();
    }

    assertThat(succeeding("restore", archive, "--dir", restored)).contains("2 keys");
  }

  @Test
  @Tag("long")
  void entriesThatAnotherArchiverHasJustSavedAreNoFork() throws Exception {
    List<String> events = new ArrayList<>();
    try (TestNode node = new TestNode(source)) {
      Runnable overtake =
          () -> {
            node.run("INCR a");
            archive(node);
          };
      Storage storage = Proxies.before(Storage.class, new FolderStorage(archive), "list", overtake);
      try (Archiver second = archiver(node, storage, events)) {
        second.saveLog();
        node.run("SET b 1");
        second.saveLog();
        node.run("SET c 1");
        events.add(archive(node));
      }
    }

    assertThat(events).noneMatch(event -> event.contains("fork"));
    assertThat(succeeding("restore", archive, "--dir", restored)).contains("3 keys");
  }

  @Test
  void runningArchiverReplacesABaseThatWasDeleted() throws Exception {
    List<String> events = new ArrayList<>();
    try (TestNode node = new TestNode(source);
        Archiver archiver = archiver(node, new FolderStorage(archive), events)) {
      archiver.saveLog();
      archiver.saveBase();
      archiver.saveLog();
      assertThat(archiver.isBaseDue()).isFalse();

      Directories.delete(archive);
      node.run("SET a 1");
      archiver.saveLog();

      assertThat(archiver.isBaseDue()).isTrue();
      archiver.saveBase();
    }

    assertThat(events).filteredOn(event -> event.endsWith(".backup has disappeared")).hasSize(1);
    assertThat(succeeding("restore", archive, "--dir", restored)).contains(": 1 key");
  }

  @Test
  void mistypedTimeOrOneWithoutKeysIsNotRestored() throws Exception {
    String flushed;
    try (TestNode node =
        new TestNode(source, Clock.offset(Clock.systemUTC(), Duration.ofDays(-2)))) {
      node.run("SET a 1");
      archive(node);
      node.run("FLUSHALL");
      flushed = node.now();
    }
    try (TestNode node = new TestNode(source)) {
      node.run("SET b 1");
      archive(node);
    }

    assertThat(failing("restore", archive, "--dir", restored, "--at", "-1d"))
        .contains("held no key", "--at @");
    assertThat(restored).doesNotExist();
    assertThat(
            ToolRun.of("restore", archive, "--dir", restored, "--at", "30s")
                .requireExit(ExitCode.USAGE))
        .contains("write -30s");
    assertThat(succeeding("restore", archive, "--dir", restored, "--at", flushed))
        .contains("0 keys");
  }

  @Test
  @Tag("long")
  void emptyClusterDoesNotHideOrDeleteTheLostOne() throws Exception {
    try (TestNode lost =
        new TestNode(source, Clock.offset(Clock.systemUTC(), Duration.ofDays(-30)))) {
      lost.run("SET a 1");
      archive(lost);
    }
    Path folderOfLost = Directories.list(archive).get(0);
    try (TestNode empty = new TestNode(directory.resolve("empty"))) {
      archive(empty);
    }

    assertThat(failing("restore", archive, "--dir", restored))
        .contains("several clusters", folderOfLost.toString());
    assertThat(succeeding("restore", folderOfLost, "--dir", restored)).contains(": 1 key");
  }

  @Test
  void missingOrDamagedSegmentIsReported() throws Exception {
    try (TestNode node = new TestNode(source)) {
      for (int round = 0; round < 3; round++) {
        node.run("INCR a");
        archive(node);
      }
    }
    List<Path> segments = files(archive, "log-");
    Path middle = segments.get(1);

    Files.write(middle, Files.readAllBytes(segments.get(2)));
    assertThat(failing("verify", archive)).contains(middle + " has the contents of another file");
    Files.write(middle, new byte[0]);
    assertThat(failing("restore", archive, "--dir", restored)).contains(middle + " is truncated");
    Files.delete(middle);
    assertThat(failing("restore", archive, "--dir", restored)).contains("is missing");
    assertThat(failing("restore", segments.get(2), "--dir", restored)).contains("only a segment");
    assertThat(restored).doesNotExist();
  }

  @Test
  @Tag("long")
  void damagedLastSegmentDoesNotPreventAnEarlierMoment() throws Exception {
    String early;
    try (TestNode node = new TestNode(source)) {
      node.run("SET a 1");
      early = node.now();
      archive(node);
      node.run("SET b 2");
      archive(node);
    }
    Files.write(Collections.max(files(archive, "log-")), new byte[0]);

    assertThat(succeeding("restore", archive, "--dir", restored, "--at", early))
        .contains(": 1 key", "The password comes from an earlier file");
  }

  @Test
  @Tag("long")
  void folderWithoutABaseDoesNotEndTheCheckOfTheOthers() throws Exception {
    for (String name : List.of("first", "second")) {
      try (TestNode node = new TestNode(directory.resolve(name))) {
        archive(node);
      }
    }
    Path broken = Collections.min(Directories.list(archive));
    Directories.list(broken).stream()
        .filter(file -> file.toString().endsWith(".backup"))
        .forEach(Directories::delete);

    assertThat(failing("verify", archive))
        .contains("digests match", broken + ": the archive has no base backup");
  }

  @Test
  @Tag("long")
  void restoreOfAnEarlierMomentDoesNotBringBackAReplacedPassword() throws Exception {
    String early;
    try (TestNode node = new TestNode(source)) {
      node.run("CONFIG SET requirepass leaked", "SET a early");
      early = node.now();
      archive(node, "-a", "leaked");
      node.run("CONFIG SET requirepass current", "SET a late");
      archive(node, "-a", "current");
    }

    succeeding("restore", archive, "--dir", restored, "--at", early);

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("AUTH", "leaked")).startsWith("(error) WRONGPASS");
      node.run("AUTH current");
      assertThat(node.call("GET", "a")).isEqualTo("early");
    }
  }

  @Test
  @Tag("long")
  void restoreOfAMomentBeforeSetUserNeedsThePasswordOfTheLine() throws Exception {
    String early;
    try (TestNode node = new TestNode(source, "--requirepass", "line")) {
      node.run("AUTH line", "SET a early");
      early = node.now();
      archive(node, "-a", "line");
      node.run("ACL SETUSER default resetpass >current", "SET a late");
      archive(node, "-a", "current");
    }
    Path latest = restored.resolveSibling("latest");

    succeeding("restore", archive, "--dir", restored, "--at", early);
    succeeding("restore", archive, "--dir", latest);

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("GET", "a")).startsWith("(error) NOAUTH");
      node.run("AUTH line");
    }
    try (TestNode node = new TestNode(latest, "--requirepass", "line")) {
      assertThat(node.call("AUTH", "line")).startsWith("(error) WRONGPASS");
      node.run("AUTH current");
    }
  }

  @Test
  @Tag("long")
  void restoreOfAMomentBeforeUsersTookOverNeedsItsPassword() throws Exception {
    String early;
    try (TestNode node = new TestNode(source)) {
      node.run("CONFIG SET requirepass old", "SET a early");
      archive(node, "-a", "old");
      node.run("SET b early");
      early = node.now();
      node.run("ACL SETUSER admin on >pw ~* +@all", "AUTH admin pw", "ACL SETUSER default off");
      assertThat(node.call("CONFIG", "SET", "requirepass", "")).isEqualTo("OK");
      archive(node, "--user", "admin", "-a", "pw");
    }

    succeeding("restore", archive, "--dir", restored, "--at", early);

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("GET", "a")).startsWith("(error) NOAUTH");
      node.run("AUTH old");
    }
  }

  private String archive(TestNode node, String... options) {
    List<Object> words = new ArrayList<>(List.of("archive", "--to", archive, "-p", node.port()));
    words.addAll(List.of("--once", "--rate", "0", "--timeout", "2m"));
    words.addAll(List.of(options));
    return succeeding(words.toArray());
  }

  static Archiver archiver(TestNode node, Storage storage, List<String> events) {
    return new Archiver(
        new Nodes(List.of(node.options()), TestNode.BOUND),
        storage,
        new Archiver.Settings(Duration.ofDays(1), Duration.ofDays(7), 0),
        events::add);
  }

  private static void fillLog(TestNode node) {
    for (int i = 0; i < 10; i++) {
      node.run("SET filler " + "x".repeat(200_000));
    }
  }
}
