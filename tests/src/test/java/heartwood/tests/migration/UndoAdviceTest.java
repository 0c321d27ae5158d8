package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows the commands that {@code heartwood rewind} prints, and judges all keys after each. {@code
 * -Doracle.seeds=…} and {@code -Doracle.firstSeed=…} choose the seeds. An earlier undo can be in
 * the way only at cluster version 12.
 */
@Tag("slow")
@NullMarked
@ParameterizedClass(name = "cluster version {0}")
@ValueSource(ints = {12, 13})
class UndoAdviceTest extends MigrationRig {
  private static final Pattern OBSTACLE =
      Pattern.compile(
          "(?m)^(blocked|entangled), [^:]*: (.*?)\\. An earlier.*\n((?:  heartwood .*\n)+)");

  /** Each write adds its number to a key. In the counter, it sets the bit with that number. */
  private record Write(String key, int number, String client, long revision) {}

  @AutoClose private final LocalCluster cluster;

  private final int version;

  /** The writes that the operator has not called bad. */
  private final List<Write> good = new ArrayList<>();

  private final Map<String, Integer> followed = new TreeMap<>();
  private final StringBuilder transcript = new StringBuilder();

  UndoAdviceTest(int version) {
    this.version = version;
    cluster = LocalCluster.of(1, "--cluster-version-max", Integer.toString(version));
  }

  @Override
  int version() {
    return version;
  }

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void ordersBetweenTwoFlushesSurviveAllAdvice() {
    heartwood.run("MSET visits 100 old 1");
    String first = flush();
    heartwood.run("INCR visits", "MSET order:1 a order:2 b");
    String second = flush();
    heartwood.run("INCR visits");
    rewind("--all --on-conflict subtract " + second);
    String output = rewind("--all --on-conflict subtract " + first);

    followObstacles(output);
    run(commandAfter("To undo this rewind", output));

    assertThat(followed.keySet()).isEqualTo(version == 12 ? Set.of("restore") : Set.of());
    assertThat(Replied.texts(heartwood.call("MGET", "order:1", "order:2")))
        .containsExactly("a", "b");
    assertThat(Replied.number(heartwood.call("EXISTS", "old"))).isZero();
  }

  @Test
  @Tag("long")
  void oneCommandWidensAllBlockedKeysAndNoOther() {
    List<String> keys =
        Stream.concat(
                Stream.of("match", "to", "db"), IntStream.range(0, 250).mapToObj(i -> "n" + i))
            .toList();
    Consumer<String> setAll =
        value -> heartwood.run("MSET " + String.join(" " + value + " ", keys) + " " + value);
    setAll.accept("good");
    long early = now();
    setAll.accept("bad");
    heartwood.run("SET order 1");
    long late = now();
    setAll.accept("good");
    heartwood.run("SET junk 1");
    long middle = now();
    setAll.accept("worse");
    long end = now();
    rewind("--all --exclude order --to @" + early + " --until @" + middle);

    String output = rewind("--all --to @" + late + " --until @" + end);
    String repair = version == 12 ? run(commandAfter("To get past it", output)) : output;

    assertThat(repair).contains("Changed 253 keys");
    assertThat(Replied.texts(heartwood.call("MGET", "order", "match", "to", "db", "n249")))
        .containsExactly("1", "good", "good", "good", "good");
  }

  @Test
  @Tag("long")
  void commandThatFinishesARunLeavesThePreviewsConflictsAlone() {
    heartwood.run("RPUSH jobs a", "SET price 1");
    String interval = flush();
    heartwood.run("SET price 2");
    Consumer<String> push =
        line -> {
          if (line.startsWith("If this is interrupted")) {
            heartwood.run("RPUSH jobs b");
          }
        };
    Object[] words = words("heartwood rewind --all -p " + heartwood.port + " " + interval);

    run(commandAfter("queue, 1 key", ToolRun.observed(push, words).expect(4)));

    assertThat(Replied.texts(heartwood.call("LRANGE", "jobs", "0", "-1")))
        .containsExactly("a", "b");
    assertThat(Replied.text(heartwood.call("GET", "price"))).isEqualTo("2");
  }

  @Test
  @Tag("long")
  void printedCommandsChangeOnlyTheKeysThatTheyName() {
    long firstSeed = Long.getLong("oracle.firstSeed", 1);
    for (int i = 0; i < Sizes.of("oracle.seeds", 25, 25); i++) {
      transcript.setLength(0);
      transcript.append("seed ").append(firstSeed + i).append('\n');
      play(new SplittableRandom(firstSeed + i));
    }

    System.out.println("commands followed: " + followed);
    assertThat(followed).isNotEmpty();
  }

  private void play(SplittableRandom random) {
    heartwood.run("FLUSHALL", "SET unrelated 1");
    good.clear();
    List<Long> moments = new ArrayList<>(List.of(now()));
    for (int round = 0; round < 3; round++) {
      for (int count = round == 0 ? 18 : 4; count > 0; count--) {
        write(random, moments.size());
        moments.add(now());
      }
      int start = random.nextInt(moments.size() - 1);
      undo(random, moments.get(start), moments.get(random.nextInt(start + 1, moments.size())));
    }
  }

  private void write(SplittableRandom random, int number) {
    String client = pick(random, "good", "bad", "bad");
    String key = pick(random, "counter", "counter", "list", "set", "order:" + number);
    String line =
        switch (key) {
          case "counter" -> "INCRBY counter " + (1L << number);
          case "list" -> "RPUSH list " + number;
          default -> "SADD " + key + " " + number;
        };
    line = random.nextInt(12) == 0 ? "FLUSHALL" : line;
    heartwood.run("CLIENT SETNAME " + client, line);
    good.add(new Write(key, number, client, now()));
    transcript.append("@%d %s: %s\n".formatted(now(), client, line));
  }

  private void undo(SplittableRandom random, long to, long until) {
    String pattern = pick(random, "*", "*", "*", "counter");
    boolean hasAuthor = random.nextInt(3) == 0;
    good.removeIf(
        write ->
            to < write.revision()
                && write.revision() <= until
                && (pattern.equals("*") || pattern.equals(write.key()))
                && (!hasAuthor || write.client().equals("bad")));
    Map<String, List<String>> before = read();
    String output =
        rewind(
            "--match %s --to @%d --until @%d --on-conflict %s%s"
                .formatted(
                    pattern,
                    to,
                    until,
                    pick(random, "keep", "merge", "subtract", "subtract"),
                    hasAuthor ? " --client bad" : ""));
    if (output.contains("To undo this rewind") && random.nextInt(4) == 0) {
      Set<String> rewound = changedSince(before);
      run(commandAfter("To undo this rewind", output));
      assertThat(changedSince(before)).as("%s", transcript).allMatch(rewound::contains);
      followed.merge("take back", 1, Integer::sum);
    } else {
      followObstacles(output);
    }
  }

  private void followObstacles(String output) {
    // The preview has the same advice.
    String last = output.substring(Math.max(0, output.lastIndexOf("  to check           ")));
    for (Matcher advice = OBSTACLE.matcher(last); advice.find(); ) {
      boolean drops = advice.group(1).equals("entangled");
      for (String command : advice.group(3).lines().map(String::strip).toList()) {
        // A command that drops good writes must name its one key.
        String named = '"' + command.replaceFirst(".* --match '(.*?)'.*", "$1") + '"';
        follow(command, drops ? named : advice.group(2), drops);
      }
    }
  }

  private void follow(String command, String names, boolean drops) {
    Map<String, List<String>> before = read();
    run(command);
    Map<String, List<String>> after = read();

    assertThat(changedSince(before))
        .as("%s", transcript)
        .allMatch(key -> names.contains('"' + key + '"') || names.endsWith("and more"));
    good.removeIf(write -> drops && names.equals('"' + write.key() + '"'));
    assertThat(good)
        .as("%s", transcript)
        .noneMatch(write -> has(before, write) && !has(after, write));
    followed.merge(drops ? "restore" : "widen", 1, Integer::sum);
  }

  private static boolean has(Map<String, List<String>> keys, Write write) {
    List<String> value = keys.getOrDefault(write.key(), List.of("0"));
    return write.key().equals("counter")
        ? (Long.parseLong(value.get(0)) >> write.number() & 1) == 1
        : value.contains(String.valueOf(write.number()));
  }

  private Set<String> changedSince(Map<String, List<String>> before) {
    Map<String, List<String>> after = read();
    Set<String> keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
    return keys;
  }

  private Map<String, List<String>> read() {
    Map<String, List<String>> keys = new TreeMap<>();
    for (String key : Replied.texts(heartwood.call("KEYS", "*"))) {
      boolean isString = Replied.plain(heartwood.call("TYPE", key)).contains("string");
      keys.put(key, Replied.texts(heartwood.call(isString ? "MGET" : "SORT_RO", key)));
    }
    return keys;
  }

  /** Returns the options for its interval. */
  private String flush() {
    long before = now();
    heartwood.run("FLUSHALL");
    return "--to @" + before + " --until @" + now();
  }

  private String rewind(String options) {
    return run("heartwood rewind -p " + heartwood.port + " " + options);
  }

  private String run(String command) {
    transcript.append("after @%d: %s\n".formatted(now(), command));
    return new ToolRun(words(command)).expectVerdict();
  }

  /** No quoted word has a space. */
  private static Object[] words(String command) {
    return Stream.of((command.replace("'", "") + " --yes").split(" ", -1)).skip(1).toArray();
  }

  private static String commandAfter(String text, String output) {
    assertThat(output).contains(text);
    return output.substring(output.lastIndexOf(text)).lines().toList().get(1).strip();
  }

  private long now() {
    return Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private static String pick(SplittableRandom random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
