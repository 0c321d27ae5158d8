package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.RowText.keyText;
import static heartwood.storage.version.RowText.put;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Applied;
import heartwood.storage.Past;
import heartwood.storage.StoredRow;
import heartwood.storage.Tables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The changes and the stamps of revisions. */
abstract class TimelineContract extends StoreContract {
  /** The last of these entries and the next one share a stamp. */
  private static final int OLD_ENTRIES = 41;

  /** More entries for one checkpoint, enough for several slices of stamps and of changes. */
  private static final int ENTRIES = 331;

  TimelineContract(TestTables source) {
    super(source);
  }

  @Test
  void changesOfALargeRevisionAreSkippedWithoutReadingThem() {
    VersionedStore store = store();
    writeEntry(store, 1);
    String[] rows = new String[2 * 5000];
    Arrays.setAll(rows, i -> i % 2 == 0 ? "k" + (10_000 + i / 2) : "v");
    put(store, 2, rows);
    writeEntry(store, 3);

    for (int round = 0; round < 2; round++) {
      try (Past.Changes walk = store.past().changes(1, 3)) {
        long skipped = walk.skip(4500);

        assertThat(skipped).isBetween(3500L, 4500L);
        assertThat(walk.next()).isTrue();
        assertThat(keyText(walk.key())).isEqualTo("k" + (10_000 + skipped));
      }
      store.checkpoint();
    }
  }

  /** Covers changes and stamps, and those that were deleted in the meantime. */
  @Test
  void crashAfterAnySliceLosesOnlyTheUnfinishedCheckpoint() {
    List<String> whole = wholeTimeline();
    int slices = 0;
    for (boolean isWhole = false; !isWhole; slices++) {
      VersionedStore store = store();
      writeOldEntries(store);
      List<String> before = timeline(store.past(), OLD_ENTRIES);
      writeNewEntries(store);
      isWhole = writeSlices(store, slices);
      store = crash(store);

      if (!isWhole) {
        assertThat(store.applied().index()).isEqualTo(OLD_ENTRIES);
        assertThat(timeline(store.past(), OLD_ENTRIES))
            .as("after slice %s", slices)
            .isEqualTo(before);
        writeNewEntries(store); // As in a replay of the log.
        store.checkpoint();
        assertThat(timeline(store.past(), ENTRIES)).isEqualTo(whole);
        store = crash(store);
      }
      assertThat(timeline(store.past(), ENTRIES)).as("after slice %s", slices).isEqualTo(whole);
      closeAll();
    }
    assertThat(slices).as("slices for rows, changes, stamps and deletions").isGreaterThan(20);
  }

  /** All of them are in the sealed overlay, and some are already in the tables. */
  @Test
  void readersSeeEachChangeAndTimestampOnceDuringACheckpoint() {
    int slices = 0;
    for (boolean isWhole = false; !isWhole; slices++) {
      VersionedStore store = store();
      writeOldEntries(store);
      writeNewEntries(store);
      List<String> timeline = timeline(store.past(), ENTRIES);
      for (int i = 0; i < slices; i++) {
        assertThat(store.maybeCheckpoint()).isTrue();
        store.refresh();
      }
      isWhole = !store.isCheckpointPending();
      if (!isWhole) {
        assertThat(timeline(store.past(), ENTRIES)).as("slice %s", slices).isEqualTo(timeline);
        try (StoreSnapshot snapshot = store.snapshot()) {
          String when = "taken after slice " + slices;
          assertThat(timeline(snapshot.past(), ENTRIES)).as(when).isEqualTo(timeline);
          store.checkpoint();
          assertThat(timeline(snapshot.past(), ENTRIES)).as(when).isEqualTo(timeline);
        }
      }
      closeAll();
    }
  }

  /** The horizon is derived from it, so it must not depend on how far a node's checkpoint is. */
  @Test
  void theRevisionThatKeepsSomeBytesIsTheSameAfterEachSlice() {
    VersionedStore store = store();
    writeOldEntries(store);
    writeNewEntries(store);
    List<Long> expected = revisionsKeeping(store.past());

    while (store.maybeCheckpoint()) {
      store.refresh();
      assertThat(revisionsKeeping(store.past())).isEqualTo(expected);
    }
  }

  private static List<Long> revisionsKeeping(Past past) {
    return LongStream.range(0, 100).mapToObj(i -> past.revisionKeeping(200 * i)).toList();
  }

  /** Entries without writes, as in a cluster that only serves reads. They leave only stamps. */
  @Test
  void checkpointWithOnlyTimestampsIsRolledBackToo() {
    VersionedStore store = store();
    for (int revision = 1; revision < 100; revision++) {
      store.applied(new Applied(revision, 1, revision, 1000 + revision, 0, new byte[0]));
    }
    store.requestCheckpoint();
    store.applied(new Applied(100, 1, 100, 1100, 0, new byte[0]));
    assertThat(store.maybeCheckpoint()).isTrue();
    assertThat(store.maybeCheckpoint()).isTrue();
    assertThat(store.isCheckpointPending()).isTrue();

    store = crash(store);

    assertThat(store.applied().index()).isZero();
    assertThat(store.past().revisionAt(Long.MAX_VALUE)).isZero();
    store.applied(new Applied(1, 1, 1, 1000, 0, new byte[0]));
    store.checkpoint();
    store = crash(store);
    assertThat(store.past().revisionAt(Long.MAX_VALUE)).isEqualTo(1);
  }

  @Test
  void compactionKeepsUpWithWrites() {
    Tables tables = tables();
    VersionedStore store =
        kept(
            VersionedStore.openStepped(
                TestVersions.latest(tables), KINDS, LIMIT, durableLogIndex::get));
    for (int i = 1; i <= 300; i++) {
      writeEntry(store, i);
      if (i > 200) {
        store.raiseHorizon(i - 10); // The horizon suddenly moves forward.
      }
      if (i % 2 == 0) {
        store.checkpoint();
      }
      for (String name : List.of("changes", "stamps", "times")) {
        long rows = StoredRow.allOf(tables, name).size();
        if (i == 200) {
          assertThat(rows).as(name).isEqualTo(100);
        } else if (i > 204) {
          assertThat(rows).as(name).isLessThanOrEqualTo(8);
        }
      }
    }
  }

  private List<String> wholeTimeline() {
    VersionedStore store = store();
    writeOldEntries(store);
    writeNewEntries(store);
    store.checkpoint();
    List<String> timeline = timeline(store.past(), ENTRIES);
    close(store);
    return timeline;
  }

  /** Writes many small segments, of which the next checkpoint may delete the first. */
  private static void writeOldEntries(VersionedStore store) {
    for (int i = 1; i <= OLD_ENTRIES; i++) {
      if (i == OLD_ENTRIES) {
        store.raiseHorizon(11);
      }
      writeEntry(store, i);
      if (i <= 20 || i == OLD_ENTRIES) {
        store.checkpoint();
      }
    }
  }

  /** Writes several slices of changes and stamps. The horizon must be above the first of them. */
  private static void writeNewEntries(VersionedStore store) {
    for (int i = OLD_ENTRIES + 1; i <= ENTRIES; i++) {
      if (i == ENTRIES) {
        store.raiseHorizon(OLD_ENTRIES - 5);
        store.requestCheckpoint();
      }
      writeEntry(store, i);
    }
  }

  /** Every two entries share a stamp, and so do the last old one and the first new one. */
  private static void writeEntry(VersionedStore store, int number) {
    put(store, number, "k" + number % 7, "value" + number, "k" + number % 5 + "more", "x");
    store.applied(new Applied(number, 1, number, stampOf(number), store.digest(), new byte[0]));
  }

  private static long stampOf(long entry) {
    return 1000 + (entry + 1) / 2;
  }

  /** All stamps and changes of a history, from its horizon to a revision. */
  private static List<String> timeline(Past past, int to) {
    List<String> timeline = new ArrayList<>();
    long horizon = past.horizon();
    for (int at = (int) horizon; at <= to; at++) {
      long revisionAt = past.revisionAt(stampOf(at));
      timeline.add(at + ": " + past.stampOf(at) + " " + past.writtenBytes(at) + " " + revisionAt);
    }
    try (Past.Changes walk = past.changes(horizon, to)) {
      while (walk.next()) {
        timeline.add(walk.revision() + " " + keyText(walk.key()));
      }
    }
    return timeline;
  }
}
