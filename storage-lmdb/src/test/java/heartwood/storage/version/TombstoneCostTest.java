package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.NumberedRows.VALUE;
import static heartwood.storage.version.NumberedRows.key;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scan takes a few steps for a run of tombstones, however long the run is. */
@Tag("long")
class TombstoneCostTest {
  private static final int ROWS = 10_000;
  private static final int END = ROWS + 1;

  /** These rows are never deleted. Two runs of tombstones lie between them. */
  private static final List<Integer> KEPT = List.of(0, ROWS / 2, ROWS);

  private static final int FEW_STEPS = 40;

  private final AtomicLong durableLogIndex = new AtomicLong(Long.MAX_VALUE);

  @AutoClose
  private final VersionedStore store =
      VersionedStore.open(
          TestVersions.latest(new MemoryTables()), KINDS, 1L << 30, durableLogIndex::get);

  private long revision;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rowsCreatedAndDeletedInOneOverlayAreSkippedByTheFirstScan(boolean isForward) {
    commit(txn -> KEPT.forEach(number -> txn.put(key(number), VALUE)));
    store.checkpoint();
    commit(txn -> put(txn, number -> !KEPT.contains(number)));
    commit(txn -> delete(txn, number -> true));

    assertThat(stepsOfScan(store.read(), isForward)).isLessThan(FEW_STEPS);
    seal();
    assertThat(stepsOfScan(store.read(), isForward)).isLessThan(FEW_STEPS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deletedRowsOfTheTablesAreVisitedOnceInEitherDirection(boolean isForward) {
    fillTables();
    commit(txn -> delete(txn, number -> true));

    assertThat(stepsOfScan(store.read(), isForward)).isLessThan(2 * ROWS + FEW_STEPS);
    assertThat(stepsOfScan(store.read(), isForward)).isLessThan(FEW_STEPS);
    assertThat(stepsOfScan(store.read(), !isForward)).isLessThan(FEW_STEPS);
    seal();
    assertThat(stepsOfScan(store.read(), isForward)).isLessThan(FEW_STEPS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deletedRowsOfTheSealedOverlayAreVisitedOnce(boolean isForward) {
    commit(txn -> put(txn, number -> true));
    seal();
    commit(txn -> delete(txn, number -> true));
    stepsOfScan(store.read(), isForward);

    assertThat(stepsOfScan(store.read(), isForward)).isLessThan(FEW_STEPS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void interleavedTombstonesOfAllLayersAreVisitedOnce(boolean isForward) {
    fillTables();
    commit(txn -> delete(txn, number -> number % 3 == 0));
    seal();
    commit(txn -> delete(txn, number -> number % 3 == 1));
    try (WriteTxn txn = store.write(++revision)) {
      delete(txn, number -> number % 3 == 2);
      stepsOfScan(txn, isForward);

      assertThat(stepsOfScan(txn, isForward)).isLessThan(2 * FEW_STEPS);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rowsCreatedAndDeletedInTheOpenTransactionAreSkipped(boolean isForward) {
    try (WriteTxn txn = store.write(++revision)) {
      put(txn, number -> true);
      delete(txn, number -> true);

      assertThat(stepsOfScan(txn, isForward)).isLessThan(FEW_STEPS);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oneTransactionPopsAllRowsInLinearTime(boolean isForward) {
    fillTables();

    commit(txn -> IntStream.range(0, END).forEach(i -> pop(txn, isForward)));

    assertThat(store.scanSteps()).isLessThan(20L * ROWS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void manyTransactionsPopAllRowsInLinearTime(boolean isForward) {
    fillTables();

    IntStream.range(0, END).forEach(i -> commit(txn -> pop(txn, isForward)));

    assertThat(store.scanSteps()).isLessThan(20L * ROWS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLongScanStepsOverFewTombstonesAndSkipsTheRest(boolean isForward) {
    fillTables();
    commit(txn -> delete(txn, number -> true));
    NumberedRows.scan(store.read(), 0, END, isForward, END, true);
    long before = store.scanSteps();

    assertThat(NumberedRows.scan(store.read(), 0, END, isForward, END, true))
        .containsExactlyInAnyOrderElementsOf(KEPT);
    assertThat(store.scanSteps() - before).isLessThan(2 * FEW_STEPS);
  }

  @Test
  void aRowWrittenIntoARecordedRunIsFoundInFewSteps() {
    fillTables();
    commit(txn -> delete(txn, number -> true));
    stepsOfScan(store.read(), true);
    commit(txn -> txn.put(key(77), VALUE));
    long before = store.scanSteps();

    assertThat(NumberedRows.scan(store.read(), 1, END, true, 2)).containsExactly(77, ROWS / 2);
    assertThat(store.scanSteps() - before).isLessThan(FEW_STEPS);
  }

  @Test
  void snapshotSkipsItsTombstonesDespiteChurn() {
    commit(txn -> put(txn, number -> true));
    commit(txn -> delete(txn, number -> true));
    try (StoreSnapshot snapshot = store.snapshot()) {
      commit(txn -> txn.put(key(77), VALUE));
      commit(txn -> txn.delete(key(77)));

      assertThat(NumberedRows.scan(snapshot, 0, END, true, END)).isEqualTo(KEPT);
      assertThat(snapshot.scanSteps()).isLessThan(FEW_STEPS + OrderedIndex.LEAF_ROWS);
    }
  }

  @Test
  void aRunThatASnapshotFoundIsSkippedByLaterScans() {
    fillTables();
    commit(txn -> delete(txn, number -> true));
    try (StoreSnapshot snapshot = store.snapshot()) {
      NumberedRows.scan(snapshot, 0, END, true, END);
    }

    assertThat(stepsOfScan(store.read(), true)).isLessThan(FEW_STEPS);
    assertThat(stepsOfScan(store.past().at(revision), true)).isLessThan(FEW_STEPS);
  }

  @Test
  void tombstonesDoNotCountAsVisitedRows() {
    fillTables();
    commit(txn -> delete(txn, number -> true));
    int visitsWithTombstones = visitsOfScan();

    store.checkpoint();

    assertThat(visitsWithTombstones).isEqualTo(visitsOfScan());
  }

  @Test
  void recordedRunsAreBoundedAndCountTowardTheOverlay() {
    int stride = ShadowedRanges.MIN_TOMBSTONES + 1; // This makes the most runs.
    fillTables();
    commit(txn -> delete(txn, number -> number % stride != 0));
    long before = store.overlayBytes();

    for (int from = 0; from < 20; from++) {
      NumberedRows.scan(store.read(), from, END, from % 2 == 0, END);
    }

    long mostBytes = (long) ROWS / stride * ShadowedRanges.RANGE_BYTES;
    assertThat(store.overlayBytes() - before).isBetween(mostBytes * 9 / 10, mostBytes);
  }

  @Test
  void scansDoNotChangeTheSizeOfATransaction() {
    fillTables();
    try (WriteTxn txn = store.write(++revision)) {
      delete(txn, number -> true);
      long bytes = txn.bytes();

      stepsOfScan(txn, true);

      assertThat(txn.bytes()).isEqualTo(bytes);
    }
  }

  private int visitsOfScan() {
    AtomicInteger visits = new AtomicInteger();
    try (StoreSnapshot snapshot = store.snapshot(visits::incrementAndGet)) {
      NumberedRows.scan(snapshot, 0, END, true, END);
    }
    return visits.get();
  }

  private long stepsOfScan(ReadTxn txn, boolean isForward) {
    long before = store.scanSteps();
    assertThat(NumberedRows.scan(txn, 0, END, isForward, END))
        .containsExactlyInAnyOrderElementsOf(KEPT);
    return store.scanSteps() - before;
  }

  private void fillTables() {
    commit(txn -> put(txn, number -> true));
    store.checkpoint();
  }

  /** Seals the active overlay, and keeps its checkpoint from starting. */
  private void seal() {
    durableLogIndex.set(0);
    store.requestCheckpoint();
    commit(txn -> txn.put(key(0), VALUE));
    assertThat(store.isCheckpointPending()).isTrue();
  }

  private void commit(Consumer<WriteTxn> writes) {
    try (WriteTxn txn = store.write(++revision)) {
      writes.accept(txn);
      txn.commit();
    }
    RowText.applied(store, revision);
  }

  private static void put(WriteTxn txn, IntPredicate which) {
    IntStream.range(0, END).filter(which).forEach(number -> txn.put(key(number), VALUE));
  }

  private static void delete(WriteTxn txn, IntPredicate which) {
    IntStream.range(0, END)
        .filter(number -> which.test(number) && !KEPT.contains(number))
        .forEach(number -> txn.delete(key(number)));
  }

  private static void pop(WriteTxn txn, boolean isForward) {
    txn.delete(key(NumberedRows.scan(txn, 0, END, isForward, 1).get(0)));
  }
}
