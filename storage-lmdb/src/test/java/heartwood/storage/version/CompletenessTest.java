package heartwood.storage.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.message.NodeId;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.checked.RowWalk;
import heartwood.storage.lmdb.PageCheck;
import heartwood.storage.snapshot.StateCopy;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sums follow every write, and nothing gives incomplete data a valid sum. */
class CompletenessTest {
  private final Path temp;
  @AutoClose private final RandomState state;

  CompletenessTest(@TempDir Path temp) {
    this.temp = temp;
    state = new RandomState(temp.resolve("state"), 1, 0); // Sums begin with an upgrade.
  }

  @Test
  void aScrubBesideAllKindsOfWritesRaisesNoAlarm() {
    for (int seed = 1; seed <= Sizes.of("scrub.seeds", 1, 10); seed++) {
      try (RandomState busy = new RandomState(temp.resolve("seed-" + seed), seed, 0)) {
        scrubBesideWrites(busy, new SplittableRandom(seed));
      }
    }
  }

  private static void scrubBesideWrites(RandomState busy, SplittableRandom random) {
    int passes = 0;
    long mergedBytes = 0;
    for (int life = 0; life < 5; life++) {
      VersionedStore store = busy.store;
      RowWalk rows = store.walkRows();
      PageCheck pages = busy.tables.file().pageCheck();
      for (int step = 0; step < 120; step++) {
        if (life > 0 && step == 10) {
          store.takeRules(VersionedStore.LAST_RULES);
          store.raiseHorizon(store.applied().revision() / 3);
        }
        if (!store.maybeCheckpoint() && !(random.nextBoolean() && store.maybeMerge())) {
          busy.write(1 + random.nextInt(60));
        }
        if (life == 3 && step == 20) {
          busy.defragment();
          pages = busy.tables.file().pageCheck();
        }
        if (!pages.step(1, Long.MAX_VALUE)) {
          pages = busy.tables.file().pageCheck();
        }
        for (int slice = 0; slice < 2; slice++) {
          if (!rows.step(1 + random.nextInt(3000), Long.MAX_VALUE)) {
            rows = store.walkRows();
            passes++;
          }
        }
      }
      mergedBytes += store.historyStats().mergedBytes();
      store.checkpoint();
      interruptCheckpoint(busy);
      busy.restart();
      for (pages = busy.tables.file().pageCheck(); pages.step(1, Long.MAX_VALUE); ) {}
    }
    assertThat(passes).isGreaterThanOrEqualTo(5);
    assertThat(mergedBytes).isPositive();
  }

  private static void interruptCheckpoint(RandomState of) {
    of.write(200);
    for (int slice = 0; slice < 6; slice++) {
      of.store.maybeCheckpoint();
    }
    assertThat(of.store.isCheckpointPending()).isTrue();
  }

  @Test
  void theFirstSumsWaitForTheirFormatAndSurviveRestarts() {
    state.store.takeRules(4);
    state.checkpoints(1, 500);
    assertThat(state.tables.file().rowCount("meta")).as("format, history, applied").isEqualTo(3);

    state.store.takeRules(5);
    state.checkpoints(1, 1);
    int restarts = 0;
    for (; state.store.maybeMerge() && restarts < 20; restarts++) {
      state.restart();
    }

    assertThat(restarts).isBetween(2, 19);
    state.store.walkRows().finish();
    loseFirstRow("current");
    assertLacksRows("current", () -> state.store.walkRows().finish());
  }

  @Test
  void aStaleRowShowsEvenAfterItIsOverwritten() {
    fill(1);
    CheckedTables checked = new CheckedTables(state.tables);
    byte[] old = new byte[5];
    put(checked, new byte[] {1});
    try (TablesReader reader = state.tables.read()) {
      Objects.requireNonNull(reader.get(checked.open("current"), ByteBuffer.allocate(1))).get(old);
    }
    put(checked, new byte[] {2});
    put(state.tables, old);
    put(checked, new byte[] {3});

    assertThatThrownBy(() -> checked.walk().finish()).hasMessageContaining("some are stale");
  }

  private static void put(Tables tables, byte[] value) {
    Table current = tables.open("current");
    try (TablesWriter writer = tables.write()) {
      writer.put(current, new byte[1], value);
      writer.commit();
    }
  }

  @Test
  void incompleteHistoryIsNotCopiedOrMerged() {
    fill(10);
    loseFirstRow("history-3");

    assertLacksRows("history-3", () -> state.directory.stage(state.tables.file(), new NodeId(1)));
    assertLacksRows("history-3", this::readBackup);
    assertLacksRows("history-3", state::defragment);
    assertLacksRows("history-3", state::finishBackgroundWork);
  }

  private void readBackup() {
    try (StateCopy copy = state.directory.copy(state.tables.file())) {
      copy.next(Integer.MAX_VALUE);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"undo", "history-0"})
  void aRollbackNeedsAllFormerRows(String table) {
    fill(1);
    interruptCheckpoint(state);
    loseFirstRow(table);

    assertLacksRows(table, state::restart);
  }

  @Test
  void noCheckpointBuildsOnAnEarlierCommit() throws IOException {
    fill(1);
    byte[] before = Files.readAllBytes(state.directory.dataFile());
    state.checkpoints(1, 1);
    try (FileChannel file =
        FileChannel.open(state.directory.dataFile(), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(before), 0);
    }

    assertThatThrownBy(() -> state.checkpoints(1, 1)).hasMessageContaining("lost its last commit");
  }

  private void fill(int checkpoints) {
    state.store.takeRules(VersionedStore.LAST_RULES);
    state.checkpoints(1, 1);
    state.checkpoints(checkpoints, 80);
  }

  /** LMDB's own count follows, so only the sums can show it. */
  private void loseFirstRow(String name) {
    Table table = state.tables.open(name);
    try (TablesReader reader = state.tables.read();
        TableCursor rows = reader.cursor(table);
        TablesWriter writer = state.tables.write()) {
      assertThat(rows.first()).isTrue();
      writer.delete(table, rows.key());
      writer.commit();
    }
  }

  private static void assertLacksRows(String table, Runnable work) {
    assertThatThrownBy(work::run)
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContainingAll("table " + table + ": ", " rows (expected: ");
  }
}
