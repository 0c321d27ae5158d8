package heartwood.server.report;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Caller;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErrorSourcesTest {
  private record Client(String address, String name) implements Caller {}

  private long nowMillis = 1_000_000;
  private final InstantSource time = () -> Instant.ofEpochMilli(nowMillis);
  private final ErrorSources sources = new ErrorSources(time.withZone(ZoneOffset.UTC));

  @Test
  void recentErrorsRankAboveManyOldOnes() {
    fail("old", 1000);
    nowMillis += 60_000;
    fail("new", 2);

    assertThat(top()).containsExactly("new 2 of 2", "old 0 of 1000");
  }

  @Test
  void lastMinuteSlides() {
    for (int second = 0; second < 200; second++) {
      fail("job", 1);
      nowMillis += 1000;
    }
    assertThat(top()).containsExactly("job 55 of 200");

    nowMillis += 30_000;
    assertThat(top()).containsExactly("job 25 of 200");

    nowMillis -= 600_000;
    fail("job", 1);
    assertThat(top()).containsExactly("job 1 of 201");
  }

  @Test
  void floodOfNamesNeitherGrowsTheTableNorHidesAFrequentError() {
    for (int i = 0; i < 20_000; i++) {
      fail(i % 50 == 0 ? "job" : i + "x".repeat(1000), 1);
      nowMillis++;
    }

    assertThat(top()).hasSizeLessThanOrEqualTo(ErrorSources.MAX_SOURCES);
    assertThat(top()).startsWith("job 400 of 400").allMatch(line -> line.length() < 150);
  }

  private void fail(String name, int times) {
    for (int i = 0; i < times; i++) {
      sources.add("ERR", "", new Client("10.0.0.1:" + i, name), false);
    }
  }

  private List<String> top() {
    return sources.top(Integer.MAX_VALUE, true).stream()
        .map(each -> each.source().name() + " " + each.lastMinute() + " of " + each.total())
        .toList();
  }
}
