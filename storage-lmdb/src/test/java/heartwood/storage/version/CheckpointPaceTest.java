package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.RowText.applied;
import static heartwood.storage.version.RowText.put;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Applied;
import heartwood.storage.Tables;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.history.ChangeList;
import heartwood.storage.history.RunTables;
import heartwood.storage.history.StampList;
import heartwood.storage.memory.MemoryTables;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A checkpoint must end before writes have to wait for it. */
class CheckpointPaceTest {
  private static final int MIB = 1 << 20;

  @Test
  void checkpointSpeedsUpSoonerWhenTheOverlayIsNearlyFull() {
    try (VersionedStore store =
        VersionedStore.openStepped(
            TestVersions.latest(new MemoryTables()), KINDS, 16 * MIB, () -> Long.MAX_VALUE)) {
      put(store, 1, "a", "x".repeat(12 * MIB));
      applied(store, 1);
      assertThat(store.isBehind(0.5)).isFalse();

      put(store, 2, "b", "x".repeat(2 * MIB));
      assertThat(store.isFull()).isFalse();
      assertThat(store.isBehind(0.5)).isTrue();
    }
  }

  @Test
  void checkpointSpeedsUpWhenReplayWouldTakeTooLong() {
    try (VersionedStore store =
        VersionedStore.openStepped(
            TestVersions.latest(new MemoryTables()), KINDS, 16 * MIB, () -> Long.MAX_VALUE)) {
      store.limitOverlays(16 * MIB, 1000);
      store.addReplayNanos(600);
      applied(store, 1);
      assertThat(store.isBehind(0.5)).isFalse();

      store.addReplayNanos(200);
      assertThat(store.isBehind(0.5)).isTrue();
    }
  }

  @Test
  void checkpointsSpeedUpUntilAnAwaitedRevisionIsDurable() {
    try (VersionedStore store =
        VersionedStore.openStepped(
            TestVersions.latest(new MemoryTables()), KINDS, 16 * MIB, () -> Long.MAX_VALUE)) {
      put(store, 1, "a", "x");
      store.requestUrgentCheckpoint(1);
      applied(store, 1);
      assertThat(store.isBehind(0.5)).isTrue();

      store.checkpoint();
      assertThat(store.isBehind(0.5)).isFalse();
    }
  }

  @Test
  void writesAreDelayedMoreAndMoreBeforeTheOverlayIsFull() {
    // The log is never durable, so the checkpoint does not advance.
    try (VersionedStore store =
        VersionedStore.open(TestVersions.latest(new MemoryTables()), KINDS, 16 * MIB, () -> 0)) {
      put(store, 1, "a", "x".repeat(8 * MIB));
      applied(store, 1);
      List<Long> delays = new ArrayList<>();

      for (int revision = 2; !store.isFull(); revision++) {
        delays.add(store.writeDelayNanos());
        put(store, revision, "b", "x".repeat(MIB));
      }

      assertThat(delays).startsWith(0L, 0L).isSorted();
      assertThat(delays.subList(1, delays.size())).hasSizeGreaterThan(4).doesNotHaveDuplicates();
    }
  }

  @Test
  void aReplayIsNotDelayed() {
    try (VersionedStore store =
        VersionedStore.open(TestVersions.latest(new MemoryTables()), KINDS, 16 * MIB, () -> 0)) {
      store.expectReplay(3);
      put(store, 1, "a", "x".repeat(8 * MIB));
      applied(store, 1);
      put(store, 2, "b", "x".repeat(5 * MIB));
      applied(store, 2);
      assertThat(store.writeDelayNanos()).isZero();

      applied(store, 3);

      assertThat(store.writeDelayNanos()).isPositive();
    }
  }

  @Test
  void theDelayFallsAsTheCheckpointAdvances() {
    assertThat(OverlayLimits.delayNanos(0.6, 0.4))
        .isPositive()
        .isLessThan(OverlayLimits.delayNanos(0.6, 0.2));
    assertThat(OverlayLimits.delayNanos(0.6, 0.6)).isZero();
    assertThat(OverlayLimits.delayNanos(50, 1)).isEqualTo(OverlayLimits.MAX_DELAY_NANOS);
  }

  @Test
  void theLimitGrowsAtOnceAndShrinksWithEachCheckpoint() {
    try (VersionedStore store =
        VersionedStore.openStepped(
            TestVersions.latest(new MemoryTables()), KINDS, 16 * MIB, () -> Long.MAX_VALUE)) {
      store.limitOverlays(32 * MIB, 0);
      put(store, 1, "a", "x".repeat(9 * MIB));
      applied(store, 1);
      assertThat(store.isCheckpointPending()).isFalse();

      store.limitOverlays(16 * MIB, 0);
      List<Long> megabytes = new ArrayList<>();
      for (int index = 2; index <= 5; index++) {
        applied(store, index);
        megabytes.add(store.overlayLimitBytes() / MIB);
        store.checkpoint();
      }

      assertThat(megabytes).containsExactly(32L, 24L, 18L, 16L);
    }
  }

  @Test
  void checkpointPauseEndsWhenWorkBecomesUrgent() {
    Tables unchecked = new MemoryTables();
    VersionedStore.initialize(unchecked, new Applied(0, 0, 0, 0, 0, new byte[0]));
    CheckedTables tables = new CheckedTables(unchecked);
    CheckpointDriver driver =
        new CheckpointDriver(
            tables,
            new RunTables(tables),
            new ChangeList(tables),
            new StampList(tables),
            KINDS,
            true,
            () -> 0,
            Preloader.NONE);
    AtomicInteger checks = new AtomicInteger();

    new CheckpointThread(driver, done -> false)
        .rest(TimeUnit.SECONDS.toNanos(30), () -> checks.incrementAndGet() == 3);

    assertThat(checks).hasValue(3);
  }
}
