package heartwood.tests.process.disk;

import static heartwood.tests.process.disk.LoneNode.STATE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.types.DataTypes;
import heartwood.server.ServerNode;
import heartwood.server.disk.recovery.DataCheck;
import heartwood.server.disk.recovery.Recovery;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.WriteTxn;
import heartwood.storage.lmdb.FileRemains;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.RowBatches;
import heartwood.storage.version.VersionedStore;
import heartwood.tests.chaos.SmallDisks;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.TestLog;
import heartwood.tools.Main;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node without peers repairs by itself, and what heartwood recover keeps of the rest. */
@Tag("slow")
class SalvageTest {
  private final Path directory;

  SalvageTest(@TempDir Path root) {
    directory = root.resolve("data");
  }

  @Test
  void stateIsRebuiltFromACompleteLogWithItsHistory() throws Exception {
    TestLog.current()
        .allowErrors("node failed, stopping", "heartwood recover --salvage --dir " + directory);
    stopAfter(
        "SET a first", "TIMELINE PIN early now", "SET a rotting", "ACL SETUSER default >secret");
    flip(STATE, "rotting");
    try (LoneNode node = new LoneNode(directory).logIn()) {
      node.client.send("GET", "a");
      node.client.flush();
      node.node.awaitEnd();
    }

    for (int round = 0; round < 2; round++) {
      try (LoneNode node = new LoneNode(directory).logIn()) {
        assertThat(Replied.text(node.run("GET a"))).isEqualTo("rotting");
        assertThat(Replied.text(node.run("AT #early GET a"))).isEqualTo("first");
      }
      Directories.delete(directory.resolve("state"));
    }
  }

  @Test
  void oneFlippedBitIsCorrectedAtTheStart() throws Exception {
    stopAfter("SET a first", "TIMELINE PIN early now", "SET a rotting");
    LoneNode.compactLog(directory);
    flip(STATE, "rotting", 1);
    Files.writeString(directory.resolve("RUNNING"), "1 failed"); // In place of a scrub.

    try (LoneNode node = new LoneNode(directory)) {
      assertThat(Replied.text(node.run("GET a"))).isEqualTo("rotting");
      assertThat(Replied.text(node.run("AT #early GET a"))).isEqualTo("first");
    }
    assertThat(directory.resolve("before-rebuild")).exists();
  }

  @Test
  @Tag("long")
  void salvageWithoutHistoryCopiesNoDeletedValue() throws Exception {
    stopAfter(
        "SETRANGE replaced 0 " + "r".repeat(1_000_000),
        "SET replaced small",
        "SELECT 1",
        "SET flushed " + "f".repeat(1_000_000),
        "FLUSHDB",
        "EVAL for\ti=1,9000\tdo\tredis.call('RPUSH','trimmed',('t'):rep(200)..i)end 0",
        "LTRIM trimmed -2 -1",
        "SET kept " + "k".repeat(10_000));
    LoneNode.compactLog(directory);
    assertThat(Files.size(directory.resolve(STATE))).isGreaterThan(4_000_000);

    assertThat(heartwood("recover", "--salvage", "--dir", directory, "--drop-history", "--yes"))
        .isZero();

    assertThat(Files.size(directory.resolve(STATE))).isLessThan(1_000_000);
    try (LoneNode node = new LoneNode(directory)) {
      assertThat(Replied.text(node.run("GET replaced"))).isEqualTo("small");
      assertThat(Replied.texts(node.run("SELECT 1", "LRANGE trimmed 0 -1")))
          .containsExactly("t".repeat(200) + 8999, "t".repeat(200) + 9000);
      assertThat(Replied.text(node.run("GET kept"))).isEqualTo("k".repeat(10_000));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {68, 30}) // The disk's margin is 64 MB.
  @Tag("long")
  void repairThatLacksSpaceForHistoryPrintsACommandThatWorks(int freeMegabytes) throws Exception {
    try (SmallDisks disks = FullDiskTest.mounted(directory)) {
      stopAfter(
          IntStream.rangeClosed(1, 81)
              .mapToObj(i -> i <= 80 ? "SET a " + "x".repeat(100_000) + i : "SET b rotting")
              .toArray(String[]::new));
      LoneNode.compactLog(directory);
      flip(STATE, "rotting", 1);
      Files.writeString(directory.resolve("RUNNING"), "1 failed"); // In place of a scrub.
      disks.fillBut(directory, freeMegabytes << 20);

      assertThatThrownBy(() -> new LoneNode(directory))
          .hasMessageMatching(".* History takes [789] MB of that.*")
          .hasMessageEndingWith(
              "heartwood recover --salvage --dir " + directory + " --drop-history");
      assertThat(heartwood("recover", "--salvage", "--dir", directory, "--drop-history", "--yes"))
          .isZero();

      try (LoneNode node = new LoneNode(directory)) {
        assertThat(Replied.texts(node.run("MGET a b")))
            .containsExactly("x".repeat(100_000) + 80, "rotting");
      }
    }
  }

  @Test
  void keyWithADamagedRowIsDroppedWholeAndItsReadersAreNamed() throws Exception {
    stopAfter(
        "HSET big a rotting" + "x".repeat(1500) + " b " + "y".repeat(1500),
        "SET other 1",
        "RPUSH queue rotting",
        "SAVE");
    LoneNode.compactLog(directory);
    long revision;
    try (LoneNode node = new LoneNode(directory)) {
      node.run(
          "COPY big twin",
          "MULTI",
          "RENAME twin heir",
          "EXEC",
          "BLMOVE queue done LEFT LEFT 1",
          "INCR other");
      revision = Replied.lastRevision(node.client);
    }
    flip(STATE, "rotting");

    assertThat(LoneNode.salvage(directory))
        .contains("lost 0 \"big\"", "doubt 0 \"heir\"", "doubt 0 \"done\"");
    assertThat(directory.resolve("before-salvage-1/dumps/dump.rdb")).exists();
    try (LoneNode node = new LoneNode(directory)) {
      assertThat(Replied.texts(node.run("KEYS *"))).containsExactly("other");
      assertThat(Replied.text(node.run("GET other"))).isEqualTo("2");
      assertThat(Replied.lastRevision(node.client)).isGreaterThan(revision + 1_000_000);
    }
  }

  @Test
  void everyKeyThatTheReplayMayUseIsNamedInItsDatabase() throws Exception {
    stopAfter("SADD tickets 1 2 3", "SET moved rotting", "SET left 1", "MSET b 1 c 1 d 1 e 1 f 1");
    LoneNode.compactLog(directory);
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SPOP tickets", "WATCH moved", "MULTI", "MOVE moved 7", "EXEC");
      node.run("SELECT 7", "COPY moved copied REPLACE DB 8");
    }
    flip(STATE, "rotting");

    assertThat(LoneNode.salvage(directory))
        .contains("doubt 0 \"tickets\"", "doubt 7 \"moved\"", "doubt 8 \"copied\"")
        .doesNotContain("\"left\"");
  }

  @Test
  void keysAfterASkippedEntryAreInDoubt() throws Exception {
    long skipped;
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SADD tickets 1 2 3", "SET bad 1");
      skipped =
          Long.parseLong(
              requireNonNull(Replied.fields(node.run("INFO raft")).get("raft_applied_index")));
      node.run("SPOP tickets");
    }

    assertThat(
            heartwood("recover", "--skip-entry", skipped, "--salvage", "--dir", directory, "--yes"))
        .isZero();

    assertThat(directory.resolve("before-salvage-1/REPORT.txt"))
        .content()
        .contains("doubt 0 \"tickets\"");
  }

  @Test
  void replayedSwapOfDatabasesPutsAllKeysInDoubt() throws Exception {
    stopAfter("SET a rotting");
    LoneNode.compactLog(directory);
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SWAPDB 0 1");
    }
    flip(STATE, "rotting");

    assertThat(LoneNode.salvage(directory)).contains("ALL keys are in doubt");
  }

  /** The salvage drops the history that the undo has read. */
  @ParameterizedTest
  @ValueSource(strings = {"REWIND gone TO #good", "REWIND MATCH g* TO #good", "FT.DROPINDEX i DD"})
  void replayedUndoOrDropPutsAllKeysInDoubt(String write) throws Exception {
    stopAfter(
        "SET a rotting",
        "FT.CREATE i SCHEMA f TAG",
        "HSET gone f v",
        "TIMELINE PIN good now",
        "DEL gone");
    LoneNode.compactLog(directory);
    try (LoneNode node = new LoneNode(directory)) {
      node.run(write);
    }
    flip(STATE, "rotting");

    assertThat(LoneNode.salvage(directory)).contains("ALL keys are in doubt");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"F\2default\0", "F\1\0\0\0\0"}) // The user's row, and the head of all users.
  @Tag("long")
  void lostRowOfTheUsersOpensNothing(String row) throws Exception {
    stopAfter("SET a 1", "ACL SETUSER app on >own ~* +get", "ACL SETUSER default >secret");
    LoneNode.compactLog(directory);
    flip(STATE, row);

    assertThat(LoneNode.salvage(directory)).contains("Users may be missing");
    try (LoneNode node = new LoneNode(directory).logIn()) {
      node.run("ACL SETUSER default on >new", "AUTH new", "AUTH app own", "GET a");
    }
  }

  @Test
  @Tag("long")
  void lostEndOfTheLogNeedsTheCommandExceptInACopy() throws Exception {
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SET a kept", "SET a rotting");
    }
    Path copy = directory.resolveSibling("copy");
    for (String journal : List.of("log/journal-0", "log/journal-1")) {
      byte[] bytes = Files.readAllBytes(directory.resolve(journal));
      int at = new String(bytes, ISO_8859_1).indexOf("rotting");
      Arrays.fill(bytes, at < 0 ? bytes.length : at, bytes.length, (byte) 0);
      Files.write(directory.resolve(journal), bytes);
    }
    LoneNode.copy(directory, copy);
    Path remounted = Files.move(directory, directory.resolveSibling("remounted"));
    for (Path file : LoneNode.filesOf(remounted)) { // As the entry point of a container may do.
      Files.setOwner(remounted.resolve(file), Files.getOwner(remounted));
      Files.setLastModifiedTime(remounted.resolve(file), FileTime.from(Instant.now()));
    }

    assertThatThrownBy(() -> new LoneNode(remounted))
        .hasMessageEndingWith("--salvage --dir " + remounted);
    assertThat(DataCheck.run(LoneNode.config(remounted), line -> {})).isFalse();
    assertThat(DataCheck.run(LoneNode.config(copy), line -> {})).isTrue();
    try (LoneNode node = new LoneNode(copy)) {
      assertThat(Replied.text(node.run("GET a"))).isEqualTo("kept");
    }
  }

  @Test
  @Tag("long")
  void outdatedRowIsNeitherServedSilentlyNorLetsAnyoneIn() throws Exception {
    stopAfter("SET a old", "ACL SETUSER default >revoked");
    Map<ByteBuffer, ByteBuffer> older = currentRows();
    stopAfter("AUTH revoked", "SET a new", "ACL SETUSER default resetpass >secret");
    LoneNode.compactLog(directory);
    try (LmdbTables tables =
        LmdbTables.open(directory.resolve(STATE).getParent(), LmdbOptions.forState())) {
      for (int commit = 0; commit < 2; commit++) {
        try (RowBatches rows = new RowBatches(tables, "current", false)) {
          older.forEach((key, row) -> rows.write(KeyLayout.bytes(key), row));
        }
      }
    }

    assertThat(LoneNode.salvage(directory)).contains("ALL keys are in doubt", "lost 0 \"a\"");
    try (LoneNode node = new LoneNode(directory).logIn()) {
      assertThat(Replied.number(node.run("DBSIZE"))).isZero();
    }
  }

  /** The outdated page lacks one key and has a deleted one, so the count of the keys is right. */
  @Test
  void keyThatAnOutdatedPageLacksIsNamed() throws Exception {
    stopAfter("SET deleted 1");
    Map<ByteBuffer, ByteBuffer> older = currentRows();
    stopAfter("DEL deleted", "SET created 1");
    LoneNode.compactLog(directory);
    Set<ByteBuffer> keys = new HashSet<>(currentRows().keySet());
    keys.addAll(older.keySet());
    try (LmdbTables tables =
        LmdbTables.open(directory.resolve(STATE).getParent(), LmdbOptions.forState())) {
      for (int commit = 0; commit < 2; commit++) {
        try (RowBatches rows = new RowBatches(tables, "current", false)) {
          keys.forEach(key -> rows.write(KeyLayout.bytes(key), older.get(key)));
        }
      }
    }

    assertThat(LoneNode.salvage(directory))
        .contains("doubt 0 \"created\"", "Keys may also be missing");
  }

  private Map<ByteBuffer, ByteBuffer> currentRows() throws IOException {
    Map<ByteBuffer, ByteBuffer> rows = new HashMap<>();
    try (FileRemains file =
        requireNonNull(FileRemains.open(directory.resolve(STATE).getParent()))) {
      file.commits()
          .get(0)
          .walk("current", (key, row, wasCorrected) -> rows.put(ByteBuffer.wrap(key), row));
    }
    return rows;
  }

  @Test
  @Tag("long")
  void keyWhoseRowsAreOfDifferentMomentsIsDropped() throws Exception {
    stopAfter("EVAL for\ti=1,900\tdo\tredis.call('RPUSH','list',i)end 0", "HSET whole a 1");
    LoneNode.compactLog(directory);
    List<byte[]> elements = new ArrayList<>();
    try (FileRemains file =
        requireNonNull(FileRemains.open(directory.resolve(STATE).getParent()))) {
      file.commits().get(0).walk("current", (key, row, wasCorrected) -> elements.add(key));
    }
    elements.removeIf(key -> key[0] != KeyLayout.objectPosition(0)[0]);
    try (LmdbTables tables =
        LmdbTables.open(directory.resolve(STATE).getParent(), LmdbOptions.forState())) {
      for (byte[] key : elements.subList(0, 2)) { // One for each of LMDB's two commits.
        try (RowBatches rows = new RowBatches(tables, "current", false)) {
          rows.write(key, null);
        }
      }
    }

    assertThat(LoneNode.salvage(directory)).contains("ALL keys are in doubt", "lost 0 \"list\"");
    try (LoneNode node = new LoneNode(directory).logIn()) {
      assertThat(Replied.texts(node.run("KEYS *"))).containsExactly("whole");
    }
  }

  @Test
  @Tag("long")
  void interruptedCheckpointOfADamagedStateIsRolledBack() throws Exception {
    stopAfter("EVAL for\ti=1,100\tdo\tredis.call('SET',i,i)end 0", "SET bad rotting");
    LoneNode.compactLog(directory);
    LmdbTables tables =
        LmdbTables.open(directory.resolve(STATE).getParent(), LmdbOptions.forState());
    try (VersionedStore store =
        VersionedStore.openStepped(
            tables, KeyspaceLifecycle.rowKinds(), 1 << 24, () -> Long.MAX_VALUE)) {
      Applied at = store.applied();
      KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL);
      Keyspace keyspace = lifecycle.keyspace();
      lifecycle.load(store);
      try (WriteTxn txn = store.write(at.revision() + 1)) {
        IntStream.rangeClosed(1, 100)
            .forEach(
                i -> txn.delete(keyspace.layout().metadataKey(0, ("" + i).getBytes(ISO_8859_1))));
        txn.commit();
      }
      store.requestCheckpoint();
      store.applied(
          new Applied(
              at.index() + 1,
              at.term(),
              at.revision() + 1,
              at.stamp(),
              store.digest(),
              at.configuration()));
      assertThat(store.maybeCheckpoint()).isTrue();
      assertThat(store.isCheckpointPending()).isTrue();
    }
    flip(STATE, "rotting");

    assertThat(LoneNode.salvage(directory))
        .startsWith("100 keys are kept")
        .containsOnlyOnce("\ndoubt ")
        .contains("doubt 0 \"bad\"");
  }

  @Test
  @Tag("long")
  void eraseDeletesTheKeptFiles() throws Exception {
    stopAfter("SET a private", "DEL a", "SET b 1");
    Directories.delete(directory.resolve("log"));
    assertThat(heartwood("recover", "--salvage", "--dir", directory, "--yes")).isZero();
    assertThat(directory.resolve("before-salvage-1").resolve(STATE)).exists();

    try (LoneNode node = new LoneNode(directory)) {
      assertThat(heartwood("recover", "--salvage", "--dir", directory, "--yes"))
          .as("while it runs")
          .isOne();
      assertThat(heartwood("erase", "-p", node.node.port(), "--match", "a", "--yes")).isZero();
    }
    assertThat(directory.resolve("before-salvage-1")).doesNotExist();
  }

  @Test
  void salvageThatEndedBetweenItsRenamesIsFinished() throws Exception {
    stopAfter("SET a 1");
    Files.delete(directory.resolve("log/data.mdb"));
    LoneNode.salvage(directory);
    List<String> undone =
        List.of(
            "before-salvage-1 salvage.ready",
            "log salvage.ready/new/log",
            "salvage.ready/log log",
            "state salvage.ready/new/state",
            "salvage.ready/state state");

    for (int steps = 1; steps <= undone.size(); steps++) {
      for (String rename : undone.subList(0, steps)) {
        Path to = directory.resolve(rename.split(" ", 2)[1]);
        Files.createDirectories(to.getParent());
        Files.move(directory.resolve(rename.split(" ", 2)[0]), to);
      }
      try (LoneNode node = new LoneNode(directory)) {
        assertThat(Replied.number(node.run("INCR a"))).isEqualTo(1 + steps);
      }
    }
  }

  @Test
  void timeIsResetWithoutANewName() throws Exception {
    Clock ahead = Clock.offset(Clock.systemUTC(), Duration.ofHours(2));
    try (ServerNode node =
            ServerNode.start(LoneNode.config(directory, "--cluster-id", "named"), null, ahead);
        RawConnection client = RawConnection.open(node.port(), LoneNode.BOUND)) {
      client.call("SET", "a", "1");
    }

    assertThat(heartwood("recover", "--reset-time", "--dir", directory, "--yes")).isZero();
    try (LoneNode node = new LoneNode(directory, "--cluster-id", "named")) {
      assertThat(
              Replied.number(
                  node.run(
                      "SET b 1 EXAT " + (Instant.now().getEpochSecond() + 3600), "EXISTS a b")))
          .isEqualTo(2);
    }
  }

  @Test
  void recoveryWithoutAStateNamesTheSalvage() throws Exception {
    stopAfter("SET a 1");
    Directories.delete(directory.resolve("state"));

    assertThatThrownBy(() -> Recovery.of(LoneNode.config(directory)))
        .hasMessageEndingWith("--salvage --dir " + directory);
  }

  @Test
  void memberOfAClusterIsNotSalvagedAlone() {
    try (LocalCluster cluster = LocalCluster.of(2)) {
      cluster.killAll();
      Directories.delete(cluster.directory(1).resolve("state"));
      Directories.delete(cluster.directory(2).resolve("log"));

      for (int node : cluster.members()) {
        assertThatThrownBy(() -> LoneNode.salvage(cluster.directory(node)))
            .hasMessageContaining("--new-cluster-id");
      }
    }
  }

  private void stopAfter(String... commands) throws Exception {
    try (LoneNode node = new LoneNode(directory)) {
      node.run(commands);
      node.node.close();
    }
  }

  /** Flips two bits, which no checksum corrects, wherever a text stands in a file. */
  private void flip(String file, String text) throws IOException {
    flip(file, text, 3);
  }

  private void flip(String file, String text, int bits) throws IOException {
    String bytes = Files.readString(directory.resolve(file), ISO_8859_1);
    assertThat(bytes.indexOf(text)).isPositive();
    Files.writeString(
        directory.resolve(file),
        bytes.replace(text, (char) (text.charAt(0) ^ bits) + text.substring(1)),
        ISO_8859_1);
  }

  private static int heartwood(Object... words) {
    return Main.execute(Stream.of(words).map(String::valueOf).toArray(String[]::new));
  }
}
