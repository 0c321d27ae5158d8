package heartwood.tests.migration;

import static heartwood.testsupport.Texts.utf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.rdb.EntryId;
import heartwood.rdb.RdbFormat;
import heartwood.rdb.RdbWriter;
import heartwood.rdb.StreamWriter;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.Texts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FileImportTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @Test
  @Tag("long")
  void anRdbFileArrivesWithEveryTypeAndItsOrder() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.writeEveryType();
      redis.client.writeLargeKeys();
      redis.client.run("SAVE");

      heartwood.run("ACL SETUSER mover on >secret ~* +@all -@pubsub -client");

      String report =
          importing(directory.resolve("dump.rdb"), "--user", "mover", "-a", "secret").expect(0);

      assertThat(report).contains("Imported 18 keys and 1 function library", "Compared 18 keys");
      assertSameAs(redis);
      assertNoImportIsRunning();
      assertThat(CLUSTER.call(1, "HISTORY", "user", "COUNT", "1", "WITHAUTHOR").toString())
          .containsSubsequence("mover", "heartwood-import");
    }
  }

  @Test
  void onlyAPortThatPresentsAClusterGetsANote() throws IOException {
    Path file = rdb(writer -> {});

    assertThat(importing(file, "--check").expect(0)).doesNotContain("cluster-enabled no");
    assertThat(
            new ToolRun("import", "-p", CLUSTER.address(1).redirectPort(), "--check", file)
                .expect(0))
        .contains("cluster-enabled no");
  }

  @Test
  @Tag("long")
  void aGroupMayHaveMorePendingEntriesThanTheToolKeepsInMemory() throws IOException {
    int count = 33_000;
    Path file =
        rdb(
            writer -> {
              writer.key(0, utf8("s"), 0);
              StreamWriter stream = writer.beginStream(0);
              stream.state(new EntryId(count, 0), count, EntryId.ZERO, 1);
              stream.group(utf8("g"), new EntryId(count, 0), count, count);
              IntStream.rangeClosed(1, count).forEach(i -> stream.pending(new EntryId(i, 0), 1, i));
              stream.consumers(1);
              stream.consumer(utf8("c"), 1, 1, count);
              IntStream.rangeClosed(1, count).forEach(i -> stream.owned(new EntryId(i, 0)));
            });

    importing(file).expect(0);

    for (int id : List.of(1, 32_768, count)) {
      Reply page = heartwood.call("XPENDING", "s", "g", "" + id, "+", "1");
      assertThat(Replied.elements(Replied.elements(page).get(0)).get(3))
          .isEqualTo(new Reply.IntegerReply(id));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void anAppendOnlyDirectoryArrives(String hasRdbBase) throws IOException {
    String[] flags = {
      "--appendonly",
      "yes",
      "--appendfsync",
      "no",
      "--aof-timestamp-enabled",
      "yes",
      "--aof-use-rdb-preamble",
      hasRdbBase
    };
    try (Redis redis = new Redis(directory, flags)) {
      redis.client.run("HSET user b 1 a 2", "SET n 5 PXAT 4000000000000", "BGREWRITEAOF");
      Await.until(
          "the rewrite ends",
          Client.BOUND,
          () -> redis.client.info("persistence").contains("aof_rewrite_in_progress:0"));
      redis.client.run("MULTI", "INCR n", "SELECT 3", "SET empty ", "EXEC", "SADD s 1 2", "SPOP s");

      importing(directory.resolve("appendonlydir")).expect(0);

      assertSameAs(redis);
    }
  }

  @Test
  void anOldLogKeepsAKeyWhoseLifeWasExtended() throws IOException {
    Path file = log("SET kept 1 PXAT 1000", "SET gone 1 PXAT 1000", "INCR kept", "PERSIST kept");

    importing(file).expect(0);

    assertThat(Replied.texts(heartwood.call("KEYS", "*"))).containsExactly("kept");
    assertThat(Replied.text(heartwood.call("GET", "kept"))).isEqualTo("2");
  }

  @Test
  void anImportResumesAfterItsLastBatch() throws IOException {
    Path file = log("SELECT 2", "INCR n", "INCR n", "LPUSH n x", "INCR n");
    assertThat(importing(file, "--batch-bytes", 1).expect(1))
        .contains("cannot import \"LPUSH\" \"n\": WRONGTYPE", "The import is unfinished");
    assertThat(RawConnection.errorOf(heartwood.tryCall("SET", "k", "v"))).startsWith("READONLY");
    assertThat(Replied.text(heartwood.call("RAFT", "EXPLAIN"))).contains("An import is running");
    assertThat(importing(log("SET other 1")).expect(1)).contains("an import from " + file);

    var modified = Files.getLastModifiedTime(file);
    Files.writeString(file, Files.readString(file).replace("LPUSH\r\n$1\r\nn", "LPUSH\r\n$1\r\nl"));
    Files.setLastModifiedTime(file, modified);
    assertThat(importing(file).expect(0)).contains("Resuming");

    heartwood.run("SELECT 2");
    assertThat(Replied.text(heartwood.call("GET", "n"))).isEqualTo("3");
  }

  @Test
  void anUnfinishedImportCanRestartOrAbort() throws IOException {
    Path failing = log("SET old 1", "LPUSH old x");
    importing(failing, "--batch-bytes", 1).expect(1);

    importing(log("SET new 1"), "--restart").expect(0);
    assertThat(Replied.texts(heartwood.call("KEYS", "*"))).containsExactly("new");

    importing(failing, "--batch-bytes", 1, "--replace").expect(1);
    importing("--abort").expect(0);
    heartwood.run("DEL new");
    assertThat(Replied.texts(heartwood.call("KEYS", "*"))).containsExactly("old");
  }

  @Test
  void dataIsOverwrittenOnlyWithReplace() throws IOException {
    heartwood.run("RPUSH k old", "SET other 1");
    Path file = rdb(writer -> writeList(writer, 0));

    assertThat(importing(file).expect(1)).contains("Use --replace");
    assertThat(Replied.texts(heartwood.call("LRANGE", "k", "0", "-1"))).containsExactly("old");

    importing(file, "--replace").expect(0);
    assertThat(Replied.texts(heartwood.call("LRANGE", "k", "0", "-1"))).containsExactly("new");
    assertThat(heartwood.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHDB", "SWAPDB 0 1", "FUNCTION FLUSH", "FUNCTION RESTORE x FLUSH"})
  void aFlushOfOtherDataIsRefusedBeforeAnythingIsWritten(String flush) throws IOException {
    heartwood.run("SET k own");
    Path file = log("SET k imported", flush);

    assertThat(importing(file, "--replace", "--check").expect(1)).contains("other sources");
    assertThat(importing(file, "--replace", "--batch-bytes", 1).expect(1))
        .contains("other sources");

    assertThat(Replied.text(heartwood.call("GET", "k"))).isEqualTo("own");
    assertNoImportIsRunning();
  }

  @Test
  void aBadFileIsRefusedBeforeAnythingIsWritten() throws IOException {
    byte[] whole = Files.readAllBytes(rdb(writer -> writeList(writer, 0)));
    String text = new String(whole, ISO_8859_1);
    String commands = Files.readString(log("SET a 1", "SET b 2"));

    assertRefused(file(text.substring(0, 20)), "truncated: the input ends at offset 20");
    assertRefused(file(text.replace("new", "old")), "wrong checksum at offset 20");
    assertRefused(file(text.replace("0010", "0000")), "unknown RDB version 0");
    assertRefused(file("hello, world"), "not an RDB file");
    assertRefused(rdb(writer -> writeList(writer, 16)), "database 16");
    assertRefused(file(commands.substring(0, 40)), "ends inside the command at offset 27");
    assertRefused(file(commands + "*1\r\n:3\r\n"), "no valid command at offset 54");
    assertRefused(file(commands + "*1\r\n$x\r\n"), "no valid command at offset 54");
    assertRefused(log("SET a 1", "MULTI", "SET b 2"), "inside the transaction at offset 27");
    assertRefused(log("SET a 1", "BF.ADD b 1"), "the command \"BF.ADD\"");
    assertRefused(directory.resolve("absent"), "does not exist");
  }

  @Test
  void checkWritesNothingAndUnsupportedCommandsCanBeSkipped() throws IOException {
    Path file = log("SET a 1", "BF.ADD b 1");

    assertThat(importing(file, "--check").expect(1)).contains("BF.ADD", "--skip-unsupported");
    assertThat(importing(file, "--check", "--skip-unsupported").expect(0)).contains("2 commands");
    assertThat(heartwood.contents()).isEmpty();

    assertThat(importing(file, "--skip-unsupported").expect(0)).contains("Skipped the command");
    assertThat(heartwood.contents()).containsOnlyKeys("0/a");
  }

  @ParameterizedTest
  @CsvSource({
    "XADD s MAXLEN = 1 LIMIT 1 4 f v, 1",
    "XADD s LIMIT 1 MINID = 3-0 NOMKSTREAM 4 f v, 2",
    "XTRIM s LIMIT 1 MAXLEN = 1, 1",
    "XADD s IDMP p i 4-0 f v, 4",
    "XADD s IDMPAUTO p MAXLEN = 2 4-0 f v, 2",
    "XADD s IDMP p i MAXLEN ~ 0 * f v, 3", // A retry, whose original may be in the snapshot.
    "PFDEBUG TODENSE log, 3",
    "SCRIPT FLUSH, 3"
  })
  void aReplicatedFormHasTheResultOfTheSource(String command, long length) throws IOException {
    importing(log("XADD s 1 f v", "XADD s 2 f v", "XADD s 3 f v", command)).expect(0);

    assertThat(Replied.number(heartwood.call("XLEN", "s"))).isEqualTo(length);
  }

  @Test
  void optionsMayFollowTheFieldsOfAHash() throws IOException {
    importing(log("HSETEX h FIELDS 1 fields nx FNX PXAT 4000000000000")).expect(0);

    assertThat(heartwood.keys().get("0/h")).contains("fields=nx until 4000000000000");
  }

  @Test
  void aSkippedKeyStillReplacesOtherKeys() throws IOException {
    Path file =
        log(
            "MSET renamed 1 copied 1 kept 1",
            "ARSET a 0 v",
            "COPY a copied REPLACE",
            "RENAME a renamed",
            "ARSET b 0 v",
            "SET b 2 XX",
            "RENAME kept moved");

    assertThat(importing(file, "--skip-unsupported").expect(0))
        .contains("2 unsupported items in all:\n  the command \"ARSET\" \"a\"");

    assertThat(heartwood.contents()).containsOnlyKeys("0/b", "0/moved");
  }

  @Test
  void theLastRunNamesWhatAnEarlierOneSkipped() throws IOException {
    heartwood.run("SET list string");
    Path file = log("ARSET a 0 v", "SET other 1", "LPUSH list x");
    importing(file, "--replace", "--skip-unsupported", "--batch-bytes", 1).expect(1);
    String at = Replied.text(heartwood.call("IMPORT", "STATUS"));
    heartwood.call("IMPORT", "APPLY", at, at, "2", "DEL", "list");

    assertThat(importing(file, "--skip-unsupported").expect(0))
        .contains("Skipped 1 unsupported item in all:\n  the command \"ARSET\" \"a\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "XADD s NEWOPTION 1 f v",
        "HSET h f",
        "RESTORE k 0 damaged",
        "CLUSTER FLUSHSLOT 1",
        "FUNCTION LOAD #!js\tname=lib\n"
      })
  void checkFindsACommandThatTheClusterWouldRefuse(String command) throws IOException {
    assertThat(importing(log("SET a 1", command), "--check").expect(1))
        .contains("the command \"" + command.substring(0, 4));
  }

  @Test
  void checkFindsWhatTheClusterHasInTheWay() throws IOException {
    heartwood.call("FUNCTION", "LOAD", library("own"));
    Path file = rdb(writer -> writer.function(utf8(library("other"))));

    assertThat(importing(file, "--check").expect(1)).contains("Use --replace");
    assertThat(importing(file, "--check", "--replace").expect(1)).contains("f already exists");
  }

  @Test
  void replaceKeepsAKeyThatHasExpiredInTheFile() throws IOException {
    heartwood.run("SET k own");
    Path file =
        rdb(
            writer -> {
              writer.key(0, utf8("k"), 1000);
              writer.beginList(1);
              writer.element(ByteBuffer.wrap(utf8("expired")));
            });

    assertThat(importing(file, "--replace").expect(0)).contains("Did not compare 1 key");

    assertThat(Replied.text(heartwood.call("GET", "k"))).isEqualTo("own");
  }

  @Test
  void aKeyWithTheImportersOwnNameIsNotLostSilently() throws IOException {
    String name = "heartwood:import:partial";
    Path file =
        rdb(
            writer -> {
              writer.key(0, utf8(name), 0);
              writer.beginList(1);
              writer.element(ByteBuffer.wrap(utf8("v")));
            });

    assertRefused(file, name);
    assertRefused(log("MSET a 1 " + name + " 2"), name);
    assertThat(importing(file, "--skip-unsupported").expect(0)).contains("Skipped key \"" + name);
    importing(log("SET value " + name)).expect(0);

    heartwood.run("SET " + name + " own");
    assertThat(importing(log("SET a 1"), "--replace").expect(1)).contains("Rename that key");
  }

  private static String library(String name) {
    return "#!lua name=" + name + "\nredis.register_function('f', function() return 1 end)";
  }

  @Test
  void itDoesNotImportIntoRedis() throws IOException {
    try (Redis redis = new Redis(directory)) {
      assertThat(new ToolRun("import", log("SET a 1"), "-p", redis.client.port).expect(1))
          .contains("is not a Heartwood node");
    }
  }

  private void assertRefused(Path file, String cause) {
    assertThat(importing(file).expect(1)).contains(cause);
    assertThat(heartwood.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(0));
    assertNoImportIsRunning();
  }

  private static void writeList(RdbWriter writer, int database) {
    writer.key(database, utf8("k"), 0);
    writer.beginList(1);
    writer.element(ByteBuffer.wrap(utf8("new")));
  }

  private Path rdb(Consumer<RdbWriter> contents) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbWriter writer = RdbWriter.ofFile(bytes, RdbFormat.PORTABLE);
    contents.accept(writer);
    writer.finish();
    return file(bytes.toString(ISO_8859_1));
  }

  private Path log(String... commands) throws IOException {
    return file(Texts.joined(commands.length, "", i -> Texts.request(commands[i].split(" ", -1))));
  }

  private Path file(String latin1) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "source", ""), latin1, ISO_8859_1);
  }
}
