package heartwood.server.admin.status;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.NodeReport.DiskForecast;
import java.time.Duration;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DiskTrendTest {
  private static final int DAY = 24 * 60;

  private final DiskTrend trend = new DiskTrend();

  @Test
  void forecastIsUnknownForAQuarterOfAnHour() {
    assertThat(after(15, minute -> 1000)).isNull();
    assertThat(after(1, minute -> 1000)).isEqualTo(new DiskForecast(15 * 60_000, -1));
  }

  @Test
  void compactionsDoNotHideASteadyLoss() {
    DiskForecast forecast =
        after(2 * DAY, minute -> (12L * DAY - minute) * 100 - minute % 10 * 500L);

    assertThat(fullIn(forecast)).isBetween(Duration.ofHours(238), Duration.ofHours(242));
  }

  @Test
  void suddenGrowthCountsBeforeItShowsInTheTrendOfTheDay() {
    after(DAY, minute -> 180_000);

    assertThat(fullIn(after(61, minute -> 180_000 - minute * 1000L))).hasHours(2);
  }

  @Test
  void enlargedDiskBeginsANewTrend() {
    after(DAY, minute -> 5000 - minute);

    assertThat(fullIn(after(61, minute -> 60 + 10L * DAY - minute))).hasDays(10);
  }

  private static Duration fullIn(@Nullable DiskForecast forecast) {
    return Duration.ofMillis(requireNonNull(forecast).fullInMillis());
  }

  private @Nullable DiskForecast after(int minutes, IntToLongFunction headroomAt) {
    DiskForecast forecast = null;
    for (int second = 0; second < minutes * 60; second++) {
      forecast = trend.add(headroomAt.applyAsLong(second / 60));
    }
    return forecast;
  }
}
