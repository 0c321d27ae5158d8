package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.export.DumpFiles;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.testsupport.Await;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.SingleNode;
import heartwood.testsupport.TestLog;
import heartwood.testsupport.Unchecked;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FirstImportTest {
  /** An RDB file without a checksum, in which k is "dump". */
  static final String DUMP = "REDIS0009\0\1k\4dump\377\0\0\0\0\0\0\0\0";

  private static final String APPEND = "*3\r\n$6\r\nAPPEND\r\n$1\r\nk\r\n$1\r\nx\r\n";

  private final Map<String, String> environment = new HashMap<>();
  private final Path directory;

  FirstImportTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void importsOnceAndKeepsTheDumpOfRedis() throws Exception {
    write("dump.rdb", DUMP);
    write(NodeFile.IMPORT_WORK.fileName() + "/log/left-by-a-crash", "");

    assertThat(run("GET k", "FLUSHALL")).containsExactly("dump", "OK");
    assertThat(run("GET k", "SAVE", "SAVE")).containsExactly("", "OK", "OK");

    assertThat(directory.resolve("dump.rdb.before-heartwood")).content(ISO_8859_1).isEqualTo(DUMP);
    assertThat(directory.resolve(NodeFile.IMPORT_WORK.fileName())).doesNotExist();
    prepare(); // The node's own dump is no change by Redis.
    write("appendonly.aof", APPEND);
    assertThatThrownBy(this::prepare).hasMessageContaining("has changed since the import");
  }

  @Test
  void aRefusedCommandOfTheAppendOnlyFileNamesTheRewrite() throws Exception {
    String unknown = APPEND.replace("APPEND", "BF.ADD");
    String failsOnlyWithItsKey = APPEND + APPEND.replace("APPEND", "LPUSHX");

    for (String commands : List.of(unknown, failsOnlyWithItsKey)) {
      write("appendonly.aof", commands);
      assertThatThrownBy(() -> prepare("--appendonly", "yes"))
          .hasMessageContainingAll("Run BGREWRITEAOF", "start Redis on them again");
    }
  }

  @Test
  void takesANewerVersionUnlessARecordIsUnknown() throws Exception {
    String unknown = DUMP.replace("0009\0", "0018\77");
    write("dump.rdb", unknown);
    assertThatThrownBy(this::prepare)
        .hasMessageContainingAll("key \"k\": unknown type 63", "--scan");
    assertThat(directory.resolve("dump.rdb")).content(ISO_8859_1).isEqualTo(unknown);

    write("dump.rdb", DUMP.replace("0009", "0018"));
    assertThat(run("GET k")).containsExactly("dump");

    write("LOAD", DUMP.replace("REDIS0009", "VALKEY081").replace("dump", "load"));
    assertThat(run("GET k")).containsExactly("load");
  }

  @Test
  @Tag("long")
  void comingBackFromARedisThatWroteNothingKeepsTheNodesData() throws Exception {
    environment.put("HEARTWOOD_REDIS_ENTRYPOINT", "redis");
    run("CONFIG SET save ", "SET k dump", "SAVE", "SET unsaved 1");

    for (String other : List.of("\0\1k\4else", "", "\1\1k\1\4dump", "\376\1\0\1k\4dump")) {
      write("dump.rdb", DUMP.replace("\0\1k\4dump", other));
      assertThatThrownBy(this::prepare).hasMessageContaining("LOAD");
    }
    write("dump.rdb", DUMP);
    write("appendonly.aof", DUMP + APPEND);
    assertThatThrownBy(this::prepare).hasMessageContaining("LOAD");
    write("appendonly.aof", DUMP + "*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n");
    assertThatThrownBy(this::prepare).hasMessageContaining("LOAD");
    write("appendonly.aof", DUMP + "*2\r\n$3\r\nDEL\r\n$7\r\nexpired\r\n");

    assertThat(run("GET unsaved", "INFO server"))
        .startsWith("1")
        .noneMatch(text -> text.contains("DumpNotLoaded"));
    assertThat(directory.resolve("dump.rdb.before-heartwood")).content(ISO_8859_1).isEqualTo(DUMP);
  }

  @Test
  void finishesAnInterruptedMoveButDoesNotReplaceLostData() throws Exception {
    write("dump.rdb", DUMP);
    write("appendonly.aof", APPEND + APPEND + "*1\r\n$5\r\nMULTI\r\n" + APPEND + "*1\r\n$4\r\nEX");
    prepare("--appendonly", "yes");
    Path staging = Files.createDirectory(directory.resolve(NodeFile.IMPORT_WORK.fileName()));
    Files.move(directory.resolve("log"), staging.resolve("log"));

    assertThat(run("GET k")).containsExactly("xx");

    Files.move(directory.resolve("log"), directory.resolve("lost"));
    assertThatThrownBy(this::run).hasMessageContaining("data is missing");
    assertThatThrownBy(() -> ServerNode.start(ConfigReader.read(SingleNode.flags(directory)), null))
        .hasMessageContaining("data is missing");
    Files.move(directory.resolve("lost"), directory.resolve("log.recovered"));
    assertThatThrownBy(this::run).hasMessageContaining("a recovery was interrupted");
  }

  @Test
  @Tag("long")
  void aSavedDumpIsRestoredOnceTheDataIsMovedAway() throws Exception {
    run("SET k good", "SAVE", "SET k bad", "CONFIG SET save ");
    assertThat(run("GET k", "CONFIG SET save ")).startsWith("bad");

    for (String name : List.of("log", "state")) {
      Files.move(directory.resolve(name), directory.resolve("old-" + name));
    }

    assertThat(run("GET k")).containsExactly("good");
  }

  @Test
  void aNodeWithDataOfItsOwnImportsNothing() throws Exception {
    try (ServerNode withoutTcp = ServerNode.start(prepare(), null)) {
      assertThat(withoutTcp.port()).isZero();
    }
    run("SET k own", "FLUSHALL");
    write("dump.rdb", DUMP);

    assertThat(run("GET k")).containsExactly("");
  }

  @Test
  @Tag("long")
  void theDumpOfAStopIsKeptWhenPutBackAndLoadedByOneRename() throws Exception {
    run("SET k good", "XADD s 1 f v", "XGROUP CREATE s g 0");
    String backup = Files.readString(directory.resolve("dump.rdb"), ISO_8859_1);
    assertThat(backup).startsWith("REDIS0009");
    run("SET k bad", "SET extra 1", "ACL SETUSER default -del");
    write(DumpFiles.LOAD, backup.replace("good", "torn"));
    assertThatThrownBy(this::prepare).hasMessageContaining("checksum");
    Files.delete(directory.resolve(DumpFiles.LOAD));

    write("dump.rdb", backup);
    assertThat(run("GET k")).containsExactly("bad");
    Files.move(directory.resolve("dump.rdb.put-back"), directory.resolve(DumpFiles.LOAD));

    assertThat(run("GET k", "TYPE s", "TYPE extra")).containsExactly("good", "stream", "none");
    assertThat(run("ACL DRYRUN default DEL k").get(0)).contains("no permissions");
    assertThat(directory.resolve("before-load").toFile().list()).contains("log", "state", "LOAD");
  }

  @Test
  @Tag("long")
  void aFolderThatRedis7MadeOfOneFileIsKeptWithThatFile() throws Exception {
    run("SET k old");
    write("appendonlydir/appendonly.aof", DUMP);
    write("appendonlydir/appendonly.aof.1.incr.aof", APPEND);
    write(
        "appendonlydir/appendonly.aof.manifest",
        "file appendonly.aof seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n");

    assertThat(run("GET k")).containsExactly("old");
    Files.move(directory.resolve("appendonlydir.put-back"), directory.resolve(DumpFiles.LOAD));

    assertThat(run("GET k")).containsExactly("dumpx");
  }

  @Test
  void redisRecipesForTheAppendOnlyFileBeginARewrite() throws Exception {
    List<String> replies =
        run(
            "CONFIG SET appendonly yes",
            "SAVE",
            "CONFIG SET auto-aof-rewrite-percentage 0",
            "SAVE",
            "INFO persistence");

    assertThat(replies.get(4)).contains("aof_enabled:1", "rdb_saves:2", "aof_rewrites:4");
  }

  @Test
  void aLoadContinuesAfterACrashAtEachMove() throws Exception {
    List<String> moves =
        List.of(
            "log @/old/log",
            "state @/old/state",
            "LOAD @/old/LOAD",
            "@/state state",
            "@/log log",
            "@/old before-load");
    for (int done = 0; done <= moves.size(); done++) {
      Directories.list(directory).forEach(Directories::delete);
      for (String name :
          List.of(
              "log/a",
              "state/a",
              "LOAD",
              "load.ready/log/b",
              "load.ready/state/b",
              "load.ready/old/c")) {
        write(name, "");
      }
      for (String move : moves.subList(0, done)) {
        String[] names = move.replace("@", "load.ready").split(" ", -1);
        Files.move(directory.resolve(names[0]), directory.resolve(names[1]));
      }

      prepare();

      assertThat(
              List.of(
                  "log/b",
                  "state/b",
                  "before-load/log/a",
                  "before-load/state/a",
                  "before-load/LOAD"))
          .allMatch(name -> Files.exists(directory.resolve(name)));
    }
  }

  @Test
  @Tag("long")
  void aNodeThatNoClientHasWrittenToStillImports() throws Exception {
    environment.put("HEARTWOOD_HISTORY_RETENTION", "1h");
    environment.put("HEARTWOOD_NOTIFY_KEYSPACE_EVENTS", "Ex");
    environment.put("HEARTWOOD_USER", "app on >pw");
    run("GET k");
    write("dump.rdb", "REDIS0009\0");
    prepare(); // Only the tag refuses to start.
    environment.put("HEARTWOOD_REDIS_ENTRYPOINT", "redis");
    assertThatThrownBy(this::prepare).isInstanceOf(Failure.class);

    write("dump.rdb", DUMP);

    assertThat(run("GET k")).containsExactly("dump");
  }

  @Test
  void anEmptyExportIsNotImportedInPlaceOfTheDumpOfRedis() throws Exception {
    environment.putAll(
        Map.of("HEARTWOOD_REDIS_ENTRYPOINT", "redis", "HEARTWOOD_APPENDONLY", "yes"));
    run("GET k");

    write("dump.rdb", DUMP);

    assertThatThrownBy(this::prepare).hasMessageContainingAll("dump.rdb", "LOAD");
  }

  @Test
  void theTagDoesNotStartEmptyBesideADumpWithAnotherName() throws Exception {
    write("cache.rdb", DUMP);
    assertThat(run("INFO server").get(0)).contains("warning_RedisDataNotLoaded");

    environment.put("HEARTWOOD_REDIS_ENTRYPOINT", "redis");

    assertThatThrownBy(this::prepare).hasMessageContainingAll("cache.rdb", "--dbfilename");
  }

  @Test
  void aFailedImportLeavesOnlyTheFileOfRedis() throws IOException {
    write("appendonly.aof", APPEND + "*3\r\n");

    assertThatThrownBy(() -> prepare("--appendonly", "yes", "--aof-load-truncated", "no"))
        .hasMessageContaining("truncated");
    assertThatThrownBy(this::prepare).hasMessageContaining("start once with --appendonly yes");
    assertThatThrownBy(() -> prepare("--appendonly", "yes", "--cluster-peers", "127.0.0.1:1"))
        .hasMessageContaining("only a single node");
    assertThat(directory.toFile().list()).containsExactly("appendonly.aof");
  }

  @Test
  void aSecondProcessLeavesARunningImportAlone() throws IOException {
    write(NodeFile.IMPORT_WORK.fileName() + "/log/in-use", "");
    DirectoryLock lock = DirectoryLock.acquire(directory.resolve(NodeFile.IMPORT_WORK.fileName()));

    try (lock) {
      assertThatThrownBy(this::prepare).isInstanceOf(Failure.class).hasMessageContaining("in use");
    }
    assertThat(directory.resolve(NodeFile.IMPORT_WORK.fileName() + "/log/in-use")).exists();
  }

  @Test
  void aNewVolumeKeepsTheCountersOfStreamsFromItsFirstSave() throws Exception {
    run("XADD s 1 f v", "XTRIM s MAXLEN 0", "SAVE", "SET k v");

    assertThat(directory.resolve("dump.rdb")).content(ISO_8859_1).startsWith("REDIS0010");
  }

  @Test
  @Tag("long")
  void aVolumeOfRedis6GetsItsFormatOrAWarning() throws Exception {
    write("dump.rdb", DUMP);
    // SAVE keeps the counters of streams, and the stop then writes a file for Redis 6.
    List<String> replies = run("SAVE", "INFO server", "XADD s 1 f v", "SAVE", "INFO server");
    assertThat(replies.get(1)).doesNotContain("DumpTooNew");
    assertThat(replies.get(4)).contains("DumpTooNew");
    assertThat(directory.resolve("dump.rdb")).content(ISO_8859_1).startsWith("REDIS0009");

    run("HSETEX h EX 9999 FIELDS 1 f v");

    assertThat(run("INFO server").get(0)).contains("warning_DumpTooNew");
  }

  @Test
  void saveSucceedsWithoutItsAppendOnlyCopy() throws Exception {
    write("appendonlydir/appendonly.aof.heartwood.base.rdb/obstacle", "");

    List<String> replies =
        run("CONFIG SET appendonly yes", "SAVE", "INFO", "CONFIG SET appendonly no");

    assertThat(replies.get(1)).isEqualTo("OK");
    assertThat(replies.get(2))
        .contains("rdb_last_bgsave_status:ok", "aof_last_bgrewrite_status:err", "DumpFailed");
  }

  @Test
  @Tag("long")
  void aDumpThatWasCopiedWithItsTimeIsNotPutBack() throws Exception {
    environment.put("HEARTWOOD_REDIS_ENTRYPOINT", "redis");
    run("CONFIG SET save ", "SET order 1", "SAVE", "SET order 2");
    Path copy = Files.copy(directory.resolve("dump.rdb"), directory.resolve("b"), COPY_ATTRIBUTES);
    Files.move(copy, directory.resolve("dump.rdb"), REPLACE_EXISTING); // As cp -a leaves it.

    assertThat(run("INFO server", "SAVE").get(0)).doesNotContain("DumpNotLoaded");
    assertThat(directory).isDirectoryNotContaining("glob:**/dump.rdb.*");
  }

  @Test
  @Tag("long")
  void aLiveCopyWithAnEarlierExportIsNotPutBack(@TempDir Path copy) throws Exception {
    try (ServerNode node =
            ServerNode.start(prepare().with(Directives.BIND, List.of("127.0.0.1")), null);
        RedisClient client = clientOf(node)) {
      client.call("SAVE");
      Files.copy(directory.resolve("dump.rdb"), copy.resolve("early"), COPY_ATTRIBUTES);
      client.call("SET", "k", "later");
      client.call("SAVE");
      new NodeControl(node).halt();
    }
    ProcessRun.of("cp", "-Rp", directory + "/.", copy.toString()).requireSuccess();
    Directories.rename(copy.resolve("early"), copy.resolve("dump.rdb"));

    assertThat(new FirstImportTest(copy).run("GET k")).containsExactly("later");
    assertThat(copy).isDirectoryNotContaining("glob:**.put-back");
  }

  @Test
  void adviceToLoadADumpGivesBothAges() throws Exception {
    environment.put("HEARTWOOD_REDIS_ENTRYPOINT", "redis");
    run("SET k v");
    write("dump.rdb", DUMP);
    Files.setLastModifiedTime(directory.resolve("dump.rdb"), FileTime.fromMillis(0));
    String ages = "It is from 1970-01-01T00:00:00Z, and the node's data from 2";

    assertThatThrownBy(this::prepare).hasMessageContainingAll(ages, "LOAD");

    Files.move(directory.resolve("dump.rdb"), directory.resolve("dump.rdb.put-back"));
    assertThat(run("INFO server").get(0)).contains("warning_DumpNotLoaded", ages);
  }

  @Test
  @Tag("long")
  void aLoadIsExportedAtOnceWithTheOldMode() throws Exception {
    Path dump = directory.resolve("dump.rdb");
    var mode = PosixFilePermissions.fromString("rw-r-----");
    run("SET k v");
    Files.setPosixFilePermissions(dump, mode);
    run();
    Files.move(dump, directory.resolve(DumpFiles.LOAD));

    ServerNode node = ServerNode.start(prepare(), null);
    try (node) {
      Await.until("the dump", Duration.ofMinutes(1), () -> Files.exists(dump));
    }

    assertThat(Files.getPosixFilePermissions(dump)).isEqualTo(mode);
  }

  @Test
  @Tag("long")
  void aLateImportKeepsTheSettingsOfClients() throws Exception {
    run("CONFIG SET history-exclude-pattern secret:*");
    write("dump.rdb", DUMP);

    assertThat(run("GET k", "CONFIG GET history-exclude-pattern").toString())
        .contains("dump", "secret:*");
  }

  @Test
  void aLoadRefusesTheDataOfAMember() throws Exception {
    List<String> flags =
        SingleNode.flags(
            directory,
            "--cluster-bootstrap",
            "yes",
            "--cluster-id",
            "c",
            "--node-id",
            "1",
            "--cluster-members");
    flags.subList(0, 2).clear(); // The members have the port.
    for (int id = 1; id <= 2; id++) {
      flags.add(
          "%d@127.0.0.1:%d:%d:0:0".formatted(id, LoopbackPorts.reserve(), LoopbackPorts.reserve()));
    }
    NodeData.open(ConfigReader.read(flags)).close();
    write(DumpFiles.LOAD, DUMP);

    assertThatThrownBy(this::prepare).hasMessageContaining("other members");
  }

  @Test
  void aShutdownSaveWithoutItsDumpIsAFailure() throws Exception {
    TestLog.current().allowErrors("files for Redis are outdated");
    try (ServerNode node =
            ServerNode.start(prepare().with(Directives.BIND, List.of("127.0.0.1")), null);
        RedisClient client = clientOf(node)) {
      client.call("SET", "k", "v");
      write("dump.rdb.partial/obstacle", "");

      assertThatThrownBy(() -> client.call("SHUTDOWN", "SAVE")).isInstanceOf(IOException.class);
      node.awaitEnd();

      assertThat(new NodeControl(node).hasShutdownSaveFailed()).isTrue();
    }
  }

  @Test
  @Tag("long")
  void aStopExportsIntoTheSpaceThatWritesNoLongerNeed() throws Exception {
    Path dump = directory.resolve("dump.rdb");
    try (ServerNode node =
            ServerNode.start(prepare().with(Directives.BIND, List.of("127.0.0.1")), null);
        RedisClient client = clientOf(node)) {
      client.call("SET", "k", "before-the-stop");
      client.call("CONFIG", "SET", "disk-min-free", "1000000gb");
      Await.until(
          "a full disk",
          () -> Unchecked.get(() -> client.call("SET", "more", "1")) instanceof Reply.SimpleError);
    }

    assertThat(dump).content(ISO_8859_1).contains("before-the-stop");
  }

  @Test
  void aStopSkipsACurrentDump() throws Exception {
    Path dump = directory.resolve("dump.rdb");
    boolean isSkipped = false;
    for (int i = 0; i < 3 && !isSkipped; i++) { // The node may log an entry of its own after SAVE.
      Path saved = directory.resolve("saved-" + i);
      try (ServerNode node =
              ServerNode.start(prepare().with(Directives.BIND, List.of("127.0.0.1")), null);
          RedisClient client = clientOf(node)) {
        client.call("SAVE");
        Files.createLink(saved, dump);
      }
      isSkipped = Files.isSameFile(saved, dump);
    }

    assertThat(isSkipped).isTrue();
  }

  private static RedisClient clientOf(ServerNode node) {
    return new RedisClient(
        ClientOptions.of("127.0.0.1", node.port()).withTimeout(Duration.ofMinutes(2)));
  }

  private void write(String name, String bytes) throws IOException {
    Files.createDirectories(directory.resolve(name).resolveSibling(""));
    Files.writeString(directory.resolve(name), bytes, ISO_8859_1);
  }

  private ServerConfig prepare(String... more) throws ConfigException, IOException {
    List<String> flags = SingleNode.flags(directory, more);
    flags.addAll(List.of("--unixsocket", "s")); // With port 0, there is no TCP.
    RedisCommandLine redis = new RedisCommandLine(flags, environment, remark -> {});
    new FirstImport(Jvm.SHARED, redis).run();
    return redis.config();
  }

  /** Starts the node, and returns its replies. */
  private List<String> run(String... commands) throws ConfigException, IOException {
    ServerConfig config = prepare().with(Directives.BIND, List.of("127.0.0.1"));
    List<String> replies = new ArrayList<>();
    try (ServerNode node = ServerNode.start(config, null);
        RedisClient client = clientOf(node)) {
      for (String command : commands) {
        Reply reply = client.call(command.split(" ", -1));
        replies.add(
            Words.textOrEmpty(command.startsWith("CONFIG GET") ? Words.list(reply).get(1) : reply));
      }
    }
    return replies;
  }
}
