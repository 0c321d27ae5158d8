package heartwood.server.disk.export;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.Directives;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.export.SaveSchedule.Counts;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SaveScheduleTest {
  private static final long NEVER = -1;

  private final SaveSchedule schedule = new SaveSchedule(0);

  @Test
  void aSavePointNeedsItsTimeAndItsChanges() {
    assertThat(dueSecond("300 1 60 100", 99, 0)).isEqualTo(300);
    assertThat(dueSecond("300 1 60 100", 100, 0)).isEqualTo(60);
    assertThat(dueSecond("1 0", 0, 0)).isEqualTo(NEVER);
    assertThat(dueSecond("", 100, 1)).isEqualTo(NEVER);
  }

  @Test
  void savesTakeATwentiethOfTheTimeButOneFlushNeedNotWait() {
    schedule.onEnded(new Counts(1, 0), null, 0, 2000);
    assertThat(dueSecond("1 1", 2, 0)).isEqualTo(40);
    assertThat(dueSecond("900 1", 2, 1)).isZero();

    schedule.onEnded(new Counts(2, 1), null, 2000, 3000);
    assertThat(dueSecond("900 1", 3, 2)).isEqualTo(22);
  }

  @Test
  void aFailedSaveIsRepeated() {
    schedule.onEnded(new Counts(1, 0), "ERR", 1000, 1000);

    assertThat(dueSecond("1 1", 1, 0)).isEqualTo(6);
  }

  @Test
  void theAppendOnlyFileFollowsWithoutSavePoints() {
    ServerConfig config = ServerConfig.defaults().with(Directives.SAVE, "");
    for (String mode : new String[] {"yes", "no"}) {
      DumpSettings settings = new DumpSettings(config.with(Directives.APPENDONLY, mode));

      assertThat(schedule.isDue(settings.forAppendOnlyFile(), new Counts(1, 0), 60_000))
          .isEqualTo(mode.equals("yes"));
    }
  }

  @Test
  void manyGigabytesADayAreNoticedButOneLargeMinuteIsNot() {
    ExportRate rate = new ExportRate();
    assertThat(rate.isHighAfter(200 << 20, 0)).isFalse();

    boolean isHigh = false;
    for (int minute = 1; minute <= 60; minute++) { // This is 28 GB a day.
      isHigh = rate.isHighAfter(20 << 20, minute * 60_000L);
    }

    assertThat(isHigh).isTrue();
    assertThat(rate.isHighAfter(0, 180 * 60_000L)).isFalse();
  }

  private long dueSecond(String points, long changes, long flushes) {
    DumpSettings settings = new DumpSettings(ServerConfig.defaults().with(Directives.SAVE, points));
    return LongStream.range(0, 1000)
        .filter(second -> schedule.isDue(settings, new Counts(changes, flushes), 1000 * second))
        .findFirst()
        .orElse(NEVER);
  }
}
