package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.NumberedRows.VALUE;
import static heartwood.storage.version.NumberedRows.key;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import heartwood.testsupport.Sizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Writes and deletes runs of rows in all layers, and compares scans with a set of numbers. {@code
 * -Dtombstone.seeds=N} runs more seeds.
 */
class TombstoneModelTest {
  private static final int MAX_SNAPSHOTS = 4;

  private final VersionedStore store =
      VersionedStore.openStepped(
          TestVersions.latest(new MemoryTables()), KINDS, 1L << 30, () -> Long.MAX_VALUE);

  /** The live rows, by revision. */
  private final List<BitSet> history = new ArrayList<>(List.of(new BitSet()));

  private final Deque<StoreSnapshot> snapshots = new ArrayDeque<>();
  private SplittableRandom random = new SplittableRandom(0);
  private int keyCount = 1000;
  private boolean isHistoryKept = true;
  private long index;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Sizes.of("tombstone.seeds", 1, 8));
  }

  @AfterEach
  void close() {
    snapshots.forEach(StoreSnapshot::close);
    store.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyViewFindsExactlyItsLiveRows(long seed) {
    random = new SplittableRandom(seed);
    keyCount = seed % 3 == 0 ? 2500 : 300;
    isHistoryKept = seed % 4 != 0;
    for (int step = 0; step < 300; step++) {
      act();
      check(store.read(), rows(), random);
      if (random.nextInt(4) == 0) {
        snapshots.add(store.snapshot());
      }
      if (snapshots.size() > MAX_SNAPSHOTS) {
        snapshots.remove().close();
      }
      checkHistory();
      for (StoreSnapshot each : snapshots) {
        check(each, history.get((int) each.revision()), random);
      }
    }
  }

  @Test
  void snapshotsOnOtherThreadsFindExactlyTheirLiveRows() throws Exception {
    ExecutorService readers = Executors.newFixedThreadPool(2);
    Deque<Future<?>> reads = new ArrayDeque<>();
    try {
      for (int step = 0; step < 40L * seeds().count(); step++) {
        act();
        StoreSnapshot snapshot = store.snapshot();
        BitSet expected = rows();
        SplittableRandom own = random.split();
        reads.add(readers.submit(() -> checkAndClose(snapshot, expected, own)));
        if (reads.size() > MAX_SNAPSHOTS) {
          reads.remove().get();
        }
      }
      while (!reads.isEmpty()) {
        reads.remove().get();
      }
    } finally {
      readers.shutdownNow();
    }
  }

  private void checkAndClose(StoreSnapshot snapshot, BitSet expected, SplittableRandom own) {
    try (snapshot) {
      for (int i = 0; i < 10; i++) {
        check(snapshot, expected, own);
      }
    }
  }

  private void act() {
    int action = random.nextInt(100);
    if (action < 75) {
      write();
    } else if (action < 82) {
      store.requestCheckpoint();
    } else if (action < 97) {
      for (int slices = random.nextInt(1, 1 + keyCount / 50); slices > 0; slices--) {
        store.maybeCheckpoint();
      }
    } else {
      store.checkpoint();
    }
    RowText.applied(store, ++index);
  }

  private void write() {
    BitSet next = (BitSet) rows().clone();
    long digest = store.digest();
    try (WriteTxn txn = store.write(history.size())) {
      for (int runs = random.nextInt(1, 5); runs > 0; runs--) {
        writeRun(txn, next);
        check(txn, next, random);
      }
      if (random.nextInt(8) != 0) {
        txn.commit();
      }
    }
    if (store.digest() != digest) {
      history.add(next);
    }
  }

  /** Writes or deletes neighbouring rows, or every second or third of them. */
  private void writeRun(WriteTxn txn, BitSet live) {
    int from = random.nextInt(keyCount);
    int length = 1 + random.nextInt(random.nextBoolean() ? 20 : keyCount / 3);
    int stride = Math.max(1, random.nextInt(-2, 4));
    boolean isPut = random.nextInt(5) < 2;
    for (int number = from; number < Math.min(keyCount, from + length); number += stride) {
      if (isPut) {
        txn.put(key(number), VALUE, isHistoryKept);
      } else {
        txn.delete(key(number), isHistoryKept);
      }
      live.set(number, isPut);
    }
  }

  /** Without a history the result is undefined, but the scan must not mislead other readers. */
  private void checkHistory() {
    StoreSnapshot snapshot = random.nextBoolean() ? snapshots.peekLast() : null;
    int last = snapshot == null ? history.size() - 1 : (int) snapshot.revision();
    int at = Math.max(0, last - random.nextInt(12));
    ReadTxn view = (snapshot == null ? store.past() : snapshot.past()).at(at);
    if (isHistoryKept) {
      check(view, history.get(at), random);
    } else {
      NumberedRows.scan(view, 0, keyCount, true, keyCount);
    }
  }

  private BitSet rows() {
    return history.get(history.size() - 1);
  }

  private void check(ReadTxn view, BitSet live, SplittableRandom chooser) {
    int from = chooser.nextInt(3) == 0 ? 0 : chooser.nextInt(keyCount);
    int to = chooser.nextInt(3) == 0 ? keyCount : chooser.nextInt(from, keyCount + 1);
    boolean isForward = chooser.nextBoolean();
    int limit = chooser.nextBoolean() ? keyCount : chooser.nextInt(1, 10);
    List<Integer> expected = new ArrayList<>();
    for (int i = 0; i < to - from && expected.size() < limit; i++) {
      int number = isForward ? from + i : to - 1 - i;
      if (live.get(number)) {
        expected.add(number);
      }
    }
    boolean isLong = chooser.nextBoolean();
    assertThat(NumberedRows.scan(view, from, to, isForward, limit, isLong)).isEqualTo(expected);
  }
}
