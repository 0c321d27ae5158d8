package heartwood.server.disk.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.StateFiles;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.replication.EntryAction.NewIncarnation;
import heartwood.server.replication.EntryAction.SetBudget;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.DiskAccount;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.snapshot.LostState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 2 of three survives. A run of 0.7.0 that died is modelled by taking its last steps back. */
class RecoveryTest {
  private static final int NODE = 2;

  private final Path directory;
  private final ServerConfig config;

  RecoveryTest(@TempDir Path directory) throws Exception {
    this.directory = directory;
    this.config = configOf("old");
  }

  private ServerConfig configOf(String clusterId) throws Exception {
    return ConfigReader.read(
        List.of(
            "--dir",
            directory.toString(),
            "--node-id",
            "" + NODE,
            "--cluster-id",
            clusterId,
            "--cluster-members",
            NODE + "@127.0.0.1:1:2:3:0",
            "--log-map-size",
            "64mb",
            "--state-map-size",
            "64mb"));
  }

  // ---- What becomes of the log ----

  @ParameterizedTest
  @CsvSource({"journal-0, 8", "journal-1, 9", "data.mdb, 5"})
  @Tag("long")
  void damagedLogIsRefusedUntilItIsSalvaged(String lostFile, long keptIndex) throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);
    Files.delete(directory.resolve("log").resolve(lostFile));

    assertThatThrownBy(() -> NodeData.open(config)).hasMessageContaining("recover --salvage");
    assertThatThrownBy(() -> Recovery.of(config)).hasMessageContaining("--salvage");
    assertThat(DataCheck.run(config, line -> {})).isFalse();
    assertThat(Recovery.isNeeded(config, "old")).isFalse();
    Recovery recovery = Recovery.of(config, new Recovery.Options(true, Set.of(), false));
    assertThat(recovery.plan("new"))
        .anyMatch(line -> line.contains("entries up to " + keptIndex + " are kept"));
    recovery.carryOut("new");

    try (LmdbLogStore log = openLog("log")) {
      assertThat(log.lastIndex()).isEqualTo(keptIndex + 3);
      assertThat(log.suspectTerm()).isZero();
    }
    assertThat(names()).containsExactly("log", "log-before-recovery", "recoveries.txt", "state");
    NodeData.open(configOf("new")).close();
  }

  /** Each page holds a few entries. The state has those up to 20. */
  @ParameterizedTest
  @CsvSource({"false, 45", "true, 45", "true, 3"})
  @Tag("long")
  void salvageKeepsTheEntriesBeforeABadPage(boolean hasStarted, int lostIndex) throws Exception {
    state(20, 1);
    log(0, 0, 1, 0);
    try (LmdbLogStore log = openLog("log")) {
      log.setRepairable(true);
      List<LogEntry> entries = new ArrayList<>();
      for (int index = 1; index <= 60; index++) {
        byte[] text = String.format("%-1000s", "entry " + index + ".").getBytes(UTF_8);
        entries.add(new LogEntry(index, 1, EntryKind.NOOP, text));
      }
      log.write(new LogBatch(entries, new HardState(1, null, 0)));
    }
    append(61, 1); // Only this one stays in the journal.
    Path file = directory.resolve("log/data.mdb");
    byte[] bytes = Files.readAllBytes(file);
    int page = new String(bytes, ISO_8859_1).indexOf("entry " + lostIndex + ".") / 4096 * 4096;
    Arrays.fill(bytes, page, page + 4096, (byte) 0);
    Files.write(file, bytes);
    if (hasStarted) {
      NodeData.open(config).close();
    }

    Recovery.of(config, new Recovery.Options(true, Set.of(), false)).carryOut("new");

    int keptIndex = lostIndex <= 20 ? 61 : 30;
    try (LmdbLogStore log = openLog("log")) {
      assertThat(textOf(log, keptIndex)).startsWith("entry " + keptIndex);
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void soundStateThatWasMarkedOrPutAsideIsUsed(boolean isAside) throws Exception {
    state(5, 1);
    log(5, 1, 1, 9);
    Files.writeString(directory.resolve("state/DAMAGED"), "state-0\ncannot be read\n");
    if (isAside) {
      LostState.setAside(directory.resolve("state"), LmdbOptions.forState(), new byte[0]);
    }

    recover(config, "new");

    NodeData data = NodeData.open(configOf("new"));
    assertThat(data.store().applied().index()).isEqualTo(5);
    data.close();
  }

  @Test
  void unappliedEntriesAreKept() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9); // Entries 1..9 of term 1.

    recover(config, "new");

    try (LmdbLogStore log = openLog("log")) {
      assertThat(log.baseIndex()).isEqualTo(5);
      assertThat(textOf(log, 9)).isEqualTo("entry 9 of term 1");
      assertThat(log.lastIndex()).isEqualTo(12);
      assertThat(log.hardState().commitIndex()).isEqualTo(12);
    }
    NodeData.open(configOf("new")).close();
  }

  @Test
  void oldStateIsRaisedWithABudgetAfterItsRevisionsAreSkipped() {
    state(5, 1);
    log(0, 0, 1, 9);

    Recovery recovery = Recovery.of(config.with(Directives.COMMAND_BUDGET, 3L << 20));
    assertThat(recovery.plan("new")).anyMatch(line -> line.contains("version rises"));
    recovery.carryOut("new");

    try (LmdbLogStore log = openLog("log")) {
      assertThat(EntryFormat.action(payloadOf(log, 11))).isEqualTo(new NewIncarnation());
      assertThat(EntryFormat.version(payloadOf(log, 12))).isEqualTo(ClusterVersion.FLOOR);
      assertThat(EntryFormat.action(payloadOf(log, 12)))
          .isEqualTo(new SetBudget(3L << 20, DataTraits.NONE));
    }
  }

  /** Raft §7: the process died between the installation of a snapshot and the log's reset. */
  @Test
  void aLogThatConflictsWithTheStateIsNotKept() throws Exception {
    state(5, 4);
    log(0, 0, 1, 9); // At 5 stands an entry of term 1.

    Recovery recovery = Recovery.of(config);
    assertThat(recovery.plan("new"))
        .anyMatch(line -> line.contains("the log is not"))
        .noneMatch(line -> line.contains("All are kept"));
    recovery.carryOut("new");

    requireOnlyTheStateAt(5, 4);
    assertThat(notes()).contains("state without log to 5 committed to 5");
  }

  @Test
  void aLogThatEndsBeforeTheStateIsNotKept() throws Exception {
    state(50, 4);
    log(0, 0, 1, 9);

    Recovery recovery = Recovery.of(config);
    assertThat(recovery.plan("new"))
        .anyMatch(line -> line.contains("brought its state to entry 50"));
    recovery.carryOut("new");

    requireOnlyTheStateAt(50, 4);
  }

  private void requireOnlyTheStateAt(long index, long term) throws Exception {
    try (LmdbLogStore log = openLog("log")) {
      assertThat(log.baseIndex()).isEqualTo(index);
      assertThat(log.baseTerm()).isEqualTo(term);
      assertThat(log.lastIndex()).isEqualTo(index + 3);
      assertThat(log.termAt(index + 1)).isGreaterThan(term);
      Configuration alone =
          ConfigurationCodec.decode(log.read(index + 1, index + 1, 1 << 20).get(0).payload());
      assertThat(alone.voters()).containsExactly(new NodeId(NODE));
    }
    NodeData.open(configOf("new")).close();
  }

  @Test
  void aPlanDoesNotChangeTheLog() {
    state(5, 4);
    log(0, 0, 1, 9);

    Recovery.of(config).plan("new");

    try (LmdbLogStore log = openLog("log")) {
      assertThat(textOf(log, 9)).isEqualTo("entry 9 of term 1");
    }
    assertThat(names()).containsExactly("log", "state");
  }

  @Test
  void aGapBetweenStateAndLogIsRefused() {
    state(5, 1);
    log(7, 1, 1, 9);

    assertThatThrownBy(() -> Recovery.of(config))
        .isInstanceOf(UnusableDirectoryException.class)
        .hasMessageContaining("the state ends with entry 5, the log begins after entry 7")
        .hasMessageContaining("restore a backup");
  }

  @Test
  void entriesWrittenAfterPlanningAreKept() {
    state(5, 1);
    log(0, 0, 1, 9);
    Recovery recovery = Recovery.of(config);
    append(10, 1);

    assertThatThrownBy(() -> recovery.carryOut("new"))
        .isInstanceOf(UnusableDirectoryException.class)
        .hasMessageContaining("its log ends with entry 10 (expected: 9)");

    assertThat(names()).containsExactly("log", "state");
  }

  @Test
  void aLogThatCannotFitIsRefusedBeforeThePlan() throws IOException {
    state(5, 1);
    log(0, 0, 1, 9);

    Path copy = directory.resolve("copy");
    try (RandomAccessFile sparse = new RandomAccessFile(copy.toFile(), "rw")) {
      sparse.setLength(directory.toFile().getTotalSpace());
    }
    DiskAccount.Reservation taken = DiskAccount.reserve(directory, copy, 0, 0);
    Files.delete(copy); // The whole disk is now reserved, and not yet written.

    try (taken) {
      assertThatThrownBy(() -> Recovery.of(config))
          .hasMessageContainingAll("MB free", "Free space");
    }

    assertThat(names()).containsExactly("log", "state");
  }

  // ---- A run that was cut short ----

  @Test
  void recoveryInterruptedBeforeTheRenamesStartsOver() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);
    recover(config, "first");
    rename("log", "log.recovered");
    rename("log-before-recovery", "log");
    Files.delete(directory.resolve("recoveries.txt"));
    append(10, 1); // The old cluster went on meanwhile.

    Recovery recovery = Recovery.of(config);
    assertThat(recovery.begunAs()).isNull();
    recovery.carryOut("second");

    try (LmdbLogStore log = openLog("log")) {
      assertThat(textOf(log, 10)).isEqualTo("entry 10 of term 1");
    }
    assertThat(names()).containsExactly("log", "log-before-recovery", "recoveries.txt", "state");
    assertThat(notes()).hasLineCount(1).contains("as cluster second");
  }

  @Test
  void recoveryInterruptedBetweenTheRenamesResumes() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);
    recover(config, "new");
    rename("log", "log.recovered");
    Files.delete(directory.resolve("recoveries.txt"));

    Recovery recovery = Recovery.of(config);
    assertThat(recovery.begunAs()).isEqualTo("new");
    assertThat(recovery.plan("new")).anyMatch(line -> line.contains("interrupted"));

    recovery.carryOut("new");

    requireRecoveredOnceAs("new");
  }

  @Test
  void recoveryInterruptedAfterTheRenamesStillWritesItsRecord() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);
    recover(config, "new");
    Files.writeString(directory.resolve("recoveries.txt"), "2026-11-21T00:00:00Z RECOV");

    Recovery recovery = Recovery.of(config);
    assertThat(recovery.begunAs()).isEqualTo("new");
    recovery.carryOut("new");

    assertThat(notes()).hasLineCount(2); // The torn one stays as it is.
    assertThat(notes().lines().toList().get(1)).contains("RECOVER n2").contains("as cluster new");
    assertThat(names()).containsExactly("log", "log-before-recovery", "recoveries.txt", "state");
  }

  @Test
  void recoveryIsUnfinishedWhileTheConfigNamesTheOldCluster() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);
    recover(config, "new");

    assertThat(Recovery.of(config).begunAs()).isEqualTo("new");
    recover(config, "new");
    requireRecoveredOnceAs("new");
    assertThat(Recovery.of(configOf("new")).begunAs()).isNull();
  }

  private void requireRecoveredOnceAs(String name) throws Exception {
    assertThat(notes()).hasLineCount(1).contains("as cluster " + name);
    assertThat(names()).containsExactly("log", "log-before-recovery", "recoveries.txt", "state");
    try (LmdbLogStore old = openLog("log-before-recovery")) {
      assertThat(textOf(old, 1)).isEqualTo("entry 1 of term 1");
    }
    try (LmdbLogStore log = openLog("log")) {
      assertThat(textOf(log, 9)).isEqualTo("entry 9 of term 1");
    }
    NodeData.open(configOf(name)).close();
  }

  @Test
  void recoveryCannotResumeUnderAnotherClusterName() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);
    recover(config, "new");
    rename("log", "log.recovered");

    Recovery recovery = Recovery.of(config);

    assertThatThrownBy(() -> recovery.plan("other"))
        .isInstanceOf(UnusableDirectoryException.class)
        .hasMessageContaining("--new-cluster-id new");
    assertThatThrownBy(() -> recovery.carryOut("other"))
        .isInstanceOf(UnusableDirectoryException.class);
    requireRecoveredOnceAs("new");
  }

  @Test
  void incompleteRecoveredLogIsNotUsed() {
    state(5, 1);
    log(0, 0, 1, 9);
    rename("log", "log.recovered"); // It has no mark.

    assertThatThrownBy(() -> Recovery.of(config))
        .isInstanceOf(UnusableDirectoryException.class)
        .hasMessageContaining("is incomplete");
  }

  @Test
  void noBackupIsEverRemoved() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);

    recover(config, "second");
    recover(configOf("second"), "third");
    recover(configOf("third"), "fourth");

    assertThat(names())
        .containsExactly(
            "log",
            "log-before-recovery",
            "log-before-recovery-2",
            "log-before-recovery-3",
            "recoveries.txt",
            "state");
    assertThat(identityOf("log-before-recovery")).isEqualTo(NodeData.clusterId("old"));
    assertThat(identityOf("log-before-recovery-2")).isEqualTo(NodeData.clusterId("second"));
    assertThat(identityOf("log-before-recovery-3")).isEqualTo(NodeData.clusterId("third"));
    assertThat(notes()).hasLineCount(3);
  }

  @Test
  void clusterNameWithALineBreakIsRefused() {
    state(5, 1);
    log(0, 0, 1, 9);

    assertThatThrownBy(() -> recover(config, "new\nline"))
        .isInstanceOf(UnusableDirectoryException.class);

    assertThat(names()).containsExactly("log", "state");
  }

  // ---- A start meanwhile ----

  @Test
  void aStartFinishesAnInterruptedRecovery() throws Exception {
    state(0, 0); // Nothing is checkpointed yet: all that there is, is in the log.
    log(0, 0, 1, 9);
    recover(config, "new");
    rename("log", "log.recovered");

    NodeData.requireAvailable(configOf("new"));
    NodeData.finishInterrupted(configOf("new"));

    requireRecoveredOnceAs("new");
  }

  @Test
  void aStartUnderTheOldNameSaysThatTheNodeWasRecovered() throws Exception {
    state(5, 1);
    log(0, 0, 1, 9);
    recover(config, "new");

    assertThatThrownBy(() -> NodeData.open(config))
        .isInstanceOf(UnusableDirectoryException.class)
        .hasMessageContaining("of another cluster")
        .hasMessageContaining("A recovery has made cluster new of it");
  }

  // ---- What the node holds ----

  private static void recover(ServerConfig config, String name) {
    Recovery recovery = Recovery.of(config);
    assertThat(recovery.plan(name)).isNotEmpty();
    recovery.carryOut(name);
  }

  private void state(long appliedIndex, long appliedTerm) {
    List<Member> members = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      members.add(new Member(new NodeId(i), "127.0.0.1", 10 + i, 20 + i, 30 + i, 0));
    }
    byte[] configuration = ConfigurationCodec.encode(Configuration.of(members));
    StateFiles.create(
        directory.resolve("state"),
        new Applied(appliedIndex, appliedTerm, 0, 0, 0, configuration),
        LmdbOptions.forState());
  }

  /** A log of base {@code baseIndex}, with entries of one term behind it. */
  private void log(long baseIndex, long baseTerm, long term, long lastIndex) {
    NodeIdentity identity = new NodeIdentity(NodeData.clusterId("old"), new NodeId(NODE), 7);
    LmdbLogStore.create(directory.resolve("log"), identity, LmdbOptions.forLog()).close();
    try (LmdbLogStore log = openLog("log")) {
      if (baseIndex > 0) {
        log.reset(baseIndex, baseTerm);
      }
    }
    for (long index = baseIndex + 1; index <= lastIndex; index++) {
      append(index, term);
    }
  }

  private void append(long index, long term) {
    try (LmdbLogStore log = openLog("log")) {
      byte[] text = ("entry " + index + " of term " + term).getBytes(UTF_8);
      log.write(
          new LogBatch(
              List.of(new LogEntry(index, term, EntryKind.NOOP, text)),
              new HardState(term, null, log.hardState().commitIndex())));
    }
  }

  private LmdbLogStore openLog(String name) {
    return LmdbLogStore.open(directory.resolve(name), LmdbOptions.forLog());
  }

  private long identityOf(String name) {
    try (LmdbLogStore log = openLog(name)) {
      return log.identity().clusterId();
    }
  }

  private static String textOf(LmdbLogStore log, long index) {
    return new String(payloadOf(log, index), UTF_8);
  }

  private static byte[] payloadOf(LmdbLogStore log, long index) {
    return log.read(index, index, 1 << 20).get(0).payload();
  }

  private void rename(String from, String to) {
    Directories.rename(directory.resolve(from), directory.resolve(to));
  }

  private List<String> names() {
    return Directories.list(directory).stream()
        .map(path -> String.valueOf(path.getFileName()))
        .toList();
  }

  private String notes() throws IOException {
    return Files.readString(directory.resolve("recoveries.txt"));
  }
}
