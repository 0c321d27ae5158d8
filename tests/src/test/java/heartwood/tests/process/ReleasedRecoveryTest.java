package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.log.LogBatch;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.resp.Reply;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.recovery.KeptSettings;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.Directories;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesReader;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.RowBatches;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tools.Main;
import heartwood.tools.backup.StoppedNodeBackups;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each tool that builds a node's files takes the data of every release, raises it to the floor and
 * no further, and loses nothing that it does not name. The data is that of {@link
 * ReleasedDataTest}.
 */
@NullMarked
@Tag("slow")
class ReleasedRecoveryTest {
  private static final String FORMATS = "heartwood.tests.process.ReleasedFormat#all";

  /** Returns each key that has no expiry, also on no field, and a hash of its value. */
  private static final String LASTING_KEYS =
      """
      local found = {}
      for _, key in ipairs(redis.call('KEYS', '*')) do
        local lasts = redis.call('TTL', key) == -1
        if redis.call('TYPE', key).ok == 'hash' then
          for _, field in ipairs(redis.call('HKEYS', key)) do
            lasts = lasts and redis.call('HTTL', key, 'FIELDS', 1, field)[1] == -1
          end
        end
        if lasts then
          table.insert(found, key .. ' ' .. redis.sha1hex(redis.call('DUMP', key)))
        end
      end
      return found
      """;

  private final Path temp;

  /** Has the released files when a test begins its work. */
  private final Path old;

  private final Path restored;

  ReleasedRecoveryTest(@TempDir Path temp) {
    this.temp = temp;
    old = temp.resolve("old");
    restored = temp.resolve("restored");
  }

  @Test
  void oldestFormatIsRestoredAndSalvaged() throws Exception {
    logArchiveIsRestored(ReleasedFormat.OLDEST);
    Directories.delete(old);
    salvageWithoutAnEmptyEntryKeepsEverything(ReleasedFormat.OLDEST);
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void backupIsRestored(ReleasedFormat format) throws Exception {
    backupsOf(format).writeBackup(temp.resolve("backup"));

    run("restore", temp.resolve("backup"), "--dir", restored);

    requireRaised(format, restored);
    requireWhole(format, restored);
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void logArchiveIsRestored(ReleasedFormat format) throws Exception {
    backupsOf(format).writeArchive(temp.resolve("archive"));

    run("restore", temp.resolve("archive"), "--dir", restored);

    requireRaised(format, restored);
    requireWhole(format, restored);
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void momentBeforeTheBackupIsRestoredFromItsHistory(ReleasedFormat format) throws Exception {
    StoppedNodeBackups backups = backupsOf(format);
    backups.writeBackup(temp.resolve("backup"));
    String moment = "@" + backups.checkpointRevision() * 2 / 3;

    run("restore", temp.resolve("backup"), "--dir", restored, "--at", moment, "--allow-missing");

    requireRaised(format, restored);
    try (SingleNode node = start(format, restored);
        SingleNode source = start(format, old);
        RawConnection client = RawConnection.open(node.port);
        RawConnection history = RawConnection.open(source.port)) {
      Map<String, Reply> values = new TreeMap<>();
      Map<String, Reply> expected = new TreeMap<>();
      for (String key : Replied.texts(client.call("KEYS", "*"))) {
        Reply then = history.call("AT", moment, "DUMP", key);
        if (!then.toString().contains("not kept for a cache key")) {
          values.put(key, client.call("DUMP", key));
          expected.put(key, then);
        }
      }
      assertThat(ask(node, "KEYS", "*")).isNotEmpty();
      assertThat(values).isEqualTo(expected);
      ReleasedFormat.requireServing(node);
    }
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void recoveryKeepsEverything(ReleasedFormat format) throws Exception {
    format.unpack(old);

    run("recover", "--dir", old, "--new-cluster-id", "new", "--yes");

    requireWhole(format, old);
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void declaredCopyKeepsEverything(ReleasedFormat format) throws Exception {
    format.unpack(old);

    run("recover", "--dir", old, "--copy");

    requireWhole(format, old);
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void salvageWithoutAnEmptyEntryKeepsEverything(ReleasedFormat format) throws Exception {
    format.unpack(old);
    long index = logTime(format, 0); // Without any loss, the salvage would only rebuild the state.

    run("recover", "--dir", old, "--salvage", "--skip-entry", index, "--yes");

    requireRaised(format, old);
    requireWhole(format, old);
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void startRebuildsALostState(ReleasedFormat format) throws Exception {
    format.unpack(old);
    Directories.delete(old.resolve("state"));

    requireWhole(format, old);
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void salvageNamesTheKeysThatItLoses(ReleasedFormat format) throws Exception {
    List<String> keys = askOriginal(format, "KEYS", "*");
    format.unpack(old);
    damageAnElement();

    run("recover", "--dir", old, "--salvage", "--yes");

    requireRaised(format, old);
    String report = Files.readString(old.resolve("before-salvage-1/REPORT.txt"));
    try (SingleNode node = start(format, old)) {
      List<String> kept = ask(node, "KEYS", "*");
      assertThat(kept).hasSizeGreaterThan(keys.size() / 2);
      assertThat(keys).allMatch(key -> kept.contains(key) || report.contains('"' + key + '"'));
      ReleasedFormat.requireServing(node);
    }
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void resetOfTimeKeepsLastingKeys(ReleasedFormat format) throws Exception {
    List<String> keys = askOriginal(format, "EVAL_RO", LASTING_KEYS, "0");
    for (String way : List.of("--salvage", "--new-cluster-id=new")) {
      Directories.delete(old);
      format.unpack(old);
      long aheadMillis = System.currentTimeMillis() + Duration.ofDays(365).toMillis();
      logTime(format, aheadMillis);

      run("recover", "--dir", old, way, "--reset-time", "--yes");

      requireRaised(format, old);
      try (SingleNode node = new SingleNode(old, Clock.systemUTC());
          RawConnection client = RawConnection.open(node.port)) {
        assertThat(ask(node, "EVAL_RO", LASTING_KEYS, "0"))
            .isNotEmpty()
            .containsExactlyInAnyOrderElementsOf(keys);
        ReleasedFormat.requireServing(node);
        assertThat(Replied.number(Replied.elements(client.call("TIMELINE", "NOW")).get(1)))
            .isLessThan(aheadMillis);
      }
    }
  }

  @ParameterizedTest
  @MethodSource(FORMATS)
  @Tag("long")
  void usersAndSettingsAreKeptForADump(ReleasedFormat format) throws Exception {
    String[] settings = {"CONFIG", "GET", "history-*", "cache-*", "once-*", "notify-*", "rollb*"};
    format.unpack(old);
    Files.createDirectory(restored);

    KeptSettings.write(configOf(old), restored, true, step -> {});

    requireVersion(
        ClusterVersion.FLOOR, restored); // The state is new, and only its start raises it.
    try (SingleNode node = start(format, restored);
        SingleNode source = start(format, old)) {
      assertThat(ask(node, "KEYS", "*")).isEmpty();
      assertThat(ask(node, "ACL", "LIST")).isEqualTo(ask(source, "ACL", "LIST"));
      assertThat(ask(node, settings)).isEqualTo(ask(source, settings));
      ReleasedFormat.requireServing(node);
    }
  }

  @Test
  @Tag("long")
  void nodeThatJoinsRecoveredOldDataGetsTheSameState() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.stop(1);
      Directories.delete(cluster.directory(1));
      ReleasedFormat.OLDEST.unpack(cluster.directory(1));
      String lines = "node-id 1\ncluster-members " + cluster.address(1) + "\n";
      Path config = Files.writeString(temp.resolve("node.conf"), lines);
      run("recover", config, "--dir", cluster.directory(1), "--new-cluster-id", "rig", "--yes");
      cluster.start(1);

      int joined = cluster.startJoining();
      cluster.call(1, "RAFT", "ADD", cluster.address(joined).toString());

      assertThat(cluster.integer(joined, "LPUSH", "served", "one")).isOne();
      assertThat(cluster.integer(joined, "HLEN", "wide")).isEqualTo(999);
      cluster.awaitEqualStates();
    }
  }

  private StoppedNodeBackups backupsOf(ReleasedFormat format) throws Exception {
    format.unpack(old);
    return new StoppedNodeBackups(configOf(old), temp.resolve("scratch"));
  }

  /** Also drops the entries from which the state could be rebuilt. */
  private void damageAnElement() throws ConfigException {
    try (StateDirectory state = NodeData.openState(configOf(old));
        LmdbTables tables = state.openTables();
        LmdbLogStore log = NodeData.openLog(configOf(old))) {
      log.compact(VersionedStore.appliedOf(tables).index());
      byte[] element;
      Table current = tables.open(VersionedStore.CURRENT_TABLE);
      try (TablesReader reader = tables.read();
          TableCursor rows = reader.cursor(current)) {
        assertThat(rows.seek(ByteBuffer.wrap(KeyLayout.objectPosition(0)))).isTrue();
        element = KeyLayout.bytes(rows.key());
      }
      for (int commit = 0; commit < 2; commit++) {
        try (RowBatches rows = new RowBatches(tables, VersionedStore.CURRENT_TABLE, false)) {
          rows.write(element, ByteBuffer.allocate(20)); // Without a checksum.
        }
      }
    }
  }

  /** Appends an old entry that only sets the time. Returns its index. */
  private long logTime(ReleasedFormat format, long stampMillis) throws ConfigException {
    byte[] payload = new byte[EntryFormat.HEADER_BYTES];
    EntryFormat.seal(payload, 0, format.version(), stampMillis, 0, 0);
    try (LmdbLogStore log = NodeData.openLog(configOf(old))) {
      long term = log.hardState().currentTerm();
      LogEntry entry = new LogEntry(log.lastIndex() + 1, term, EntryKind.COMMANDS, payload);
      log.write(new LogBatch(List.of(entry), log.hardState()));
      return entry.index();
    }
  }

  private static void requireRaised(ReleasedFormat format, Path directory) throws ConfigException {
    requireVersion(format.servedVersion(), directory);
  }

  /** Looks before the start, which would raise the state too. */
  private static void requireVersion(int version, Path directory) throws ConfigException {
    try (StateDirectory state = NodeData.openState(configOf(directory));
        LmdbTables tables = state.openTables()) {
      assertThat(VersionedStore.rulesOf(tables)).isEqualTo(version);
    }
  }

  private void requireWhole(ReleasedFormat format, Path directory) throws Exception {
    try (SingleNode node = start(format, directory);
        RawConnection client = RawConnection.open(node.port)) {
      if (directory.equals(restored)) {
        client.call("TIMELINE", "UNPIN", "restored"); // The answers may list the pins.
        client.call("TIMELINE", "UNPIN", "restored-history");
      }
      format.requireAnswers(node, format.servedVersion());
      ReleasedFormat.requireServing(node);
      node.awaitInfo("raft_cluster_version:" + format.servedVersion());
    }
  }

  /** The node is held, so that it hides no raise beyond the floor. */
  private static SingleNode start(ReleasedFormat format, Path directory) throws ConfigException {
    return new SingleNode(
        directory, format.clock(), "--cluster-version-max", "" + format.servedVersion());
  }

  private List<String> askOriginal(ReleasedFormat format, String... words) throws Exception {
    format.unpack(temp.resolve("original"));
    try (SingleNode node = start(format, temp.resolve("original"))) {
      return ask(node, words);
    }
  }

  private static List<String> ask(SingleNode node, String... words) throws IOException {
    try (RawConnection client = RawConnection.open(node.port)) {
      return Replied.texts(client.call(words));
    }
  }

  private static ServerConfig configOf(Path directory) throws ConfigException {
    return ConfigReader.read(List.of("--dir", directory.toString()));
  }

  private static void run(Object... words) {
    assertThat(Main.execute(Stream.of(words).map(String::valueOf).toArray(String[]::new))).isZero();
  }
}
