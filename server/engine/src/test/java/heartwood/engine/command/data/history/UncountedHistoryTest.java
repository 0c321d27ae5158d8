package heartwood.engine.command.data.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.settings.CacheSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a key without history leaves on disk is freed, or counts as written bytes. Only those move
 * the horizon, so other bytes could fill the disk.
 */
@NullMarked
class UncountedHistoryTest extends SteppedServer {
  private static final int VALUE_BYTES = 40_000;

  /** For the rows that list changes, keys and databases. */
  private static final int SLACK_BYTES = VALUE_BYTES / 4;

  private static final CacheSettings CACHE =
      CacheSettings.NONE.withPatterns(List.of("page:*", "tmp:*")).withDatabases(List.of(1, 2));

  private final Random random = new Random(1);

  UncountedHistoryTest() {
    server.sweepRows = 4; // Each value takes several slices.
  }

  /** Each way to pass a value on, with each way to end its new key. */
  static List<Arguments> journeys() {
    List<String> steps =
        List.of(
            "0 tmp:1, RENAME tmp:1 page:1, 0 page:1, freed",
            "0 secret:1, RENAME secret:1 page:1, 0 page:1, freed",
            "0 page:1, RENAME page:1 secret:1, 0 secret:1, freed",
            "1 k, MOVE k 2, 2 k, freed",
            "1 k, COPY k page:1 DB 0; DEL k, 0 page:1, freed",
            "1 k, SWAPDB 1 2, 2 k, freed",
            "0 tmp:1, RENAME tmp:1 order, 0 order, counted",
            "0 secret:1, RENAME secret:1 order, 0 order, counted",
            "1 k, MOVE k 0, 0 k, counted",
            "0 tmp:1, COPY tmp:1 order; DEL tmp:1, 0 order, counted",
            "0 tmp:1, RENAME tmp:1 order; RENAME order page:1, 0 page:1, counted",
            "0 order, RENAME order tmp:1; RENAME tmp:1 page:1, 0 page:1, counted");
    List<String> ends = List.of("DEL #", "SET # small", "FLUSHALL", "PEXPIRE # 1");
    List<Arguments> journeys = new ArrayList<>();
    for (String step : steps) {
      String[] parts = step.split(", ", -1);
      ends.forEach(
          end ->
              journeys.add(
                  Arguments.of(parts[0], parts[1], parts[2], end, parts[3].equals("freed"))));
    }
    return journeys;
  }

  @ParameterizedTest(name = "{1}, {3}")
  @MethodSource("journeys")
  void valueIsFreedOrCounted(String from, String step, String to, String end, boolean isFreed) {
    exclude(CACHE);
    Mark mark = new Mark();

    run("SET " + select(from) + " " + text(VALUE_BYTES));
    run(step.split("; ", -1));
    run(end.replace("#", select(to)));
    server.stampMillis += 10;
    server.sweepExpired(10);

    mark.requireCounted(isFreed ? 0 : VALUE_BYTES);
  }

  /** The objects of one revision share the items of the queue. */
  @Test
  void everyValueThatOneScriptRenamesIsCounted() {
    server.sweepRows = 13;
    exclude(CACHE);
    Mark mark = new Mark();
    for (int i = 1; i <= 40; i++) {
      run("SET tmp:" + i + " " + text(VALUE_BYTES));
    }

    run("EVAL \"for i=1,40 do redis.call('RENAME','tmp:'..i,'order:'..i) end\" 0", "FLUSHALL");

    mark.requireCounted(41 * VALUE_BYTES); // The keys of the rows count too.
  }

  @Test
  void elementsThatALastingKeyLosesOneByOneAreCounted() {
    exclude(CACHE);
    Mark mark = new Mark();
    for (int i = 0; i < 10; i++) {
      run("HSET tmp:1 f" + i + " " + text(VALUE_BYTES / 10));
    }
    run("RENAME tmp:1 order");
    quiet();

    run("HDEL order f0 f1 f2 f3 f4 f5 f6 f7 f8 f9");

    mark.requireCounted(VALUE_BYTES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEL page:1",
        "FLUSHDB",
        "XTRIM page:1 MAXLEN 0",
        "RENAME page:1 tmp:1; DEL tmp:1",
        "RENAME page:1 order; DEL order"
      })
  @Tag("long")
  void valueThatIsOlderThanItsExclusionCountsWhatItHasGainedSince(String end) {
    long before = run("XADD page:1 1-0 f old" + text(3 * VALUE_BYTES));
    exclude(CACHE);
    Mark mark = new Mark();
    String append = "redis.call('XADD', KEYS[1], '*', 'f', ARGV[1]:sub(i * 100 - 99, i * 100))";
    for (int i = 0; i < 10; i++) {
      run("EVAL \"for i = 1, 400 do " + append + " end\" 1 page:1 " + text(VALUE_BYTES));
      quiet();
    }
    server.sweepRows = 100;

    run(end.split("; ", -1));

    mark.requireCounted(15 * VALUE_BYTES);
    assertThat(at(before, "XRANGE page:1 - +")).contains("old");
  }

  @Test
  void renamesKeepThePastOfALastingName() {
    exclude(CACHE);
    String value = text(VALUE_BYTES);
    run("SET tmp:1 " + value);
    long lasting = run("RENAME tmp:1 order");

    run("RENAME order tmp:2", "RENAME tmp:2 page:1", "DEL page:1");
    quiet();

    assertThat(at(lasting, "GET order")).contains(value);
  }

  @Test
  void valueOfAYoungerExclusionKeepsItsPastUnderAnOlderOne() {
    exclude(CacheSettings.NONE.withPatterns(List.of("page:*")));
    String value = text(VALUE_BYTES);
    long lasting = run("SET tmp:1 " + value);
    exclude(CACHE);

    run("RENAME tmp:1 page:1", "DEL page:1");
    quiet();

    assertThat(at(lasting, "GET tmp:1")).contains(value);
  }

  @Test
  void swapsAmongCachesOfDifferentAgesLeaveNothing() {
    exclude(CacheSettings.NONE.withDatabases(List.of(1)));
    exclude(CacheSettings.NONE.withDatabases(List.of(1, 2)));
    exclude(CacheSettings.NONE.withDatabases(List.of(1, 2, 3)));
    Mark mark = new Mark();

    for (int i = 0; i < 6; i++) {
      int other = 2 + i % 2;
      run("SELECT 1", "SET k " + text(VALUE_BYTES), "SWAPDB 1 " + other, "FLUSHALL");
    }

    mark.requireCounted(0);
  }

  @Test
  void entriesOfVersion10CountAndFreeAsBefore() {
    startAtVersion(10);
    exclude(CACHE);
    Mark mark = new Mark();

    run("SET tmp:1 kept1" + text(VALUE_BYTES), "RENAME tmp:1 page:1", "DEL page:1");
    run("SET tmp:1 kept2" + text(VALUE_BYTES), "RENAME tmp:1 order", "DEL order");
    quiet();

    assertThat(List.of("kept1", "kept2")).allMatch(this::isOnDisk);
    assertThat(writtenBytes() - mark.writtenBytes).isLessThan(SLACK_BYTES);
  }

  private void exclude(CacheSettings cache) {
    run("TIMELINE SET history-exclude-pattern secret:*");
    server.lifecycle.begin(store.write(++server.revision), server.context());
    new RuleChanges(server.keyspace).change(cache);
    server.lifecycle.commit();
    server.endEntry();
  }

  /** Selects the database of {@code "database key"}, and returns the key. */
  private String select(String place) {
    run("SELECT " + place.charAt(0));
    return place.substring(2);
  }

  /** History cannot compress it much. */
  private String text(int length) {
    return random
        .ints(length, 'a', 'z' + 1)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private long writtenBytes() {
    return store.past().writtenBytes(store.applied().revision());
  }

  private final class Mark {
    final long diskBytes;
    final long writtenBytes;

    Mark() {
      quiet();
      diskBytes = bytesOnDisk();
      writtenBytes = writtenBytes();
    }

    /** Requires that all new bytes on disk are counted, and no more than about so many. */
    void requireCounted(long mostBytes) {
      quiet();
      long countedBytes = writtenBytes() - writtenBytes;
      assertThat(bytesOnDisk() - diskBytes)
          .as("the new bytes on disk")
          .isLessThan(countedBytes + countedBytes / 10 + SLACK_BYTES);
      assertThat(countedBytes).as("the counted bytes").isLessThan(mostBytes + SLACK_BYTES);
    }
  }
}
