package heartwood.server.disk.directory;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.StrictStore;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.Applied;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.StoreSnapshot;
import heartwood.storage.version.VersionedStore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CheckpointScheduleTest {
  private static final long MB = 1 << 20;
  private static final byte[] KEY = {3, 0};

  /** Of version 0, because an upgrade requests a checkpoint. */
  @AutoClose private final VersionedStore store = StrictStore.stepped(128 * MB, 0);

  private ServerConfig config = ServerConfig.defaults();
  private long overlayBytes = 128 * MB;
  private long diskBytes = 100_000 * MB;
  private long logBytes;
  private long trimmedLogBytes;
  private long readCount;
  private long nowNanos;
  private final CheckpointSchedule schedule =
      new CheckpointSchedule(
          () -> config,
          () -> store,
          () -> overlayBytes,
          () -> diskBytes,
          bytes -> logBytes = bytes,
          bytes -> trimmedLogBytes = bytes,
          () -> readCount,
          () -> nowNanos);

  @Test
  void theLogShrinksWithTheDiskUnlessItsSizeIsGiven() {
    diskBytes = 2400 * MB;
    lookAfter(1);
    assertThat(logBytes).isEqualTo(150 * MB);

    config = config.with(Directives.LOG_MAX_BYTES, 256 * MB);
    lookAfter(1);
    assertThat(logBytes).isEqualTo(256 * MB);
  }

  @Test
  void theLogGrowsWithTheOverlayUnlessItsSizeIsGiven() {
    lookAfter(1);
    assertThat(logBytes).isEqualTo(256 * MB);

    overlayBytes = 700 * MB;
    lookAfter(1);
    lookAfter(1);
    assertThat(store.overlayLimitBytes()).isEqualTo(700 * MB);
    assertThat(logBytes).isEqualTo(700 * MB);

    config = config.with(Directives.LOG_MAX_BYTES, 256 * MB);
    lookAfter(1);
    assertThat(logBytes).isEqualTo(256 * MB);
  }

  @Test
  void aGrownLogIsTrimmedOnlyWhileTheNodeIsIdle() {
    overlayBytes = 700 * MB;
    write(0);
    lookAfter(0);
    lookAfter(29);
    assertThat(trimmedLogBytes).isGreaterThan(logBytes);

    lookAfter(1);
    assertThat(trimmedLogBytes).isEqualTo(256 * MB);
    assertThat(logBytes).isEqualTo(700 * MB);

    write(0);
    lookAfter(0);
    assertThat(trimmedLogBytes).isGreaterThan(logBytes);
  }

  @Test
  void anIdleNodeCheckpointsOnce() {
    write(0);
    lookAfter(0);
    lookAfter(29);
    write(0);
    lookAfter(29);
    assertThat(store.checkpointCount()).isZero();

    lookAfter(30);
    assertThat(store.durable().index()).isEqualTo(2);

    lookAfter(60);
    write(0);
    lookAfter(0);
    assertThat(store.checkpointCount()).isOne();
  }

  @Test
  void anIdleNodeFreesItsOverlaysButNotThoseOfAnOpenSnapshot() {
    fillOverlay();
    store.requestCheckpoint();
    lookAfter(0);
    fillOverlay();
    lookAfter(0);
    lookAfter(29);
    assertThat(store.heldOverlayBytes()).isGreaterThan(4 * MB);

    try (StoreSnapshot snapshot = store.snapshot()) {
      lookAfter(1);
      lookAfter(0);
      assertThat(store.heldOverlayBytes()).isLessThan(MB);
      assertThat(store.read().get(KEY)).extracting(Row::born).isEqualTo(40L);

      write(0);
      assertThat(store.read().get(KEY)).extracting(Row::born).isEqualTo(41L);
      assertThat(snapshot.get(KEY)).extracting(Row::born).isEqualTo(40L);
    }
  }

  @Test
  void memoryReturnsAfterAPeakWhileAFewWritesGoOn() {
    for (int second = 0; second < 40; second++) {
      write(0, new byte[500_000]);
      lookAfter(1);
    }
    assertThat(store.checkpointCount()).as("large writes are a load, however few").isZero();

    for (int second = 0; second < 100; second++) {
      write(0);
      lookAfter(1);
    }

    assertThat(store.heldOverlayBytes()).isLessThan(2 * MB);
    assertThat(store.isAtRest()).isTrue();
    assertThat(store.checkpointCount()).isOne();
    assertThat(store.read().get(KEY)).extracting(Row::born).isEqualTo(140L);
  }

  @Test
  void writesThatTheScheduleHasNotSeenYetAreNotFreed() {
    lookAfter(0);
    lookAfter(30);

    fillOverlay();
    store.refresh();

    assertThat(store.read().get(KEY)).extracting(Row::born).isEqualTo(20L);
  }

  @Test
  void manyReadsKeepTheLastOverlayButAFewDoNot() {
    fillOverlay();
    lookAfter(0);
    readCount += 1000;
    lookAfter(30);
    lookAfter(29);
    assertThat(store.heldOverlayBytes()).isGreaterThan(2 * MB);

    readCount += 10;
    lookAfter(1);
    assertThat(store.heldOverlayBytes()).isLessThan(MB);
  }

  @Test
  void slowEntriesAreCheckpointedHoweverLittleTheyWrite() {
    lookAfter(0);
    write(8);
    assertThat(store.isCheckpointPending()).isFalse();

    write(2);
    assertThat(store.replayNanos()).isEqualTo(SECONDS.toNanos(10));
    lookAfter(0);

    assertThat(store.durable().index()).isEqualTo(2);
    assertThat(store.replayNanos()).isZero();
  }

  @Test
  void zeroTurnsBothTimesOff() {
    config =
        config.with(Directives.REPLAY_MAX_SECONDS, 0).with(Directives.CHECKPOINT_IDLE_SECONDS, 0);
    lookAfter(0);

    write(1000);
    lookAfter(0);
    lookAfter(1000);

    assertThat(store.checkpointCount()).isZero();
  }

  /** Writes over 2 MB in 20 revisions. */
  private void fillOverlay() {
    for (int i = 0; i < 20; i++) {
      write(0, new byte[120_000]);
    }
  }

  private void write(int seconds) {
    write(seconds, new byte[] {1});
  }

  /** Applies an entry that writes one row and takes this long. */
  private void write(int seconds, byte[] value) {
    long index = store.applied().index() + 1;
    try (WriteTxn txn = store.write(index)) {
      txn.put(KEY, value);
      txn.commit();
    }
    store.addReplayNanos(SECONDS.toNanos(seconds));
    store.applied(new Applied(index, 1, index, index, store.digest(), new byte[0]));
  }

  /** Lets the schedule look, and then does the work of the node's other threads. */
  private void lookAfter(int seconds) {
    nowNanos += SECONDS.toNanos(seconds);
    schedule.refresh();
    store.refresh();
    while (store.maybeCheckpoint()) {}
  }
}
