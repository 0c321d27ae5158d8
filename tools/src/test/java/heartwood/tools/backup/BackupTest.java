package heartwood.tools.backup;

import static heartwood.tools.backup.ToolRun.failing;
import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.StartException;
import heartwood.server.clock.AdjustableClock;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.storage.Directories;
import heartwood.testsupport.Await;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BackupTest {
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('answer', function() return 42 end)";

  private final Path source;
  private final Path file;
  private final Path restored;

  BackupTest(@TempDir Path directory) {
    source = directory.resolve("source");
    file = directory.resolve("saved");
    restored = directory.resolve("restored");
  }

  @Test
  void restoredNodeHasKeysExpiriesHistoryScriptsAndFunctions() throws Exception {
    String sha;
    String first;
    String incarnation;
    try (TestNode node = new TestNode(source)) {
      node.run("CLIENT SETNAME v1", "SET a old", "HSET h f v", "SET t v PXAT 99999999999999");
      first = node.now();
      sha = node.call("SCRIPT", "LOAD", "return 7");
      node.call("FUNCTION", "LOAD", LIBRARY);
    } // The stop makes a checkpoint, so the backup has a state and a log.
    String large = "x".repeat(5 << 20);
    String senders;
    try (TestNode node = new TestNode(source)) {
      node.run("CLIENT SETNAME v2", "SET a new");
      senders = node.call("HISTORY", "a", "WITHCONNECTION");
      node.run("SET large " + large, "SELECT 3", "RPUSH l 1 2");
      node.call("EVAL", "redis.call('set', 'error', redis.pcall('config', 'get', 'x').err)", "0");
      incarnation = node.call("TIMELINE", "INFO").replaceAll(".*incarnation (\\w+).*", "$1");
      backUp(node);
      assertThat(node.info("backup_last_time")).isPositive();
    }

    assertThat(succeeding("verify", file)).contains("6 keys, digests match");
    assertThat(succeeding("restore", file, "--dir", restored)).contains("6 keys");

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("MGET", "a", "large")).isEqualTo("new " + large);
      assertThat(node.call("PEXPIRETIME", "t")).isEqualTo("99999999999999");
      assertThat(node.call("AT", first, "GET", "a")).isEqualTo("old");
      assertThat(node.call("HISTORY", "a", "WITHAUTHOR"))
          .containsSubsequence("new -1 default v2", "old -1 default v1");
      assertThat(node.call("HISTORY", "a", "WITHCONNECTION"))
          .isEqualTo(senders)
          .containsSubsequence("new -1 127.0.0.1", "old -1 127.0.0.1");
      assertThat(node.call("AT", first + "." + incarnation, "GET", "a")).startsWith("(error) ASOF");
      assertThat(node.call("EVALSHA", sha, "0")).isEqualTo("7");
      assertThat(node.call("FCALL", "answer", "0")).isEqualTo("42");
      assertThat(node.info("backup_last_time")).isZero();
      node.run("SELECT 3", "RPUSH l 3");
      assertThat(node.call("LRANGE", "l", "0", "-1")).isEqualTo("1 2 3");
    }
  }

  @Test
  @Tag("long")
  void revisionsOfLostWritesAreNotReusedAndHistorySpansTheGap() throws Exception {
    String saved;
    String lost;
    try (TestNode node = new TestNode(source)) {
      node.run("SET a saved", "HSET h f saved");
      saved = node.now();
      backUp(node);
      node.run("INCR n", "INCR n", "INCR n", "SET a lost");
      lost = node.now();
    }
    succeeding("restore", file, "--dir", restored);
    String manyKeys = "for i = 1, 12000 do redis.call('set', i, i) end";
    try (TestNode node = new TestNode(restored)) {
      node.run("INCR n", "INCR n", "INCR n", "SET a new", "HSET h g new");
      node.call("EVAL", manyKeys, "0");
    } // After the checkpoint, the history is read from disk.

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("AT", lost, "GET", "a")).startsWith("(error) ASOF " + lost);
      assertThat(node.call("AT", saved, "HGETALL", "h")).isEqualTo("f saved");
      assertThat(node.call("HISTORY", "a")).contains("new", "saved").doesNotContain("lost");
      String endOfSaved = (Long.parseLong(saved.substring(1)) + 1) + "-0";
      assertThat(node.call("XREAD", "STREAMS", "__changes__:a", endOfSaved)).contains("new");
      assertThat(node.call("XREAD", "STREAMS", "__changes__:a", lost.substring(1) + "-1"))
          .startsWith("(error) ASOF");
      String cursor = "0";
      do {
        String[] page =
            node.call("REWIND", "MATCH", "*", "TO", saved, "CURSOR", cursor).split(" ", -1);
        assertThat(Long.parseLong(page[0])).as("keys of a page").isLessThan(12_000);
        cursor = page[1];
      } while (!cursor.equals("0"));
      assertThat(node.call("DBSIZE")).isEqualTo("2");
      assertThat(node.call("GET", "a")).isEqualTo("saved");
    }
  }

  @Test
  void rewindOfARestoreTakesNoRevisionOfALostWrite() throws Exception {
    String early;
    String lost;
    try (TestNode node = new TestNode(source)) {
      node.run("SET a early");
      early = node.now();
      node.run("SET a late");
      backUp(node);
      node.run("SET a lost");
      lost = node.now();
    }

    succeeding("restore", file, "--dir", restored, "--at", early);

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("GET", "a")).isEqualTo("early");
      assertThat(node.call("AT", lost, "GET", "a")).startsWith("(error) ASOF " + lost);
    }
  }

  @Test
  void oldBackupReportsItsExpiredKeysAndKeepsThemAndItsHistoryReadable() throws Exception {
    try (TestNode node =
        new TestNode(source, Clock.offset(Clock.systemUTC(), Duration.ofDays(-30)))) {
      node.run("SET session s EX 86400", "CLIENT SETNAME v1", "SET kept earlier", "SET kept k");
      backUp(node);
    }

    assertThat(succeeding("restore", file, "--dir", restored))
        .contains("2 keys", "1 of them have expired");

    try (TestNode node = new TestNode(restored)) {
      Await.until("the key is swept", () -> node.info("expired_keys") == 1);
      assertThat(node.call("MGET", "session", "kept")).isEqualTo("(nil) k");
      assertThat(node.call("AT", "#restored", "GET", "session")).isEqualTo("s");
      assertThat(node.call("HISTORY", "kept", "WITHAUTHOR")).contains("earlier -1 default v1");
    }
  }

  @Test
  @Tag("long")
  void momentBeforeTheBackupIsRewoundFromItsHistory() throws Exception {
    String before;
    try (TestNode node = new TestNode(source)) {
      node.run("SET a 1", "SELECT 2");
      node.call("EVAL", "for i = 1, 5000 do redis.call('hset', 'h', i, i) end", "0");
      before = node.now();
      node.run("FLUSHALL", "SET later 1");
    }
    try (TestNode node = new TestNode(source)) {
      backUp(node);
    }

    assertThat(succeeding("restore", file, "--dir", restored, "--at", before))
        .contains("restored " + before, "2 keys", "rewound");

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("GET", "a")).isEqualTo("1");
      node.run("SELECT 2");
      assertThat(node.call("KEYS", "*")).isEqualTo("h");
      assertThat(node.call("HLEN", "h")).isEqualTo("5000");
    }
  }

  @Test
  void momentBeforeTheBackupNeedsAFlagIfKeysHaveNoHistory() throws Exception {
    String before;
    try (TestNode node = new TestNode(source)) {
      node.run("CONFIG SET history-exclude-pattern cache:*", "MSET a 1 cache:a 1");
      before = node.now();
      node.run("DEL a cache:a");
    }
    try (TestNode node = new TestNode(source)) {
      backUp(node);
    }

    assertThat(failing("restore", file, "--dir", restored, "--at", before))
        .contains("--allow-missing");
    assertThat(failing("restore", file, "--dir", restored, "--at", "-1w"))
        .contains("before the cluster's first write");
    assertThat(failing("restore", file, "--dir", restored, "--at", "@999999"))
        .contains("does not reach");
    assertThat(restored).doesNotExist();
    assertThat(succeeding("restore", file, "--dir", restored, "--at", before, "--allow-missing"))
        .contains(": 1 key");
  }

  @Test
  void momentBeforeTheBackupNeedsNoFlagForCacheKeys() throws Exception {
    String before;
    try (TestNode node = new TestNode(source)) {
      node.run("CONFIG SET cache-keys cache:*", "MSET a 1 cache:a 1 cache:b 1");
      before = node.now();
      node.run("DEL a cache:a", "SET cache:b 2");
    }
    try (TestNode node = new TestNode(source)) {
      backUp(node);
    }

    assertThat(succeeding("restore", file, "--dir", restored, "--at", before))
        .contains(": 1 key", "the cache keys that were written");
  }

  @Test
  @Tag("long")
  void momentBeforeAWrongCachePatternIsNotEvictedAgain() throws Exception {
    String before;
    try (TestNode node = new TestNode(source)) {
      node.run("SET order " + "x".repeat(20_000));
      before = node.now();
      node.run("CONFIG SET cache-keys o*", "CONFIG SET cache-max-bytes 10k");
    }
    try (TestNode node = new TestNode(source)) {
      backUp(node);
    }

    assertThat(succeeding("restore", file, "--dir", restored, "--at", before))
        .contains(": 1 key", "set cache-max-bytes again");

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("CONFIG", "GET", "cache-max-bytes")).isEqualTo("cache-max-bytes 0");
    }
  }

  @Test
  @Tag("long")
  void rewoundMomentHasNothingThatWasWrittenAfterIt() throws Exception {
    AdjustableClock clock = new AdjustableClock();
    String before;
    try (TestNode node = new TestNode(source, clock)) {
      node.run(
          "CONFIG SET history-max-versions-per-key 2",
          "CONFIG SET history-exclude-pattern cache:*");
      node.run("SET session good EX 3600", "HSET fields f good", "HEXPIRE fields 3600 FIELDS 1 f");
      node.run("MSET trimmed good purged good cache:same good cache:changed good");
      node.call("FUNCTION", "LOAD", library("early"));
      node.run("SET moved " + "x".repeat(3_000_000));
      before = node.now();
      // Both writes end the expiry. Otherwise a sweep might add a version, and trim the old one.
      node.run("SET session bad", "HSET fields f bad", "SET cache:changed bad");
      node.run("SET trimmed bad", "SET trimmed worse", "DEL purged", "TIMELINE PURGE purged");
      node.run("RENAME moved elsewhere");
      node.call("FUNCTION", "LOAD", library("late"));
      clock.advance(Duration.ofHours(2));
      node.run("SET later 1");
    }
    try (TestNode node = new TestNode(source, clock)) {
      backUp(node);
    }

    String[] missing = {
      "3 keys whose", "trimmed\"", "purged\"", "cache:changed", "cache:*", "library late"
    };
    assertThat(failing("restore", file, "--dir", restored, "--at", before)).contains(missing);
    assertThat(succeeding("restore", file, "--dir", restored, "--at", before, "--allow-missing"))
        .contains(missing)
        .contains("4 keys", "2 of them have expired");

    try (TestNode node = new TestNode(restored, clock)) {
      assertThat(node.call("KEYS", "*").split(" ", -1)).containsOnly("cache:same", "moved");
      assertThat(node.call("STRLEN", "moved")).isEqualTo("3000000");
      assertThat(node.call("FUNCTION", "LIST")).contains("early").doesNotContain("late");
    }
  }

  private static String library(String name) {
    return "#!lua name=" + name + "\nredis.register_function('" + name + "', function() end)";
  }

  @Test
  void badFileIsRefusedWithItsCauseAndOffsetAndLeavesNothing() throws Exception {
    saveSmallBackup();
    byte[] whole = Files.readAllBytes(file);

    Files.write(file, Arrays.copyOf(whole, whole.length - 13));
    requireRefused("is truncated: it ends at offset " + (whole.length - 13));
    Files.write(file, flipped(whole, whole.length - 100));
    requireRefused("is damaged at offset ");
    Files.write(file, flipped(whole, 8));
    requireRefused("A newer release");
    Files.write(file, flipped(whole, 0));
    requireRefused("is not a Heartwood backup");
    Files.write(file, new byte[0]);
    requireRefused("is truncated: it ends at offset 0");

    Files.write(file, whole);
    changeDigest();
    requireRefused("the replay gave");
  }

  @Test
  void nothingIsOverwritten() throws Exception {
    Files.writeString(file, "precious");
    try (TestNode node = new TestNode(source)) {
      assertThat(failing("backup", "--to", file, "-p", node.port())).contains("--force");
      assertThat(file).hasContent("precious");
      backUp(node, "--force");
    }

    assertThat(failing("restore", file, "--dir", source)).contains("is not empty");
    assertThat(source.resolve("log")).exists();
  }

  @Test
  void interruptedRestoreStartsNoNodeAndCanBeRepeated() throws Exception {
    saveSmallBackup();
    Files.createDirectories(restored.resolve("restore.partial/node/log"));
    Files.createDirectories(restored.resolve("state"));

    assertThatThrownBy(() -> new TestNode(restored))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("run heartwood restore again");

    succeeding("restore", file, "--dir", restored);
    assertThat(restored.resolve("restore.partial")).doesNotExist();
    assertThat(restored.resolve("recoveries.txt")).content().contains("RESTORE revision");
  }

  @Test
  void restoredClusterCannotMeetTheOldOne() throws Exception {
    try (TestNode node = new TestNode(source, "--cluster-id", "shop")) {
      backUp(node);
    }
    Path config = source.resolveSibling("node.conf");

    Files.writeString(config, "cluster-id shop\n");
    assertThat(failing("restore", file, "--dir", restored, "--config", config))
        .contains("the name of the old cluster");
    Files.writeString(
        config, "cluster-id new\ncluster-members 1@127.0.0.1:1:2:3:4 2@127.0.0.1:5:6:7:8\n");
    assertThat(failing("restore", file, "--dir", restored, "--config", config))
        .contains("list only this one");
  }

  @Test
  @Tag("long")
  void nodeRemovesTheCopyOfAClientThatHasLeft() throws Exception {
    try (TestNode node = new TestNode(source)) {
      try (RedisClient second = new RedisClient(node.options());
          RedisClient third = new RedisClient(node.options())) {
        second.call("RAFT", "COPY");
        third.call("RAFT", "COPY");
        Await.until("two copies", () -> copies().size() == 2);
        assertThat(node.call("RAFT", "COPY")).startsWith("(error) BUSY");
        assertThat(node.call("RAFT", "READCOPY", "100")).contains("has no copy");
      }

      Await.until("no copy", () -> copies().isEmpty());
    }
  }

  @Test
  void passwordIsRequiredExplainedAndRestored() throws Exception {
    try (TestNode node = new TestNode(source, "--requirepass", "secret")) {
      assertThat(
              failing("backup", "--to", file, "-p", node.port(), "--timeout", "2m", "-a", "wrong"))
          .contains("WRONGPASS");
      backUp(node, "-a", "secret");
    }
    succeeding("restore", file, "--dir", restored);

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("GET", "a")).startsWith("(error) NOAUTH");
      node.run("AUTH secret");
    }
  }

  @Test
  @Tag("long")
  void restoredNodeKnowsItsUsersFromItsFirstCommand() throws Exception {
    try (TestNode node = new TestNode(source)) {
      node.run("ACL SETUSER narrow on >n +@admin +@history ~cache:*", "ACL SETUSER gone on >g");
    }
    try (TestNode node = new TestNode(source)) {
      node.run(
          "ACL SETUSER saver on >s +@admin +@history %R~*",
          "ACL DELUSER gone", "ACL SETUSER default >d");
      assertThat(
              failing(
                  "backup",
                  "--to",
                  file,
                  "-p",
                  node.port(),
                  "--timeout",
                  "2m",
                  "--user",
                  "narrow",
                  "-a",
                  "n"))
          .contains("lacks rights", "%R~*");
      backUp(node, "--user", "saver", "-a", "s");
    }
    succeeding("restore", file, "--dir", restored);

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("GET", "a")).startsWith("(error) NOAUTH");
      assertThat(node.call("AUTH", "gone", "g")).startsWith("(error) WRONGPASS");
      node.run("AUTH narrow n", "AUTH d");
      assertThat(node.call("ACL", "USERS")).contains("saver");
    }
  }

  @Test
  @Tag("long")
  void passwordThatRequirepassHadReplacedStaysInvalid() throws Exception {
    try (TestNode node = new TestNode(source)) {
      node.run("ACL SETUSER default >leaked", "CONFIG SET requirepass current");
      backUp(node, "-a", "current");
    }
    succeeding("restore", file, "--dir", restored);

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("AUTH", "leaked")).startsWith("(error) WRONGPASS");
      node.run("AUTH current");
    }
  }

  @Test
  void passwordInTheConfigurationOfARestoredNodeWins() throws Exception {
    try (TestNode node = new TestNode(source)) {
      node.run("CONFIG SET requirepass old");
      backUp(node, "-a", "old");
    }
    Path config = Files.writeString(restored.resolveSibling("new.conf"), "requirepass new\n");
    succeeding("restore", file, "--dir", restored, "--config", config);

    try (TestNode node = new TestNode(restored, "--requirepass", "new")) {
      assertThat(node.call("AUTH", "old")).startsWith("(error) WRONGPASS");
      node.run("AUTH new");
    }
  }

  @Test
  void wrongOptionsAreUsageErrors() {
    ToolRun.of("backup", "--to", file, "-p", "none").requireExit(ExitCode.USAGE);
    ToolRun.of("backup", "--to", file, "-p", "none", "--rate", "fast").requireExit(ExitCode.USAGE);
    ToolRun.of("restore", file, "--dir", restored, "--at", "soon").requireExit(ExitCode.USAGE);
    ToolRun.of("restore", file, "--dir", restored, "--at", "#pin").requireExit(ExitCode.USAGE);
    ToolRun.of("restore", "ftp://x", "--dir", restored).requireExit(ExitCode.USAGE);
    ToolRun.of("restore", file).requireExit(ExitCode.USAGE);
    assertThat(failing("restore", file, "--dir", restored)).contains("there is no backup");
  }

  private void backUp(TestNode node, String... options) {
    Object[] words = {"backup", "--to", file, "-p", node.port(), "--rate", "0", "--timeout", "2m"};
    Object[] all = Arrays.copyOf(words, words.length + options.length);
    System.arraycopy(options, 0, all, words.length, options.length);
    succeeding(all);
  }

  private void saveSmallBackup() throws Exception {
    try (TestNode node = new TestNode(source)) {
      node.run("SET a 1");
      backUp(node);
    }
  }

  private void requireRefused(String message) {
    assertThat(failing("verify", file)).contains(message);
    assertThat(failing("restore", file, "--dir", restored)).contains(message);
    assertThat(restored).doesNotExist();
  }

  private static byte[] flipped(byte[] bytes, int offset) {
    byte[] copy = bytes.clone();
    copy[offset] ^= 1;
    return copy;
  }

  /** Leaves all checksums valid. */
  private void changeDigest() throws IOException {
    Path original = Files.move(file, file.resolveSibling("original"));
    try (InputStream in = Files.newInputStream(original);
        OutputStream out = Files.newOutputStream(file)) {
      BackupReader reader = new BackupReader("original", in);
      Manifest manifest = reader.manifest();
      Point end = manifest.end();
      Point wrong =
          new Point(
              end.origin(),
              end.index(),
              end.revision(),
              end.digest() + 1,
              end.completeMillis(),
              end.password());
      BackupWriter writer =
          new BackupWriter(out, new Manifest(manifest.afterIndex(), manifest.stateBytes(), wrong));
      for (BackupReader.Block block = reader.next(); block != null; block = reader.next()) {
        writer.write(block.kind(), block.payload());
      }
      writer.finish();
    }
  }

  private List<Path> copies() {
    return Directories.list(source.resolve("state")).stream()
        .filter(each -> each.toString().contains("offer-backup"))
        .toList();
  }
}
