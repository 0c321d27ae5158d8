package heartwood.engine.search.query;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.data.SteppedServer;
import heartwood.testsupport.Sizes;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A damaged query gets an answer or a short error, never a crash. */
class QueryFuzzTest extends SteppedServer {
  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final long SECONDS = Long.getLong("fuzz.seconds", 0);
  private static final int MIN_QUERIES = Sizes.of("fuzz.queries", 300, 5000);
  private static final int MAX_COPIES = SECONDS == 0 ? 300 : 100_000;

  private static final List<String> QUERIES = QueryParserTest.queries();
  private static final List<String> TOKENS =
      List.of(
          ("( ) [ ] { } | - ~ * % @ $ : ; , \" ' \\ \t => =>{ =>[ @f: @t:{ @n:[ @n< $k $s $b aa aa|"
                  + " (aa\t -( 0 . e999 inf 99999999999999999999 KNN AS ismissing( $weight: Ã\u0089")
              .split(" ", -1));
  private static final List<String> OPTIONS =
      List.of("", "VERBATIM", "WITHSCORES", "SCORER TFIDF", "SORTBY n", "LIMIT 0 0");

  private final Random random = new Random(SEED);

  /** For {@code tests/check search-fuzz}, which chooses the heap. */
  public static void main(String[] args) {
    new QueryFuzzTest().everyQueryIsAnsweredOrRefused();
  }

  @Test
  void everyQueryIsAnsweredOrRefused() {
    server.setBudget(16 << 20);
    run(
        Samples.CREATE,
        "HSET a f \"aa bb cc\" g dd t x,y n 1 p -1,2 v AAAABBBB c E",
        "HSET b f aa g \"\"",
        "HSET c n bad");
    long past = run("HSET a n 2") - 1;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    long count = 0;
    long refused = 0;
    long slowestNanos = 0;

    for (; count < MIN_QUERIES || System.nanoTime() - end < 0; count++) {
      String query = query();
      byte[][] command = command(query);
      long begin = System.nanoTime();
      Object reply = random.nextBoolean() ? server.call(command) : server.callAt(past, command);
      slowestNanos = Math.max(slowestNanos, System.nanoTime() - begin);

      String what = "seed %d, query %d: %.300s".formatted(SEED, count, query);
      assertThat(server.executor.internalErrors()).as(what).isZero();
      if (reply instanceof String error && error.startsWith("-")) {
        assertThat(error).as(what).hasSizeLessThan(1000).doesNotContain("\r", "\n");
        refused++;
      }
    }

    assertThat(refused).isBetween(count / 10, count * 9 / 10);
    System.out.printf(
        "fuzzed %d queries, refused=%d slowestMs=%d seed=%d heapMb=%d%n",
        count, refused, slowestNanos / 1_000_000, SEED, Runtime.getRuntime().maxMemory() >> 20);
  }

  /** Replaces up to three places of an example by a byte, or by copies of a token or a query. */
  private String query() {
    StringBuilder query = new StringBuilder(pick(QUERIES));
    for (int changes = random.nextInt(4); changes > 0; changes--) {
      int at = random.nextInt(3) == 0 ? 0 : random.nextInt(query.length() + 1);
      String piece =
          switch (random.nextInt(4)) {
            case 0 -> Character.toString(random.nextInt(256));
            case 1 -> pick(QUERIES) + pick(List.of(" ", "|", " -"));
            default -> pick(TOKENS);
          };
      int copies = random.nextInt(random.nextInt(300) == 0 ? MAX_COPIES : 3);
      query.replace(at, at + random.nextInt(2), piece.repeat(copies));
    }
    return query.toString();
  }

  private byte[][] command(String query) {
    String head = random.nextInt(5) == 0 ? "FT.EXPLAIN i ?" : "FT.SEARCH i ? " + pick(OPTIONS);
    byte[][] words =
        CommandLine.parse(
            head + " PARAMS 6 k 3 s A|b b AAAABBBB DIALECT " + (1 + random.nextInt(2)));
    words[2] = query.getBytes(ISO_8859_1);
    return words;
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
