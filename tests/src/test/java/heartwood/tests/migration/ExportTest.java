package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ExportTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  private static final String REGISTER =
      "redis.register_function('one', function() return math.max(0, 1) end)";

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @Test
  @Tag("long")
  void redisLoadsAnExportWithEveryTypeAndItsOrder() throws IOException {
    heartwood.writeEveryType();
    heartwood.writeLargeKeys();

    assertThat(exporting().expect(0)).contains("Exported 18 keys");

    try (Redis redis = new Redis(directory)) {
      assertSameAs(redis);
    }
  }

  @Test
  @Tag("long")
  void anExportOfThePastHasTheDataOfThatMoment() throws IOException {
    heartwood.writeEveryType();
    Map<String, String> then = heartwood.contents();
    String moment = now();
    heartwood.run("HDEL user name", "XACK events workers 2-1", "FLUSHALL", "SET later 1");

    assertThat(exporting("--at", moment).expect(0)).contains("as of " + moment);

    try (Redis redis = new Redis(directory)) {
      assertThat(redis.client.contents()).isEqualTo(then);
    }
  }

  /** It has a cluster of its own, because it moves the clock. */
  @Test
  @Tag("long")
  void anExportOfTenMinutesAgoPassesTheCheckOfRedisAndEqualsAt() throws Exception {
    Installed.require("redis-check-rdb");
    try (LocalCluster own = LocalCluster.of(1)) {
      own.awaitVersion();
      try (Client node = new Client(own.address(1).proxyPort())) {
        node.writeEveryType();
        node.writeLargeKeys();
        own.clock(1).advance(Duration.ofMinutes(10));
        node.run("HDEL user name", "XACK events workers 2-1", "FLUSHALL", "SET later 1");

        new ToolRun("export", "--to", file(), "-p", node.port, "--at", "-10m").expect(0);

        assertThat(ProcessRun.of("redis-check-rdb", "" + file()).output())
            .contains("RDB looks OK", "18 keys read");
        node.run("CLIENT ASOF -10m");
        try (Redis redis = new Redis(directory)) {
          assertThat(redis.client.keys()).hasSize(18).isEqualTo(node.keys());
        }
      }
    }
  }

  @Test
  void keysWithoutHistoryAreLeftOutOnlyOnRequest() throws IOException {
    heartwood.run("CONFIG SET history-exclude-pattern cache:*", "SET cache:1 v", "SET k v");
    try {
      String moment = now();
      heartwood.run("SET k w");

      assertThat(exporting("--at", moment).expect(1)).contains("--allow-missing");
      assertThat(directory).isEmptyDirectory();
      assertThat(exporting("--at", moment, "--allow-missing").expect(0)).contains("1 key ");
      assertThat(exporting("--force").expect(0)).contains("2 keys");
    } finally {
      heartwood.run("CONFIG SET history-exclude-pattern ");
    }
  }

  @Test
  void expiringFieldsNeedAServerAndSurviveTheWayBack() throws IOException {
    heartwood.run("HSET h b 1 a 2", "HPEXPIREAT h 4000000000000 FIELDS 1 a");
    Map<String, String> before = heartwood.contents();
    assertThat(exporting().expect(1)).contains("key \"h\"", "--for redis");

    for (String server : List.of("redis", "valkey")) {
      exporting("--for", server, "--force").expect(0);
      heartwood.run("FLUSHALL");
      importing(file()).expect(0);

      assertThat(header(file())).isEqualTo(server.equals("redis") ? "REDIS0012" : "VALKEY080");
      assertThat(heartwood.contents()).isEqualTo(before);
    }
  }

  @Test
  void aStreamEntryThatServersStoreDifferentlyNeedsTheNewestVersion() throws IOException {
    heartwood.run("XADD s 1-1 f " + "x".repeat(16_378), "HSETEX h PXAT 4000000000000 FIELDS 1 f v");
    Map<String, String> before = heartwood.contents();
    assertThat(exporting("--for", "redis").expect(1)).contains("key \"s\"", "--for redis8.8");

    exporting("--for", "redis8.8").expect(0);
    heartwood.run("FLUSHALL");
    importing(file()).expect(0);

    assertThat(header(file())).isEqualTo("REDIS0014");
    assertThat(heartwood.contents()).isEqualTo(before);
  }

  @Test
  void aLibraryThatRedisWouldRefuseStopsTheExport() throws IOException {
    heartwood.call(
        "FUNCTION", "LOAD", "#!lua name=mine\nlocal format = string.format\n" + REGISTER);
    heartwood.run("SET k v");

    assertThat(exporting().expect(1))
        .contains("library \"mine\"", "user_function:2", "'string'", "--no-functions");
    assertThat(directory).isEmptyDirectory();

    exporting("--no-functions").expect(0);
    try (Redis redis = new Redis(directory)) {
      assertThat(redis.client.keys()).isEqualTo(heartwood.keys());
    }
    exporting("--for", "heartwood", "--force").expect(0);
    assertThat(Files.readString(file(), ISO_8859_1))
        .contains("local format", "%heartwood-warning", "Redis cannot load the library");
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"REDIS_7_0,", "REDIS_8_8,redis8.8", "VALKEY_9_1,valkey"})
  void anExportRefusesExactlyTheLibrariesThatTheServerRefuses(RealServer server, String name)
      throws IOException {
    List<Object> options = new ArrayList<>(List.of("--force"));
    if (name != null) {
      options.addAll(List.of("--for", name));
    }
    List<String> libraries = new ArrayList<>(List.of("#!lua\fname=mine\n" + REGISTER));
    for (String value :
        "_G math cjson pairs pcall type server redis.LOG_DEBUG ('a'):upper() false"
            .split(" ", -1)) {
      libraries.add("#!lua name=mine\nlocal x = " + value + "\n" + REGISTER);
    }
    try (Redis redis = new Redis(server, directory)) {
      for (String code : libraries) {
        heartwood.call("FUNCTION", "LOAD", "REPLACE", code);
        Reply reply = redis.client.tryCall("FUNCTION", "LOAD", "REPLACE", code);

        exporting(options.toArray()).expect(reply instanceof Reply.SimpleError ? 1 : 0);
      }
    }
    try (Redis redis = new Redis(server, directory)) {
      assertThat(Replied.number(redis.client.call("FCALL", "one", "0"))).isOne();
    }
  }

  @Test
  void aMistypedMomentGivesNoEmptyFile() throws IOException {
    heartwood.run("SET k v");

    assertThat(heartwood.tryCall("EXPORT", "AT", "30s").toString()).contains("write -30s");
    assertThat(exporting("--at", "30s").expect(1)).contains("write -30s");
    assertThat(exporting("--at", "-2h").expect(1)).contains("held no key at -2h");
    assertThat(directory).isEmptyDirectory();
    assertThat(exporting("--at", "@0").expect(0)).contains("0 keys");
  }

  @Test
  void aFailedExportLeavesNoFileAndReplacesNone() throws IOException {
    assertThat(exporting("--at", "#absent").expect(1)).contains("no such pin");
    assertThat(exporting("--at", "yesterday").expect(1)).contains("yesterday");
    assertThat(directory).isEmptyDirectory();

    Files.writeString(file(), "precious");
    assertThat(exporting().expect(1)).contains("--force");
    assertThat(file()).hasContent("precious");
  }

  @Test
  @Tag("long")
  void redisCliFetchesASnapshotButAReplicaIsRefused() throws Exception {
    Installed.require("redis-cli");
    heartwood.writeEveryType();
    assertThat(RawConnection.errorOf(heartwood.tryCall("SYNC"))).contains("no Redis replicas");

    ProcessRun cli =
        ProcessRun.of(
            "redis-cli", "-h", "127.0.0.1", "-p", "" + heartwood.port, "--rdb", "" + file());

    assertThat(cli.output()).contains("with success");
    try (Redis redis = new Redis(directory)) {
      assertSameAs(redis);
    }
  }

  @Test
  void aUserWhoMayNotReadAllKeysGetsNoSnapshot() throws IOException {
    heartwood.run("SET secret v", "ACL SETUSER some on >pw +@all ~public:* %W~*");
    try (Client some = new Client(heartwood.port)) {
      some.run("AUTH some pw", "REPLCONF rdb-only 1");

      assertThat(RawConnection.errorOf(some.tryCall("SYNC"))).startsWith("NOPERM");
      assertThat(RawConnection.errorOf(some.tryCall("EXPORT"))).startsWith("NOPERM");
      assertThat(exporting("--user", "some", "-a", "pw").expect(1)).contains("%R~*");
      assertThat(directory).isEmptyDirectory();

      heartwood.run("ACL SETUSER some %R~*");
      assertThat(exporting("--user", "some", "-a", "pw").expect(0)).contains("1 key ");
    } finally {
      heartwood.run("ACL DELUSER some");
    }
  }

  @Test
  void saveWritesAFileThatLastsaveReportsButSparesAForeignOne() throws IOException {
    Path saved = Path.of(Replied.texts(heartwood.call("CONFIG", "GET", "dir")).get(1), "dump.rdb");
    heartwood.run("SET k v");
    Files.writeString(saved, "REDIS0010 and the only copy");
    assertThat(RawConnection.errorOf(heartwood.tryCall("SAVE"))).contains("another program");
    assertThat(heartwood.info("persistence")).contains("rdb_last_bgsave_status:err");
    Files.delete(saved);

    heartwood.run("SAVE");
    assertThat(header(saved)).isEqualTo("REDIS0010");

    Reply before = heartwood.call("LASTSAVE");
    CLUSTER.clock(1).advance(Duration.ofSeconds(2));
    heartwood.run("HSETEX h PXAT 4000000000000 FIELDS 1 f v", "BGSAVE");
    Await.until("the save ends", Client.BOUND, () -> !heartwood.call("LASTSAVE").equals(before));
    assertThat(header(saved)).isEqualTo("REDIS0012");
    assertThat(heartwood.info("persistence")).contains("rdb_last_bgsave_status:ok");
    heartwood.run("FLUSHALL");
    assertThat(importing(saved).expect(0)).contains("Imported 2 keys");
  }

  @Test
  @Tag("long")
  void aFollowersExportHasTheLatestWriteAndAStalledClientDoesNotDelayAStop() throws IOException {
    try (LocalCluster three = LocalCluster.of(3)) {
      three.awaitVersion();
      int follower = three.follower();
      int port = three.address(follower).proxyPort();
      for (int i = 1; i <= 10; i++) {
        three.call(three.awaitLeader(), "SETRANGE", "k" + i, "3000000", "x");
        assertThat(new ToolRun("export", "--to", file(), "--force", "-p", port).expect(0))
            .contains("Exported " + i + " key");
      }
      try (RawConnection stalled = three.connect(follower)) {
        stalled.call("EXPORT");
        three.stop(follower);
      }
    }
  }

  private ToolRun exporting(Object... arguments) {
    List<Object> words = new ArrayList<>(List.of("export", "--to", file(), "-p", heartwood.port));
    words.addAll(List.of(arguments));
    return new ToolRun(words.toArray());
  }

  private Path file() {
    return directory.resolve("dump.rdb");
  }

  private String now() {
    return "@" + Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private static String header(Path file) throws IOException {
    return new String(Files.readAllBytes(file), 0, 9, ISO_8859_1);
  }
}
