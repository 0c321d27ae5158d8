package heartwood.server.report;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.server.command.FakeNode;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.CommandObserver.CallSource;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class ClientTimesTest {
  private record Client(String address, String name) implements Caller {}

  private long millis;
  private final InstantSource time = () -> Instant.ofEpochMilli(millis);
  private final LiveConfig config = new LiveConfig(ServerConfig.defaults(), null);
  private final CommandObserver observer =
      new CommandObserver(new SlowLog(config, time.withZone(ZoneOffset.UTC)));
  private final CommandSpec get;

  ClientTimesTest() throws Exception {
    get = requireNonNull(new FakeNode().table.named("get"));
  }

  @Test
  void countsExecutionButNoWaitsAndOnlyAfterAReport() {
    ran("early", 1, CallSource.CLIENT);
    assertThat(observer.clientTimes().report()).isEmpty();

    ran("victim", 1, CallSource.CLIENT);
    ran("victim", 2, CallSource.TRANSACTION);
    ran("victim", 900, CallSource.FORWARDED);
    ran("cause", 400, CallSource.SCRIPT);
    millis += 6000;
    ran("cause", 500, CallSource.CLIENT);
    ran("late", 1, CallSource.CLIENT);

    assertThat(observer.clientTimes().report().lines())
        .containsExactly(
            "host=10.0.0.1 name=cause user=default usec=500",
            "host=10.0.0.1 name=victim user=default usec=3");
  }

  private void ran(String name, long micros, CallSource source) {
    Caller client = new Client("10.0.0.1:" + micros, name);
    observer.observe(
        get, Arguments.of("GET", "k"), client, 0, micros * 1000, null, 0, 0, source, false);
  }
}
