package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.NodeStatistics.Disk;
import heartwood.server.space.DiskSample;
import heartwood.server.space.StateSpace.Dumps;
import heartwood.storage.FileRoom;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
  private static final long MARK = 800;
  private static final long PLENTY = 1_000_000;

  private FileRoom state = new FileRoom(0, PLENTY);
  private FileRoom log = new FileRoom(0, PLENTY);
  private long unwritten;
  private int changes;
  private int wishesForPages;

  private final DiskSpace space =
      new DiskSpace(
          Path.of(""),
          freeBytes ->
              new DiskSample(
                  MARK,
                  0,
                  freeBytes,
                  Math.min(state.growableBytes(), log.growableBytes()),
                  4096,
                  state.reusableBytes(),
                  unwritten,
                  Dumps.NONE),
          () -> changes++,
          () -> wishesForPages++);

  @Test
  void deletingDataReenablesWritesWithoutShrinkingTheFile() {
    space.refresh(700);
    assertThat(space.refusal())
        .startsWith("MISCONF The leader has only 700 bytes free on the disk, and 0 free in")
        .contains("heartwood usage", "heartwood erase --delete", "history-retention");

    state = new FileRoom(150, PLENTY);
    space.refresh(700);
    assertThat(space.isLow()).as("a little more than the mark").isTrue();
    state = new FileRoom(200, PLENTY);
    space.refresh(700);

    assertThat(space.refusal()).isNull();
    assertThat(changes).isEqualTo(2);
  }

  @Test
  void headroomCountsFreePagesUpToTheThreshold() {
    state = new FileRoom(100, PLENTY);

    space.refresh(MARK + 50);
    assertThat(space.disk()).isEqualTo(new Disk(MARK + 50, 150, false));
    space.refresh(MARK - 101);
    assertThat(space.disk()).isEqualTo(new Disk(MARK - 101, 0, true));
  }

  @Test
  void freeStatePagesDoNotCountAsSpaceForTheLog() {
    state = new FileRoom(PLENTY, PLENTY);

    space.refresh(MARK / 8 - 1);

    assertThat(space.refusal()).contains("400 must be free outside that file");
  }

  @Test
  void noCheckpointIsRequestedWhileSpaceIsLowOrShrinking() {
    space.refresh(700);
    space.refresh(600);
    for (int i = 0; i < 10; i++) {
      space.refresh(0);
    }
    assertThat(wishesForPages).isZero();

    state = new FileRoom(200, PLENTY);
    space.refresh(0);
    assertThat(wishesForPages).isEqualTo(1);
  }

  @Test
  void unflushedDataCountsAgainstFreeSpace() {
    unwritten = 300;

    space.refresh(1000);

    assertThat(space.refusal()).contains("only 1000 bytes", "still need 300", "resume at 900");
  }

  @Test
  void theExportOfAStopMayBorrowWhatItsOldFileGivesBack() {
    DiskSample sample = new DiskSample(MARK, 80, 1000, PLENTY, 4096, 0, 0, Dumps.NONE);

    assertThat(sample.keptByExport(300)).isEqualTo(MARK + 80);
    assertThat(sample.keptByLastExport(300, 0)).isEqualTo(MARK);
    assertThat(sample.keptByLastExport(300, 200)).isEqualTo(MARK - 200);
    assertThat(sample.keptByLastExport(300, 295)).isEqualTo(80);
  }

  @Test
  void aPeriodicExportDoesNotLetTheStateGrowIntoTheSpaceOfLaterOnes() {
    DiskSample start = new DiskSample(MARK, 80, 4000, PLENTY, 4096, 0, 0, Dumps.NONE);
    DiskSample grown = new DiskSample(MARK, 80, 3000, PLENTY, 4996, 0, 0, Dumps.NONE);

    assertThat(start.keptByPeriodicExport(100, start, 3000)).isEqualTo(start.keptByExport(100));
    assertThat(grown.keptByPeriodicExport(100, start, 3000)).isEqualTo(MARK / 2 + 80 + 2900);
  }

  /** At its end every node of a cluster would stop, at about the same time. */
  @Test
  void nearlyFullMapIsReportedEarly() {
    state = new FileRoom(0, 500);
    space.refresh(PLENTY);
    assertThat(space.refusal())
        .contains("only 500 bytes left in the map of its files (a restart of the node");

    state = new FileRoom(0, PLENTY);
    log = new FileRoom(0, 500);
    space.refresh(PLENTY);
    assertThat(space.isLow()).isTrue();
  }
}
