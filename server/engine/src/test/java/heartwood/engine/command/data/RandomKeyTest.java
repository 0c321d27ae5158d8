package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** RANDOMKEY weighs hash slots by their keys. */
class RandomKeyTest {
  private static final int DRAWS = 500;

  private final DataServer server = new DataServer();

  @ParameterizedTest
  @CsvSource({
    "4950, 0, 50, 93, 100",
    "4000, 0, 1000, 55, 90",
    "2400, 2400, 200, 30, 65",
    "0, 0, 1, 0, 0"
  })
  @Tag("long")
  void aHashTagGetsAboutItsShare(int first, int second, int plain, int minPercent, int maxPercent) {
    fill("{first}", first);
    fill("{second}", second);
    fill("plain", plain);

    long hits = IntStream.range(0, DRAWS).filter(i -> draw().startsWith("{first}")).count();

    assertThat(100 * hits / DRAWS).isBetween((long) minPercent, (long) maxPercent);
  }

  @Test
  void evenlySpreadKeysCostFewRows() {
    fill("plain", 5_000);
    server.keyspace.budget().limitRows(100);

    assertThat(Stream.generate(this::draw).limit(DRAWS).distinct().count()).isGreaterThan(440);
  }

  @Test
  void aWriteOfVersionSixStillDrawsSlotsEvenly() {
    fill("{first}", 1_000);
    fill("plain", 50);
    server.store.rules = 6;
    String script =
        "local n = 0 for i = 1, 100 do n = n + #redis.call('RANDOMKEY'):match('^{?') end return n";

    Object hits = server.ask("EVAL \"" + script + "\" 0");

    assertThat(Long.parseLong(hits.toString())).isLessThan(20);
    assertThat(server.keyspace.budget().visitedRows()).isZero();
  }

  private void fill(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      server.ask("SET " + prefix + i + " v");
    }
  }

  private String draw() {
    server.revision++; // It seeds the draw.
    return server.ask("RANDOMKEY").toString().replace("\"", "");
  }
}
