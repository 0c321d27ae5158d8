package heartwood.server.net;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.StandingWarnings;
import org.junit.jupiter.api.Test;

class ClientLoopLoadTest {
  private final StandingWarnings warnings = new StandingWarnings("n1");
  private final ClientLoopLoad load = new ClientLoopLoad(warnings, 0);

  @Test
  void aBusyMinuteSuggestsMoreLoopsForAnHour() {
    load.sample(SECONDS.toNanos(45), MINUTES.toNanos(1));
    assertThat(warnings.stream()).isEmpty();

    load.sample(SECONDS.toNanos(100), MINUTES.toNanos(2));
    load.sample(SECONDS.toNanos(101), MINUTES.toNanos(61));
    assertThat(warnings.stream().map(Warning::remedy))
        .singleElement()
        .asString()
        .contains("io-threads auto");

    load.sample(SECONDS.toNanos(102), MINUTES.toNanos(62));
    assertThat(warnings.stream()).isEmpty();
  }
}
