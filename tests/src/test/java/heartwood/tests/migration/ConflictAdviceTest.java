package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code heartwood rewind} says of conflicts, and what its commands do to right keys. */
@Tag("slow")
@NullMarked
@Tag("long")
class ConflictAdviceTest extends MigrationRig {
  /** A terminal has 24 lines, and the moments and the writers come first. */
  private static final int REPORT_LINES = 18;

  @AutoClose private final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(strings = {"keep", "merge", "subtract"})
  void keysThatGoodWritesRepairDuringTheRunAreRightAlready(String choice) {
    heartwood.run("HSET product price 10 stock 5", "MSET rate 1 other 1");
    String interval = damage("HSET product price 0", "MSET rate 0 other 0");

    String output =
        runDuring(
            interval + " --on-conflict " + choice, "HSET product price 12 stock 4", "SET rate 2");

    assertThat(output)
        .contains("overwritten selected values in 2 keys")
        .endsWith("  overwritten since  2 keys\n  to check           0 keys\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"keep", "merge", "subtract"})
  void commandsThatFinishARunLeaveRightKeysAlone(String choice) {
    heartwood.run("HSET product price 10", "SET rate 1", "RPUSH drained a", "RPUSH jobs a");
    String interval = damage("HSET product price 0", "SET rate 0", "RPUSH drained x", "DEL jobs");

    String output =
        runDuring(
            interval + " --on-conflict " + choice,
            "HSET product price 12",
            "SET rate 2",
            "LPOP drained 2",
            "RPUSH drained b",
            "RPUSH jobs b");
    commandsAfter("Result:", output).forEach(command -> run(command + " --yes"));

    assertThat(Replied.text(heartwood.call("HGET", "product", "price"))).isEqualTo("12");
    assertThat(Replied.text(heartwood.call("GET", "rate"))).isEqualTo("2");
    assertThat(Replied.texts(heartwood.call("LRANGE", "drained", "0", "-1"))).containsExactly("b");
    assertThat(Replied.texts(heartwood.call("LRANGE", "jobs", "0", "-1")))
        .containsExactly("a", "b");
  }

  @Test
  void previewWithOnlyOverwrittenKeysIsComplete() {
    heartwood.run("MSET a 1 b 1");
    String interval = damage("MSET a 0 b 0");
    heartwood.run("SET a 2");

    assertThat(run(interval + " --dry-run"))
        .contains("overwritten since  1 key", "to check           0 keys");
    assertThat(run(interval + " --dry-run --on-conflict restore"))
        .contains("restore drops the later writes of 1 key: \"a\"");
  }

  @Test
  void previewFitsOneScreenNamesTheFieldsAndRecommendsWhatRepairsThem() {
    heartwood.call(
        "EVAL", products(1, 300, "'HSET', key, 'price', 10, 'stock', 5, 'views', 0"), "0");
    String before = now();
    heartwood.call("EVAL", products(1, 300, "'HSET', key, 'price', 0"), "0");
    heartwood.call("EVAL", products(1, 20, "'HINCRBY', key, 'views', 50"), "0");
    String interval = interval(before) + " --command hset --command hincrby --on-conflict keep";
    heartwood.call("EVAL", products(21, 250, "'HINCRBY', key, 'stock', -1"), "0");
    heartwood.call("EVAL", products(1, 20, "'HINCRBY', key, 'views', 1"), "0");
    heartwood.call("EVAL", products(251, 260, "'HSET', key, 'price', 12"), "0");

    String output = run(interval + " --dry-run");

    assertThat(output.substring(output.lastIndexOf("DB  KEYS  RESULT")).lines())
        .hasSizeLessThanOrEqualTo(REPORT_LINES);
    assertThat(output)
        .doesNotContain("hash of 3")
        .containsSubsequence(
            "overwritten since  10 keys",
            "to check           250 keys",
            "kept, 230 keys",
            "field \"price\" was \"10\", became \"0\", and is now \"0\".",
            "incremented, 20 keys",
            "field \"views\" was \"0\", became \"50\", and is now \"51\". The selected writes added 50.");
    assertThat(run(commandsAfter("Expected result", output).get(0) + " --yes"))
        .endsWith("to check           0 keys\n");
    assertThat(Stream.of(1, 21, 251, 300).map(this::product))
        .containsExactly("10 5 1", "10 4 0", "12 5 0", "10 5 0");
  }

  @Test
  void restoreIsNeverRecommended() {
    heartwood.run("RPUSH jobs a");
    String interval = damage("RPUSH jobs bad");
    heartwood.run("RPUSH jobs b");

    assertThat(run(interval + " --dry-run"))
        .contains("amended, 1 key")
        .doesNotContain("heartwood rewind");
  }

  private static String products(int first, int last, String command) {
    return "for i = %d, %d do local key = 'product:' .. i redis.call(%s) end"
        .formatted(first, last, command);
  }

  private String product(int number) {
    return String.join(
        " ",
        Replied.texts(heartwood.call("HMGET", "product:" + number, "price", "stock", "views")));
  }

  /** Runs commands, and returns the undo of their interval. */
  private String damage(String... commands) {
    String before = now();
    heartwood.run(commands);
    return interval(before);
  }

  private String interval(String before) {
    return "heartwood rewind -p %d --db 0 --to %s --until %s"
        .formatted(heartwood.port, before, now());
  }

  /** Sends the writes between the preview and the run. */
  private String runDuring(String command, String... writes) {
    Consumer<String> write =
        line -> {
          if (line.startsWith("If this is interrupted")) {
            heartwood.run(writes);
          }
        };
    return ToolRun.observed(write, words(command + " --yes")).expectVerdict();
  }

  private static List<String> commandsAfter(String text, String output) {
    assertThat(output).contains(text);
    return output
        .substring(output.lastIndexOf(text))
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("heartwood rewind"))
        .toList();
  }

  private static String run(String command) {
    return new ToolRun(words(command)).expectVerdict();
  }

  /** No quoted word has a space. */
  private static Object[] words(String command) {
    return Stream.of(command.replace("'", "").split(" ", -1)).skip(1).toArray();
  }

  private String now() {
    return "@" + Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }
}
