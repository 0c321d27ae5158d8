package heartwood.engine.search.aggregate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AggregationTest {
  private static final String TOO_MUCH_MEMORY = "-ERR the command needs more than 1 MB of memory";

  private final DataServer server = new DataServer();

  @BeforeEach
  void storeDocuments() {
    run("FT.CREATE h PREFIX 1 h: SCHEMA n NUMERIC s TEXT city TAG SORTABLE tags TAG gone TAG");
    run("HSET h:1 n 7 s Hello city Oslo tags a,b extra 10");
    run("HSET h:2 n 10 city OSLO tags b");
    run("HSET h:3 n 1.0 city Bergen");
    run("HSET h:4 s other");
    run("FT.CREATE j ON JSON SCHEMA $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
    run("JSON.SET j:1 $ {\"n\":10,\"s\":\"10\",\"v\":[1,2]}");
    run("JSON.SET j:2 $ {\"n\":9,\"s\":\"9\",\"v\":[0,1]}");
  }

  @AfterEach
  void hadNoInternalError() {
    assertThat(server.executor.internalErrors()).isZero();
  }

  @Test
  void pipelinesGiveTheirRows() throws IOException {
    assertThat(cases("pipelines.txt"))
        .isNotEmpty()
        .allSatisfy(each -> assertThat(run("FT.AGGREGATE " + each[0])).isEqualTo(each[1]));
  }

  @Test
  void expressionsGiveTheirValues() throws IOException {
    assertThat(cases("expressions.txt"))
        .isNotEmpty()
        .allSatisfy(each -> assertThat(evaluate(each[0])).isEqualTo(each[1]));
  }

  @Test
  void damagedRequestsGetRowsOrAnOrdinaryError() throws IOException {
    Random random = new Random(1);
    for (int round = 0; round < Integer.getInteger("aggregate.rounds", 3); round++) {
      for (String[] each : cases("expressions.txt")) {
        assertThat(evaluate(spliced(each[0], "", random))).doesNotContain("internal");
      }
      for (String[] each : cases("pipelines.txt")) {
        String steps = spliced(each[0], " ", random);
        assertThat(run("FT.AGGREGATE " + steps + " VERBATIM")).as(steps).doesNotContain("internal");
      }
    }
  }

  /** Repeats or removes a run of parts. */
  private static String spliced(String text, String separator, Random random) {
    List<String> parts = List.of(text.split(separator, -1));
    List<String> result = new ArrayList<>(parts.subList(0, random.nextInt(parts.size())));
    result.addAll(parts.subList(random.nextInt(parts.size()), parts.size()));
    return String.join(separator, result);
  }

  @Test
  void distanceOfAVectorQueryIsAProperty() {
    assertThat(
            run(
                "FT.AGGREGATE j",
                "*=>[KNN 2 @v $p AS d]",
                "SORTBY",
                "2",
                "@d",
                "DESC",
                "PARAMS",
                "2",
                "p",
                "\0".repeat(8),
                "DIALECT",
                "2"))
        .isEqualTo("[2, [d, 5], [d, 1]]");
  }

  @Test
  void pastIsAggregatedAlsoWithANewerIndex() {
    long before = server.revision;
    String sum = " * GROUPBY 0 REDUCE SUM 1 @n AS sum REDUCE RANDOM_SAMPLE 2 @n 9 AS all";

    run("DEL h:1");
    run("HSET h:2 n 100");
    run("FT.CREATE newer SCHEMA n NUMERIC");

    assertThat(run("FT.AGGREGATE h" + sum)).isEqualTo("[1, [sum, 101, all, [100, 1.0]]]");
    for (String index : List.of("h", "newer")) {
      assertThat(unquoted(server.callAt(before, wordsOf("FT.AGGREGATE " + index + sum))))
          .isEqualTo("[1, [sum, 18, all, [7, 10, 1.0]]]");
    }
  }

  @Test
  void sortWithoutALimitPassesOnTenRows() {
    String letters = "FT.AGGREGATE h * APPLY split('l,k,j,i,h,g,f,e,d,c,b,a') AS x GROUPBY 1 @x";

    assertThat(run(letters + " SORTBY 1 @x")).startsWith("[12, [x, a]").endsWith("[x, j]]");
    assertThat(run(letters + " SORTBY 1 @x FILTER 1 LIMIT 0 20")).endsWith("[x, l]]");
  }

  @Test
  void onlyWhatIsKeptCountsAsMemory() {
    for (int i = 0; i < 60; i++) {
      run("HSET h:large" + i + " large " + i + "x".repeat(20_000));
    }
    server.setBudget(1 << 20);
    String load = "FT.AGGREGATE h * LOAD 1 large ";
    String count = " GROUPBY 0 REDUCE COUNT 0 AS c";

    assertThat(run(load + "SORTBY 1 @large MAX 2" + count)).isEqualTo("[1, [c, 2]]");
    assertThat(run(load + "LIMIT 0 99")).startsWith(TOO_MUCH_MEMORY);
    for (String keeping :
        List.of(
            "SORTBY 1 @large MAX 99",
            "GROUPBY 1 @large",
            "GROUPBY 0 REDUCE COUNT_DISTINCT 1 @large",
            "GROUPBY 1 @__key REDUCE FIRST_VALUE 1 @large",
            "GROUPBY 1 @__key REDUCE RANDOM_SAMPLE 2 @large 1",
            "APPLY format('%s%s',@s,@s) AS s ".repeat(40).trim())) {
      assertThat(run(load + keeping + count)).as(keeping).startsWith(TOO_MUCH_MEMORY);
    }
  }

  @Test
  void combinationsOfListsRunOutOfStepsAndDiscardTheirScript() {
    server.setBudget(1 << 20);
    String endless = "FT.AGGREGATE h * APPLY split('a,a') AS x GROUPBY 64" + " @x".repeat(64);
    String script = "redis.call('DEL','h:1')return(redis.call(unpack(ARGV)))";

    assertThat(run(endless + " TIMEOUT 1")).isEqualTo("-Timeout limit was reached");
    assertThat(run("EVAL " + script + " 0 " + endless)).contains("steps");
    assertThat(run("EXISTS h:1")).isEqualTo("1");
  }

  @Test
  void nestingIsLimitedButChainsAreNot() {
    assertThat(evaluate("1" + "+1".repeat(20_000))).isEqualTo("20001");
    for (String opening : List.of("(", "!", "-", "abs(")) {
      assertThat(evaluate(opening.repeat(10_000))).startsWith("-Expression is nested deeper");
    }
    assertThat(run("FT.AGGREGATE h *" + " FILTER 1".repeat(129))).startsWith("-A pipeline has");
  }

  private String evaluate(String expression) {
    return run("FT.AGGREGATE h hello APPLY", expression, "AS", "x")
        .replaceFirst("^\\[1, .*?x, (.*)]]$", "$1");
  }

  private String run(String line, String... more) {
    return unquoted(server.call(wordsOf(line, more)));
  }

  private static byte[][] wordsOf(String line, String... more) {
    Stream<String> words = Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(more));
    return words.map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
  }

  private static String unquoted(Object reply) {
    return reply.toString().replaceAll("\\\\?\"", "");
  }

  private static List<String[]> cases(String file) throws IOException {
    try (InputStream in = requireNonNull(AggregationTest.class.getResourceAsStream(file))) {
      Stream<String> lines = new String(in.readAllBytes(), UTF_8).lines();
      return lines.map(line -> line.split(" → ", 2)).filter(parts -> parts.length == 2).toList();
    }
  }
}
