package heartwood.server.report;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.Arguments;
import heartwood.server.command.Caller;
import heartwood.server.command.CommandSpec;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.local.FakeNode;
import heartwood.server.report.CommandObserver.Origin;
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
    ran("early", 1, Origin.CLIENT);
    assertThat(observer.clientTimes().report()).isEmpty();

    ran("victim", 1, Origin.CLIENT);
    ran("victim", 2, Origin.TRANSACTION);
    ran("victim", 900, Origin.FORWARDED);
    ran("cause", 400, Origin.SCRIPT);
    millis += 6000;
    ran("cause", 500, Origin.CLIENT);
    ran("late", 1, Origin.CLIENT);

    assertThat(observer.clientTimes().report().lines())
        .containsExactly(
            "host=10.0.0.1 name=cause user=default usec=500",
            "host=10.0.0.1 name=victim user=default usec=3");
  }

  private void ran(String name, long micros, Origin origin) {
    Caller client = new Client("10.0.0.1:" + micros, name);
    observer.observe(get, Arguments.of("GET", "k"), client, 0, micros * 1000, null, 0, 0, origin);
  }
}
