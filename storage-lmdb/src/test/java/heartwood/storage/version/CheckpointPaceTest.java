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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A checkpoint must end before writes have to wait for it. */
class CheckpointPaceTest {
  private static final int MIB = 1 << 20;

  @Test
  void checkpointSpeedsUpSoonerWhenTheOverlayIsNearlyFull() {
    try (VersionedStore store =
        VersionedStore.openStepped(new MemoryTables(), KINDS, 16 * MIB, () -> Long.MAX_VALUE)) {
      put(store, 1, "a", "x".repeat(12 * MIB));
      applied(store, 1);
      assertThat(store.isBehind(0.5)).isFalse();

      put(store, 2, "b", "x".repeat(2 * MIB));
      assertThat(store.isFull()).isFalse();
      assertThat(store.isBehind(0.5)).isTrue();
    }
  }

  @Test
  void checkpointPauseEndsWhenWorkBecomesUrgent() {
    Tables unchecked = new MemoryTables();
    VersionedStore.initialize(unchecked, new Applied(0, 0, 0, 0, 0, new byte[0]));
    Tables tables = new CheckedTables(unchecked);
    CheckpointDriver driver =
        new CheckpointDriver(
            tables,
            new RunTables(tables),
            new ChangeList(tables),
            new StampList(tables),
            KINDS,
            true,
            () -> 0);
    AtomicInteger checks = new AtomicInteger();

    new CheckpointThread(driver, done -> false)
        .rest(TimeUnit.SECONDS.toNanos(30), () -> checks.incrementAndGet() == 3);

    assertThat(checks).hasValue(3);
  }
}
