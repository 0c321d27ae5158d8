package heartwood.engine.keyspace;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.Feature;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.UndoExamples;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients cannot tell {@link Rewrites} from the new objects of the cluster version before. */
class RewritesModelTest {
  private static final int STEPS = 120;
  private static final List<String> STRINGS = List.of("k:a", "k:b");
  private static final List<String> DOCUMENTS = List.of("k:i", "k:j");

  /** Around the limits of an inline string, a chunk, and a rewrite. */
  private static final List<Integer> LENGTHS =
      List.of(1024, 1025, 2100, 4032, 4033, 10_000, Rewrites.MAX_BYTES, Rewrites.MAX_BYTES + 1);

  /** Parts of replies that show that a run has compared diffs, the feed and undos. */
  private static final List<String> EXPECTED =
      List.of("kind value", "kind bytes", "kind path", "0.kind", "restored", "skipped");

  /** All values are made from the beginning of this text. */
  private static final String LETTERS =
      new SplittableRandom(1)
          .ints(Rewrites.MAX_BYTES + 1, 'a', 'z')
          .mapToObj(Character::toString)
          .collect(joining());

  private enum Loss {
    NONE,
    PURGES,
    EXCLUSIONS,
    TRIMS
  }

  private final OldCluster older = new OldCluster(Feature.STRING_DIFFERENCES.since() - 1);

  /**
   * It gets the same entries and seeds, which a real leader would choose differently. A later
   * version undoes by other rules.
   */
  private final OldCluster newer = new OldCluster(Feature.UNDO_PARTS.since() - 1);

  private final List<Long> revisions = new ArrayList<>();
  private final Set<String> seen = new HashSet<>();
  private SplittableRandom random = new SplittableRandom(1);
  private int length = 2100;

  static Stream<Arguments> runs() {
    long first = Long.getLong("test.seed", 1);
    return LongStream.range(first, first + Long.getLong("rewrites.seeds", 1))
        .boxed()
        .flatMap(seed -> Stream.of(Loss.values()).map(loss -> Arguments.of(loss, seed)));
  }

  @ParameterizedTest
  @MethodSource("runs")
  @Tag("long")
  void bothVersionsGiveTheSameReplies(Loss loss, long seed) {
    random = new SplittableRandom(31 * seed + loss.name().hashCode());
    ask("TIMELINE SET history-max-versions-per-key " + (loss == Loss.TRIMS ? 6 : 0));
    ask("FT.CREATE index ON JSON PREFIX 1 k: SCHEMA $.n AS n NUMERIC");

    for (int step = 0; step < STEPS; step++) {
      revisions.add(newer.rig.state.revision());
      show("CLIENT SETNAME " + pick(List.of("good", "good", "bad")) + "|" + anyWrite(loss));
      ask(anyRead());
      if (random.nextInt(10) == 0) {
        older.rig.advance(400);
        newer.rig.advance(400);
        // Here only an entry with many rows sweeps expired keys, and a rewrite has fewer rows.
        show("SELECT 9|MSET a 1 b 1 c 1 d 1 e 1 f 1 g 1 h 1 i 1 j 1");
      }
      if (random.nextInt(20) == 0) {
        newer.rig.state.store().checkpoint();
        older.rig.state.store().checkpoint();
      }
    }

    for (long revision : revisions) {
      ask("AT @%1$d MGET k:a k:b|AT @%1$d JSON.MGET k:i k:j .".formatted(revision));
    }
    assertThat(seen).containsExactlyInAnyOrderElementsOf(EXPECTED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k:a %s",
        "MULTI|SET k:a %s|APPEND k:a end|EXEC",
        "MULTI|APPEND k:a end|SET k:a %s|EXEC"
      })
  void aSetStaysAReplacement(String write) {
    ask("SET k:a " + text());

    String replaced = show(write.formatted("x".repeat(length)));
    String edited = show("APPEND k:a more");

    assertThat(replaced).contains("kind value").doesNotContain("kind bytes");
    assertThat(edited).contains("kind bytes").doesNotContain("kind value");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL %s", "PEXPIREAT %s 1", "RENAME %s gone|DEL gone", "RENAME %s kept"})
  void theOldValueStaysInHistoryIfATransactionDropsItsRewrite(String drop) {
    length = 10_000;
    ask("SET k:a " + text() + "|JSON.SET k:j $ " + document());
    long before = newer.rig.state.revision();

    show("MULTI|SET k:a " + text() + "|APPEND k:a end|" + drop.formatted("k:a") + "|EXEC");
    ask("GET kept");
    show("MULTI|JSON.SET k:j $ " + document() + "|" + drop.formatted("k:j") + "|EXEC");
    ask("JSON.GET kept");
    newer.rig.state.store().checkpoint();

    ask("AT @%1$d GET k:a|AT @%1$d JSON.GET k:j".formatted(before));
    assertThat(ask("REWIND k:a TO @%1$d|REWIND k:j TO @%1$d".formatted(before)))
        .contains("restored");
    ask("GET k:a|JSON.GET k:j");
  }

  @Test
  void historyHasOnlyTheDifferences() {
    length = 10_000;
    newer.rig.state.store().checkpoint(); // It makes the format durable.

    for (int i = 0; i < 60; i++) {
      ask("SET k:a " + text() + "|JSON.SET k:j $ " + document());
    }
    older.rig.state.store().checkpoint();
    newer.rig.state.store().checkpoint();

    for (String key : List.of("k:a", "k:j")) {
      assertThat(historyBytes(newer, key)).as(key).isLessThan(historyBytes(older, key) / 4);
    }
  }

  private static long historyBytes(OldCluster cluster, String key) {
    String[] words = call(cluster, "TIMELINE USAGE " + key).split(" ", -1);
    return Long.parseLong(words[words.length - 2]);
  }

  private String anyWrite(Loss loss) {
    boolean isString = random.nextInt(5) < 3;
    List<String> keys = isString ? STRINGS : DOCUMENTS;
    String key = pick(keys);
    String other = keys.get(1 - keys.indexOf(key));
    if (random.nextInt(8) == 0) {
      length = pick(LENGTHS);
    }
    return switch (random.nextInt(24)) {
      case 0, 1, 2, 3 ->
          IntStream.range(0, random.nextInt(2, 4))
              .mapToObj(i -> isString ? stringWrite(key) : documentWrite(key))
              .collect(joining("|", "MULTI|", lastInTransaction(loss, key, other) + "|EXEC"));
      // A trim of the new name also ends the history of the object under its old name.
      case 4 -> loss == Loss.TRIMS ? "DEL " + key : "RENAME " + key + " " + other;
      case 5 -> "COPY " + key + " " + other + " REPLACE";
      case 6 -> pick(List.of("DEL " + key, "PEXPIRE " + key + " 300", "FLUSHDB", "SWAPDB 0 1"));
      case 7 -> "REWIND " + key + " TO " + moment();
      case 8, 9 -> "REWIND " + key + undo();
      case 10, 11 ->
          switch (loss) {
            case PURGES -> "TIMELINE PURGE " + key + pick(List.of("", " BEFORE " + moment()));
            case EXCLUSIONS -> "TIMELINE SET history-exclude-pattern " + pick(List.of(key, "no"));
            default -> "PERSIST " + key;
          };
      default -> isString ? stringWrite(key) : documentWrite(key);
    };
  }

  /** Sometimes a command that drops or moves the value that the transaction has written. */
  private String lastInTransaction(Loss loss, String key, String other) {
    return switch (random.nextInt(8)) {
      case 0 -> "|DEL " + key;
      case 1 -> "|COPY " + other + " " + key + " REPLACE";
      case 2 -> loss == Loss.TRIMS ? "" : "|RENAME " + key + " " + other;
      default -> "";
    };
  }

  private String stringWrite(String key) {
    return switch (random.nextInt(12)) {
      case 0, 1 -> "APPEND " + key + " " + "+".repeat(pick(List.of(1, 3000)));
      case 2 -> "SETRANGE " + key + " " + random.nextInt(20_000) + " edit";
      case 3 -> "SETBIT " + key + " " + (8 * random.nextInt(20_000) + 7) + " 1";
      case 4 -> "GETSET " + key + " " + text();
      case 5 -> "SET " + key + " " + text() + " IFEQ " + text();
      case 6 -> "MSET k:a " + text() + " k:b " + text();
      default -> "SET " + key + " " + text() + pick(List.of("", " KEEPTTL", " PX 1000", " XX"));
    };
  }

  private String documentWrite(String key) {
    return switch (random.nextInt(10)) {
      case 0 -> "JSON.NUMINCRBY " + key + " $.n 1";
      case 1 -> "JSON.SET " + key + " $.f" + random.nextInt(30) + " 7";
      case 2 -> "JSON.DEL " + key + " $.f" + random.nextInt(30);
      case 3 -> "JSON.MSET " + key + " $ " + document() + " " + key + " $.n 9";
      default -> "JSON.SET " + key + " $ " + document();
    };
  }

  private String anyRead() {
    String key = pick(random.nextBoolean() ? STRINGS : DOCUMENTS);
    return String.join(
        "|",
        "HISTORY " + key + " COUNT 4 WITHAUTHOR",
        "HISTORY k:j PATH $.n COUNT 4",
        "OBJECT ENCODING " + key,
        "MEMORY USAGE " + key,
        "TIMELINE DIFF " + moment() + " now MATCH k:*",
        "TIMELINE WATCH " + moment() + " " + key,
        "REWIND " + key + undo() + " DRYRUN",
        "TIMELINE CONFLICTS " + key + " " + moment() + " now CLIENT bad ONCONFLICT MERGE",
        "XRANGE __diffs__:k:* " + revisions.get(revisions.size() - 1) + " +",
        "FT.SEARCH index @n:[1,1] NOCONTENT");
  }

  private String undo() {
    return " TO %s UNTIL now CLIENT bad ONCONFLICT %s"
        .formatted(moment(), pick(List.of("KEEP", "RESTORE", "MERGE")));
  }

  private String moment() {
    return "@" + pick(revisions.subList(Math.max(0, revisions.size() - 15), revisions.size()));
  }

  /** Texts of one length differ in one place, or not at all. */
  private String text() {
    StringBuilder text = new StringBuilder(LETTERS.substring(0, length));
    text.setCharAt(length / 4 * random.nextInt(4), pick(List.of('0', '1')));
    return text.toString();
  }

  private String document() {
    return IntStream.range(0, length / 100)
        .mapToObj(i -> "\"f" + i + "\":\"" + LETTERS.substring(100 * i, 100 * i + 94) + "\"")
        .collect(joining(",", "{\"n\":" + random.nextInt(3) + ",", "}"));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Sends writes to both versions, and returns their diffs. */
  private String show(String commands) {
    long before = newer.rig.state.revision();
    ask(commands);
    String expected = diffsSince(older, before);
    assertThat(diffsSince(newer, before)).as(() -> shortened(commands)).isEqualTo(expected);
    noteExpectedParts(expected);
    return expected;
  }

  private static String diffsSince(OldCluster cluster, long before) {
    return LongStream.rangeClosed(before + 1, cluster.rig.state.revision())
        .mapToObj(revision -> call(cluster, "TIMELINE SHOW @" + revision))
        .filter(diff -> diff.contains(" k:"))
        .collect(joining(" "));
  }

  /** Sends commands, separated by bars, to both versions, and returns the words of the replies. */
  private String ask(String commands) {
    String expected = call(older, commands);
    assertThat(call(newer, commands)).as(() -> shortened(commands)).isEqualTo(expected);
    noteExpectedParts(expected);
    // The sweeps of replaced objects take revisions.
    for (int turn = 0; older.rig.state.revision() != newer.rig.state.revision(); turn++) {
      assertThat(turn).as("turns of padding").isLessThan(1000);
      // With equal steps, the two could pass each other forever.
      String pads = "|SET pad 1".repeat(1 + turn / 21 % 3);
      call(
          older.rig.state.revision() < newer.rig.state.revision() ? older : newer,
          "SELECT 9" + pads);
    }
    return expected;
  }

  private void noteExpectedParts(String replies) {
    for (String part : EXPECTED) {
      if (!seen.contains(part) && replies.contains(part)) {
        seen.add(part);
      }
    }
  }

  private static String shortened(String commands) {
    return commands.replaceAll("[^ |]{60,}", "…");
  }

  private static String call(OldCluster cluster, String commands) {
    List<String> replies = cluster.run(commands.split("\\|", -1));
    String words = UndoExamples.plain(String.join(" ", replies));
    assertThat(words).doesNotContain("syntax error", "ERR unknown", "internal error");
    // Version 10 also counts the loss of an expired value differently: see ExpiredUndoTest.
    return words.contains(" expired ")
        ? words.replaceAll("( expired \\d+ \\S+ \\d+) \\d+", "$1")
        : words;
  }
}
