package heartwood.storage.history;

import static heartwood.testsupport.Texts.latin1;
import static heartwood.testsupport.Texts.remaining;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Hash64;
import heartwood.storage.Row;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import heartwood.storage.memory.MemoryTables;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares runs with a plain list of all versions. */
class RunsTest {
  private static final long STEP_BYTES = 8 << 10;

  private final MemoryTables tables = new MemoryTables();
  private final RunTables runTables = new RunTables(tables);

  /** The expected contents of the runs. */
  private Floors floors = new Floors();

  private HistoryWriter writer = new HistoryWriter(tables, runTables, this::walk, STEP_BYTES);
  private final SplittableRandom random = new SplittableRandom(Long.getLong("seed", 5));

  private record Version(String key, long born, long died, String value) {}

  private final List<Version> all = new ArrayList<>();

  /** The revision of the present version of each key, which is not in the runs. */
  private final Map<String, Long> alive = new TreeMap<>();

  private long revision;
  private long horizon;

  @Test
  void lookupsOfOneKeyInARowFindEachOfItsVersions() {
    checkpoint(600);

    try (TablesReader reader = tables.read();
        RunReader runs = runTables.reader(reader)) {
      for (Version each : all) {
        byte[] key = latin1(each.key);
        for (Version other : all.stream().filter(any -> any.key.equals(each.key)).toList()) {
          for (Version wanted : List.of(each, other)) {
            assertThat(runs.find(key, Hash64.hash(0, key), wanted.born))
                .extracting(row -> text(row.value()))
                .isEqualTo(wanted.value);
          }
        }
      }
    }
  }

  @Test
  @Tag("long")
  void oldVersionsAreReadableAfterMergesRestartsAndCompaction() {
    int merges = 0;
    for (int checkpoint = 0; checkpoint < 60; checkpoint++) {
      checkpoint(random.nextInt(10) == 0 ? 0 : random.nextInt(1, 600));
      if (random.nextInt(6) == 0) {
        writer =
            new HistoryWriter(
                tables, runTables, this::walk, STEP_BYTES); // A merge in progress is lost.
      }
      if (checkpoint >= 12) {
        writer.startWideBlocks(); // Plain runs remain, and are merged with compressed ones.
      }
      while (random.nextInt(5) > 0 && writer.mergeStep(horizon)) {
        merges++;
      }
      if (random.nextInt(5) == 0) {
        horizon += random.nextLong(revision - horizon + 1) / 3;
      }
      check();
    }
    assertThat(merges).isGreaterThan(20);
    assertThat(writer.stats().runCount()).isLessThan(RunPolicy.CROWDED);
  }

  @Test
  void aRunBelowTheHorizonIsDropped() {
    checkpoint(500);
    long first = lastDeath();
    checkpoint(500);
    assertThat(writer.stats().runCount()).isEqualTo(2);

    horizon = first - 1;
    checkpoint(0);
    assertThat(writer.stats().runCount()).isEqualTo(2);
    horizon = first;
    checkpoint(0);
    assertThat(writer.stats().runCount()).isEqualTo(1);
    horizon = revision;
    checkpoint(0);
    assertThat(writer.stats().byteCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbandonedMergeLeavesNoRows(boolean isRestarted) {
    for (int i = 0; i < RunPolicy.FAN_IN; i++) {
      checkpoint(500);
    }
    assertThat(writer.mergeStep(horizon)).isTrue();
    if (isRestarted) {
      writer = new HistoryWriter(tables, runTables, this::walk, STEP_BYTES);
    }

    horizon = revision;
    checkpoint(0);

    try (TablesView view = tables.read()) {
      for (int slot = 0; slot < RunTables.SLOTS; slot++) {
        try (TableCursor rows = view.cursor(runTables.slot(slot))) {
          assertThat(rows.first()).as("table %d has rows", slot).isFalse();
        }
      }
    }
  }

  /** Writes wait for checkpoints, so they would wait for the whole merge too. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void aForcedMergeIsSpreadOverSeveralCheckpoints(boolean isCompressed) {
    if (isCompressed) {
      writer.startWideBlocks();
    }
    long mostBytes = 0;
    for (int i = 0; i < RunTables.SLOTS + RunPolicy.FAN_IN; i++) {
      long before = writer.stats().mergedBytes();
      while (writer.mustMerge()) {
        writer.mergeStep(horizon);
      }
      mostBytes = Math.max(mostBytes, writer.stats().mergedBytes() - before);
      checkpoint(500);
    }

    long runBytes = writer.stats().byteCount() / (RunTables.SLOTS + RunPolicy.FAN_IN);
    assertThat(mostBytes).isBetween(1L, runBytes * RunPolicy.FAN_IN / 2);
    check();
  }

  @Test
  void revisionsWithoutOldVersionsDoNotKeepARunAlive() {
    checkpoint(500);
    long last = lastDeath();
    revision += 100;
    horizon = last;

    checkpoint(0);

    assertThat(writer.stats().runCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void floorsRemoveExactlyTheVersionsThatTheyCover(boolean isCompressed) {
    if (isCompressed) {
      writer.startCompressing();
    }
    for (int i = 0; i < 5; i++) {
      checkpoint(400);
    }
    long middle = all.get(all.size() / 2).died;
    Floors floors = new Floors();
    floors.add(latin1("key 1."), middle);
    floors.add(latin1("key 2"), lastDeath()); // All keys with this prefix.
    setFloors(floors);
    assertThat(all).anyMatch(each -> isCovered(each, middle));

    mergeAll();

    all.removeIf(each -> isCovered(each, middle));
    assertThat(stored()).isEqualTo(all.size());
    for (int i = 0; i < 20; i++) {
      check();
    }
    assertThat(writer.wantsMerge()).isFalse();
  }

  /** Otherwise checkpoints would wait until a whole run has been read. */
  @Test
  void aMergeThatDropsEverythingWorksInStepsToo() {
    checkpoint(4000);
    long expected = writer.stats().byteCount() / STEP_BYTES;
    assertThat(expected).isGreaterThan(5);
    Floors floors = new Floors();
    floors.add(latin1("key"), lastDeath());
    setFloors(floors);
    int steps = 0;
    while (writer.wantsMerge()) {
      writer.mergeStep(horizon);
      steps++;
    }

    assertThat(steps).as("some blocks have large values").isGreaterThan((int) expected / 2);
    assertThat(stored()).isZero();
  }

  private static boolean isCovered(Version each, long floor) {
    return each.key.startsWith("key 2") || (each.key.equals("key 1.") && each.died <= floor);
  }

  @Test
  void aRunWithoutCoveredVersionsIsNotRewritten() {
    checkpoint(300);
    Floors floors = new Floors();
    floors.add(latin1("nobody"), revision);
    floors.add(latin1("key 0."), all.get(0).died - 1);
    long before = writer.stats().mergedBytes();
    setFloors(floors);

    mergeAll();

    assertThat(writer.stats().mergedBytes()).isEqualTo(before);
  }

  /** The merge in progress does not know the new floors, so its result is searched again. */
  @Test
  void floorsSetDuringAMergeApplyToItsResult() {
    for (int i = 0; i < RunPolicy.FAN_IN; i++) {
      checkpoint(300);
    }
    assertThat(writer.mergeStep(horizon)).isTrue();
    Floors floors = new Floors();
    floors.add(latin1("key"), lastDeath());
    setFloors(floors);

    mergeAll();

    assertThat(stored()).isZero();
  }

  @Test
  void aRestartContinuesToRemoveCoveredVersions() {
    for (int i = 0; i < 3; i++) {
      checkpoint(300);
    }
    Floors floors = new Floors();
    floors.add(latin1("key"), lastDeath());
    setFloors(floors);
    assertThat(writer.mergeStep(horizon)).isTrue();

    writer = new HistoryWriter(tables, runTables, this::walk, STEP_BYTES);
    setFloors(floors);
    mergeAll();

    assertThat(stored()).isZero();
  }

  private void mergeAll() {
    while (writer.wantsMerge()) {
      writer.mergeStep(horizon);
    }
  }

  private long stored() {
    return writer.stats().versionCount();
  }

  private long lastDeath() {
    return all.stream().mapToLong(Version::died).max().orElseThrow();
  }

  @Test
  void aMergeWhoseSourceIsDroppedIsGivenUp() {
    for (int i = 0; i < RunPolicy.FAN_IN; i++) {
      checkpoint(300);
    }
    assertThat(writer.mergeStep(horizon)).isTrue();
    assertThat(writer.stats().runCount()).isEqualTo(RunPolicy.FAN_IN);

    horizon = lastDeath() - 1;
    checkpoint(0);

    assertThat(writer.wantsMerge()).isFalse();
    check();
  }

  /** Writes a checkpoint in which this number of versions dies. */
  private void checkpoint(int deaths) {
    List<Version> died = new ArrayList<>();
    for (int i = 0; i < deaths; i++) {
      String key = randomKey();
      Long born = alive.get(key);
      revision++;
      if (born != null) {
        String value = "v".repeat(random.nextInt(40) == 0 ? 9000 : random.nextInt(120)) + revision;
        died.add(new Version(key, born, revision, value));
      }
      if (random.nextInt(5) == 0) {
        alive.remove(key);
      } else {
        alive.put(key, revision);
      }
    }
    all.addAll(died);
    died.sort(
        Comparator.comparing((Version each) -> latin1(each.key), Arrays::compareUnsigned)
            .thenComparing(Version::died));
    while (writer.mustMerge()) {
      writer.mergeStep(horizon);
    }
    try (TablesWriter txn = tables.write()) {
      for (Version each : died) {
        ByteBuffer value = ByteBuffer.wrap(latin1(each.value));
        writer.add(txn, latin1(each.key), each.born, each.died, value);
      }
      writer.endCheckpoint(txn, horizon);
      txn.commit();
    }
  }

  private void check() {
    try (TablesReader reader = tables.read();
        RunReader runs = runTables.reader(reader)) {
      long at =
          random.nextInt(3) == 0 ? horizon : horizon + random.nextLong(revision - horizon + 1);
      TreeMap<String, String> expected = new TreeMap<>();
      for (Version each : all) {
        if (each.born <= at && each.died > at) {
          expected.put(each.key, each.value + "@" + each.born);
        }
      }
      TreeMap<String, String> forward = new TreeMap<>();
      TreeMap<String, String> backward = new TreeMap<>();
      for (RunWalk walk : runs.walks(at)) {
        try (walk) {
          for (boolean on = walk.seek(new byte[0]); on; on = walk.next()) {
            if (walk.isVisible()) {
              forward.put(text(walk.key()), text(walk.value()) + "@" + walk.born());
            }
          }
          for (boolean on = walk.seekBefore(new byte[0]); on; on = walk.previous()) {
            if (walk.isVisible()) {
              backward.put(text(walk.key()), text(walk.value()) + "@" + walk.born());
            }
          }
        }
      }
      assertThat(forward).isEqualTo(expected);
      assertThat(backward).isEqualTo(expected);
      for (int i = 0; i < 40; i++) {
        String key = randomKey();
        Long born = alive.get(key);
        if (born == null || born > at) { // Otherwise the present version counts, not the runs.
          assertThat(found(runs, key, at)).isEqualTo(expected.get(key));
        }
        long to = at + random.nextLong(revision - at + 1);
        assertThat(versions(runs, key, at, to)).isEqualTo(expectedVersions(key, at, to));
      }
    }
  }

  private static @Nullable String found(RunReader runs, String key, long at) {
    Row row = runs.find(latin1(key), Hash64.hash(0, latin1(key)), at);
    return row == null ? null : text(row.value()) + "@" + row.born();
  }

  private static List<String> versions(RunReader runs, String key, long from, long to) {
    List<String> found = new ArrayList<>();
    try (VersionWalk walk = runs.versions(latin1(key), Hash64.hash(0, latin1(key)), from, to)) {
      while (walk.next()) {
        if (walk.born() <= to) {
          found.add(text(walk.value()) + "@" + walk.born() + "-" + walk.died());
        }
      }
    }
    return found;
  }

  private List<String> expectedVersions(String key, long from, long to) {
    List<String> expected = new ArrayList<>();
    for (int i = all.size() - 1; i >= 0; i--) {
      Version each = all.get(i);
      if (each.key.equals(key) && each.born <= to && each.died > from) {
        expected.add(each.value + "@" + each.born + "-" + each.died);
      }
    }
    return expected;
  }

  @Test
  void bloomFilterHasNoFalseNegativesAndFewFalsePositives() {
    KeyFilter filter = new KeyFilter(10_000);
    for (int i = 0; i < 10_000; i++) {
      filter.add(Hash64.hash(0, latin1("has " + i)));
    }
    ByteBuffer copy = ByteBuffer.allocate(filter.byteCount());
    filter.copyTo(0, copy);
    KeyFilter read = KeyFilter.of(copy.flip());
    int wrong = 0;
    for (int i = 0; i < 10_000; i++) {
      assertThat(read.mayHold(Hash64.hash(0, latin1("has " + i)))).isTrue();
      wrong += read.mayHold(Hash64.hash(0, latin1("has not " + i))) ? 1 : 0;
    }
    assertThat(wrong).isLessThan(400);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 8, 11})
  void theFilterOfALargeMergeShrinksToItsKeys(int overestimate) {
    long[] hashes = random.longs(200_000).toArray();
    KeyFilterBuilder builder = new KeyFilterBuilder((long) overestimate * hashes.length);
    Arrays.stream(hashes).forEach(builder::add);

    KeyFilter filter = builder.build();

    assertThat(Arrays.stream(hashes).allMatch(filter::mayHold)).isTrue();
    assertThat(filter.capacity()).isBetween(200_000L, 250_000L);
    assertThat(random.longs(10_000).filter(filter::mayHold).count()).isLessThan(400);
  }

  @Test
  void onlyNeighboursOfOneLevelAreMergedUpToASizeLimit() {
    assertThat(RunPolicy.choose(list(0, 0, 0, 0, 0, 0, 0), Long.MAX_VALUE)).isEmpty();
    assertThat(RunPolicy.choose(list(0, 0, 0, 0, 0, 0, 0, 0), Long.MAX_VALUE)).hasSize(8);
    assertThat(RunPolicy.choose(list(1, 0, 0, 0, 0, 0, 0, 0), Long.MAX_VALUE)).isEmpty();
    List<Run> chosen = RunPolicy.choose(list(2, 1, 0, 0, 0, 0, 0, 0, 0, 0), Long.MAX_VALUE);
    assertThat(chosen).extracting(Run::level).containsOnly(0).hasSize(8);
    List<Run> large = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      large.add(new Run(i, i, 0, i + 1, 1, 1L << 30));
    }
    assertThat(RunPolicy.choose(new RunList(9, large), Long.MAX_VALUE)).isEmpty();
  }

  @Test
  void tooManyRunsAreMergedWhateverTheirLevels() {
    int[] levels = new int[RunPolicy.CROWDED];
    Arrays.setAll(levels, i -> i % 2);

    assertThat(RunPolicy.choose(list(levels), Long.MAX_VALUE)).hasSize(RunPolicy.FAN_IN);
  }

  private static RunList list(int... levels) {
    List<Run> runs = new ArrayList<>();
    for (int i = 0; i < levels.length; i++) {
      runs.add(new Run(i + 1, i, levels[i], i + 1, 1, 100));
    }
    return new RunList(levels.length + 1, runs);
  }

  private String randomKey() {
    return "key " + (random.nextInt(3) == 0 ? random.nextInt(3) : random.nextInt(80)) + ".";
  }

  private static String text(ByteBuffer buffer) {
    return new String(remaining(buffer), ISO_8859_1);
  }

  private void setFloors(Floors now) {
    floors = now;
    writer.searchRuns(now);
  }

  private FloorSource.Walk walk(TablesView view) {
    return new FloorSource.Walk() {
      @Override
      public boolean covers(byte[] key, long died) {
        return floors.cover(key, died);
      }

      @Override
      public void close() {}
    };
  }
}
