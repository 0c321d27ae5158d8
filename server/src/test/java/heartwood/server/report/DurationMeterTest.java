package heartwood.server.report;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.NodeReport.Percentiles;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class DurationMeterTest {
  private final DurationMeter meter = new DurationMeter();

  @Test
  void percentilesForgetEarlierSeconds() {
    meter.record(MICROSECONDS.toNanos(200), 10);
    meter.sample();

    meter.record(MICROSECONDS.toNanos(40), 3);
    meter.sample();

    assertThat(meter.lastSecond()).isEqualTo(new Percentiles(0.04, 0.04, 0.04));
    assertThat(meter.totals().upTo()).startsWith(3, 3, 13, 13);
  }

  @Test
  void sampleTakesNoLock() {
    meter.record(1);

    synchronized (meter) {
      assertThat(CompletableFuture.runAsync(meter::sample)).succeedsWithin(Duration.ofSeconds(10));
    }

    assertThat(meter.totals().count()).isEqualTo(1);
  }

  @Test
  void samplesBesideAWriterCountEachDurationOnce() {
    int count = 500_000;
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < count; i++) {
                meter.record(MICROSECONDS.toNanos(i));
              }
            });
    while (!writer.isDone()) {
      meter.sample();
    }

    meter.record(0);
    meter.sample();

    assertThat(meter.totals().count()).isEqualTo(count + 1);
  }
}
