package heartwood.engine.command.data;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many rows commands on large collections read and write. */
@Tag("long")
class CollectionCostTest extends DataRig.OfTexts {
  private static final int SIZE = 3000;

  private record Cost(String reply, long reads, long writes) {}

  @BeforeEach
  void stopTheSweep() {
    server.sweepRows = 0;
  }

  private Cost costOf(String line) {
    List<String> writes = new ArrayList<>();
    server.store.recordWrites(writes);
    long readsBefore = server.store.reads();
    String reply = call(line);
    assertThat(reply).doesNotStartWith("-E");
    return new Cost(reply, server.store.reads() - readsBefore, writes.size());
  }

  private static String words(int count, IntFunction<String> word) {
    return joined(count, "", i -> " " + word.apply(i));
  }

  private void addSortedSet() {
    call("ZADD z" + words(SIZE, i -> i + " m" + (10_000 + i)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SDIFF s", "SDIFFSTORE d s", "ZDIFF 201 z", "ZDIFFSTORE d 201 z"})
  void aDifferenceReadsEachSmallSetOnce(String command) {
    addSortedSet();
    call("SADD s" + words(SIZE, i -> "m" + (10_000 + i)));
    IntStream.range(0, 200).forEach(i -> call("SADD small" + i + " other m" + (10_000 + i)));

    Cost cost = costOf(command + words(200, i -> "small" + i));

    assertThat(cost.reads).isLessThan(3 * SIZE);
    assertThat(server.keyspace.budget().visitedRows()).isLessThan(3 * SIZE);
    if (command.contains("STORE")) {
      assertThat(cost.reply).isEqualTo("2800");
    } else {
      assertThat(cost.reply.split(",", -1)).hasSize(2800);
      assertThat(cost.reply).contains("m10200").doesNotContain("m10199");
    }
  }

  @Test
  void zintercardStopsAtItsLimit() {
    addSortedSet();

    Cost cost = costOf("ZINTERCARD 2 z z LIMIT 40");

    assertThat(cost.reply).isEqualTo("40");
    assertThat(cost.reads).isLessThan(200);
  }

  @ParameterizedTest
  @CsvSource({
    "ZREMRANGEBYSCORE z -inf +inf, 0",
    "ZREMRANGEBYSCORE z 5 2994, 10",
    "ZREMRANGEBYRANK z 0 -11, 10",
    "ZREMRANGEBYLEX z - +, 0"
  })
  void removingMostOfASortedSetCostsOnlyTheRemainder(String command, int kept) {
    addSortedSet();

    Cost cost = costOf(command);

    assertThat(cost.reply).isEqualTo("" + (SIZE - kept));
    assertThat(cost.reads).isLessThan(40);
    assertThat(cost.writes).isLessThan(20);
    assertThat(call("ZCARD z")).isEqualTo("" + kept);
  }

  @ParameterizedTest
  @CsvSource({"ZREMRANGEBYRANK z 1000 1999, 1000", "ZUNIONSTORE d 1 z, 3000"})
  void aRangeOfMembersWritesEachTreeNodeOnce(String command, int members) {
    addSortedSet();

    assertThat(costOf(command).writes).isLessThan(members + members / 10);
  }

  @ParameterizedTest
  @CsvSource({
    "ZADD k, 1 m#, ZPOPMIN k 2990, ZCARD k",
    "ZADD k, 1 m#, ZMPOP 1 k MAX COUNT 2990, ZCARD k",
    "SADD k, m#, SPOP k 2990, SCARD k",
    "RPUSH k, an-element-that-is-not-short, LREM k -2990 an-element-that-is-not-short, LLEN k",
    "RPUSH k, an-element-that-is-not-short, LPOP k 2990, LLEN k"
  })
  void poppingMostElementsWritesOnlyTheRemainder(
      String add, String element, String take, String size) {
    call(add + words(SIZE, i -> element.replace("#", "" + i)));
    call("PEXPIRE k 5000");

    assertThat(costOf(take).writes).isLessThan(20);
    assertThat(call(size)).isEqualTo("10");
    assertThat(call("PTTL k")).isEqualTo("5000");
  }

  @Test
  void spopKeepsExactlyTheMembersThatItDoesNotReturn() {
    call("SADD s" + words(SIZE, i -> "m" + i));

    List<Object> all = new ArrayList<>((List<?>) server.ask("SPOP s 2000"));
    all.addAll((List<?>) server.ask("SMEMBERS s"));

    assertThat(all).hasSize(SIZE).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({"MAXLEN ~ 10 LIMIT 0, 100", "MINID ~ 2950, 100", "MAXLEN ~ 0, 0"})
  void approximateTrimOfMostEntriesWritesOnlyTheRemainder(String options, int kept) {
    IntStream.rangeClosed(1, SIZE).forEach(i -> call("XADD s " + i + " f v"));

    assertThat(costOf("XTRIM s " + options).writes).isLessThan(kept + 10);
    assertThat(call("XLEN s")).isEqualTo("" + kept);
  }

  @ParameterizedTest
  @CsvSource({
    "LREM l 1 #, 1",
    "LREM l 0 #, 1",
    "LREM l -1 absent, 0",
    "LPOS l #, 2900",
    "LINSERT l BEFORE # new, 3001"
  })
  void aSearchInAListSkipsChunksWithoutTheElement(String command, String reply) {
    IntFunction<String> job = i -> "j".repeat(100) + i;
    IntStream.range(0, SIZE).forEach(i -> call("RPUSH l " + job.apply(i)));

    Cost cost = costOf(command.replace("#", job.apply(2900)));

    assertThat(cost.reply).isEqualTo(reply);
    assertThat(cost.reads).isLessThan(SIZE / 10);
  }

  /** Ann has the first entry, and the last nine. */
  private void deliverAroundABusyConsumer() {
    IntStream.rangeClosed(1, SIZE).forEach(i -> call("XADD s " + i + " f v"));
    call("XGROUP CREATE s g 0");
    call("XREADGROUP GROUP g ann COUNT 1 STREAMS s >");
    call("XREADGROUP GROUP g busy COUNT 2990 STREAMS s >");
    call("XREADGROUP GROUP g ann STREAMS s >");
  }

  @ParameterizedTest
  @CsvSource({
    "XPENDING s g - + 100 ann, 3000-0",
    "XREADGROUP GROUP g ann STREAMS s 0, 3000-0",
    "XGROUP DELCONSUMER s g ann, 10",
    "XINFO STREAM s FULL, 3000-0"
  })
  void pendingEntriesOfOneConsumerAreFoundWithoutScanningOthers(String command, String replyPart) {
    deliverAroundABusyConsumer();

    Cost cost = costOf(command);

    assertThat(cost.reply).contains(replyPart);
    assertThat(cost.reads).isLessThan(100);
  }

  @Test
  void aConsumerFromBeforeVersion3IsIndexedOnceItsOldEntriesAreGone() {
    server.store.rules = 2;
    deliverAroundABusyConsumer();
    server.store.rules = 3;
    call("XADD s 3001 f v");
    call("XREADGROUP GROUP g ann STREAMS s >");
    assertThat(call("XPENDING s g - + 100 ann")).contains("\"1-0\"", "3000-0", "3001-0");

    call("XACK s g 1");
    call("XREADGROUP GROUP g ann STREAMS s 0");

    Cost cost = costOf("XPENDING s g - + 100 ann");
    assertThat(cost.reply).contains("2992-0", "3001-0").doesNotContain("\"1-0\"");
    assertThat(cost.reads).isLessThan(100);
  }
}
