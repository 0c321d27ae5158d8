package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Sizes;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An undo can be repeated and widened, subtracts increments, and says what needs a person. The
 * tests at cluster version 12 show doubts that only an undo without a plan has.
 */
class FinishedUndoTest {
  private static final String BAD = "CLIENT bad";
  private static final String SUBTRACT = "CLIENT bad ONCONFLICT SUBTRACT";
  private static final int SLICE_BYTES = 300;

  private IncidentServer server = new IncidentServer();

  @ParameterizedTest
  @ValueSource(strings = {BAD, "ONCONFLICT KEEP", "ONCONFLICT MERGE"})
  void anUndoCanBeWidenedAndTheNarrowOneThenChangesNothing(String options) {
    long early = server.write("good", "SET price 450; HSET h price 450");
    long late = server.write("bad", "SET price 0; HSET h price 0; SET passing 1");
    long until = server.write("bad", "SET price 1; HSET h price 1; DEL passing");
    undo(late, until, options);

    assertThat(undo(early, until, options)).isEmpty();
    assertThat(undo(late, until, options)).isEmpty();

    assertThat(read("MGET price passing")).isEqualTo("[450, nil]");
    assertThat(read("HGET h price")).isEqualTo("450");
  }

  @ParameterizedTest
  @ValueSource(strings = {SUBTRACT, "ONCONFLICT SUBTRACT"})
  void anUndoThatWasTakenBackCanBeRunAgain(String options) {
    long to = server.write("good", "MSET price 450 n 100");
    long until = server.write("bad", "SET price 0; INCRBY n 50");
    server.write("good", "INCR n");
    undo(to, until, options);
    undo(until, server.write("good", "INCR n"), "ONLYREWOUND ONCONFLICT SUBTRACT");
    assertThat(read("MGET price n")).isEqualTo("[0, 152]");

    assertThat(undo(to, until, options)).isEmpty();

    assertThat(read("MGET price n")).isEqualTo("[450, 102]");
  }

  @Test
  void repeatAfterAnOverlappingUndoBringsNoDamageBack() {
    long first = server.write("good", "SET n 0");
    long second = server.write("bad", "INCRBY n 10");
    long third = server.write("bad", "INCRBY n 200");
    long fourth = server.write("bad", "INCRBY n 3000");
    server.write("good", "INCR n");
    undo(first, third, SUBTRACT);
    undo(second, fourth, SUBTRACT);

    undo(first, third, SUBTRACT);

    assertThat(read("GET n")).isEqualTo("1");
  }

  @Test
  void undoThatReachesOverTwoEarlierOnesBringsNoDamageBack() {
    long to = server.write("good", "SET n 0");
    long first = server.write("bad", "INCRBY n 1");
    server.write("bad", "INCRBY n 20");
    undo(to, first, SUBTRACT);
    long third = server.write("bad", "INCRBY n 300");
    long until = server.write("bad", "INCRBY n 4000");
    undo(first, third, SUBTRACT);

    assertThat(undo(to, until, SUBTRACT)).isEmpty();

    assertThat(read("GET n")).isEqualTo("0");
  }

  @Test
  void writeThatDependedOnTheDamageIsNotCalledOverwritten() {
    long to = server.write("good", "MSET balance 70 session ada");
    long until = server.write("bad", "DEL balance; EXPIRE session 900");
    server.write("good", "SET balance 0 NX; SET session bob KEEPTTL");

    assertThat(undo(to, until, BAD + " ONCONFLICT KEEP"))
        .isEqualTo(Map.of("balance", "amended", "session", "amended"));
  }

  @Test
  void aGoodExpiryThatANarrowUndoDroppedPutsTheKeyInDoubt() {
    server = new IncidentServer(12);
    long early = server.write("good", "SADD k right");
    long late = server.write("bad", "SREM k right");
    long until = server.write("bad", "SADD k wrong");
    server.write("good", "EXPIRE k 900");
    undo(late, until, BAD);

    assertThat(undo(early, until, BAD)).isEqualTo(Map.of("k", "doubt"));
  }

  @Test
  void undosThatWereTakenBackWithoutAWriteSettleNothing() {
    server = new IncidentServer(12);
    long early = server.write("good", "SET other 1");
    long late = server.write("bad", "HSET k a 2");
    long until = server.write("bad", "PEXPIRE k 10");
    server.data.stampMillis += 100;
    undo(late, until, "ONCONFLICT MERGE");
    undo(early, until, "ONCONFLICT MERGE");
    undo(until, server.data.revision, "ONLYREWOUND ONCONFLICT MERGE");

    assertThat(undo(late, until, "ONCONFLICT MERGE")).containsKey("k");
  }

  @Test
  void aStreamThatOnlyANarrowUndoBroughtBackIsInDoubt() {
    server = new IncidentServer(12);
    long early = server.write("good", "SET other 1");
    long late = server.write("bad", "XADD k 1-1 f 1");
    long until = server.write("bad", "DEL k");
    undo(late, until, "ONCONFLICT MERGE");
    server.write("good", "EXPIRE k 900");

    assertThat(undo(early, until, "ONCONFLICT MERGE")).containsKey("k");
  }

  @ParameterizedTest
  @ValueSource(strings = {"RPUSH k #", "HSET k # 1", "INCRBY k #"})
  void aWidenedUndoSeesWhatTheNarrowOneBroughtBack(String write) {
    long early = server.write("good", "SET other 1");
    long late = server.write("bad", write.replace("#", "50"));
    long until = server.write("bad", "DEL k");
    undo(late, until, "ONCONFLICT KEEP");
    server.write("good", write.replace("#", "1"));

    assertThat(undo(early, until, "ONCONFLICT KEEP")).containsKey("k");
  }

  @ParameterizedTest
  @ValueSource(strings = {SUBTRACT, "ONCONFLICT SUBTRACT"})
  void aRepeatThatStartsBetweenWritesThatCancelNamesTheKeyAndLeavesIt(String options) {
    server = new IncidentServer(12);
    long early = server.write("good", "MSET stock 100 price 450");
    long late = server.write("bad", "DECRBY stock 5; SET price 0");
    long until = server.write("bad", "INCRBY stock 5; SET price 450");
    server.write("good", "DECR stock");
    assertThat(undo(early, until, options)).isEmpty();

    assertThat(undo(late, until, options)).containsOnlyKeys("stock", "price");

    assertThat(read("MGET stock price")).isEqualTo("[99, 450]");
    assertThat(undo(early, until, options)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ONCONFLICT SUBTRACT", "ONCONFLICT KEEP", BAD})
  void aWriteThatWasUndoneWithoutAChangeSettlesNoConflict(String options) {
    server = new IncidentServer(12);
    long to = server.write("good", "SET other 1");
    long until = server.write("bad", "DECR k");
    server.write("worse", "DEL k");
    undo(until, server.write("worse", "DECR k"), "CLIENT worse");

    assertThat(undo(to, until, options)).containsKey("k").doesNotContainValue("overwritten");
  }

  @ParameterizedTest
  @CsvSource({
    "SET other 1, INCRBY k #, true",
    "SET k 0, INCRBY k #, false",
    "HSET k other 1, HINCRBY k n #, true",
    "HSET k n 0, HINCRBY k n #, false",
    "SET other 1, ZINCRBY k # n, true"
  })
  void aCounterThatOnlyUndoneWritesCreatedIsNamed(String good, String add, boolean isNamed) {
    server = new IncidentServer(8); // Version 9 restores the key: see SecondIncidentTest.
    long to = server.write("good", good);
    long first = server.write("worse", add.replace("#", "-1"));
    long until = server.write("bad", add.replace("#", "1"));
    assertThat(undo(to, first, "ONCONFLICT SUBTRACT")).isEmpty();

    assertThat(undo(to, until, SUBTRACT)).hasSize(isNamed ? 1 : 0);
  }

  @Test
  void anIncrementThatWasUndoneBeforeTheIntervalDoesNotKeepACounterAlive() {
    server = new IncidentServer(12);
    long early = server.write("good", "HSET k other 1");
    undo(early, server.write("third", "HINCRBY k n 7"), "CLIENT third");
    long to = server.write("worse", "HINCRBY k n 1");
    long until = server.write("bad", "HINCRBY k n 1");
    assertThat(undo(early, until, "CLIENT worse ONCONFLICT SUBTRACT")).isEmpty();

    assertThat(undo(to, until, SUBTRACT)).containsKey("k");
  }

  @Test
  void undoneIncrementsThatCancelDoNotKeepACounterAlive() {
    server = new IncidentServer(12);
    long to = server.write("good", "SET other 1");
    server.write("bad", "INCR k");
    server.write("worse", "INCR k");
    long until = server.write("worse", "DECR k");
    undo(to, until, "CLIENT worse");

    assertThat(undo(to, until, SUBTRACT)).containsKey("k");
  }

  @ParameterizedTest
  @ValueSource(strings = {"INCRBY k #", "HINCRBY k n #", "ZINCRBY k # n"})
  void subtractingADeletionBringsNoUndoneIncrementBack(String add) {
    long to = server.write("good", "SET other 1");
    server.write("worse", add.replace("#", "50"));
    long until = server.write("bad", "DEL k");
    assertThat(undo(to, until, "CLIENT worse")).isEmpty();
    server.write("good", add.replace("#", "1"));

    undo(to, until, SUBTRACT);

    assertThat(KeyValue.unquoted(server.call(add.replace("#", "0")))).isEqualTo("1");
  }

  @Test
  void anUndoThatRestoredAWholeStreamDoesNotEndItsDoubts() {
    server = new IncidentServer(8); // Version 9 restores the key: see SecondIncidentTest.
    long to = server.write("good", "SET other 1");
    server.write("bad", "XADD k 1-1 f 1");
    long until = server.write("worse", "XADD k 2-1 f 2");
    undo(to, until, "CLIENT worse");

    assertThat(undo(to, until, SUBTRACT)).isEqualTo(Map.of("k", "doubt"));
  }

  @Test
  void anEmptyStreamThatLostItsLastIdIsInDoubt() {
    server = new IncidentServer(12);
    long to = server.write("good", "XADD k MAXLEN 0 7-1 f 1");
    long until = server.write("bad", "DEL k");
    server.write("good", "XGROUP CREATE k g 0 MKSTREAM");

    assertThat(undo(to, until, "ONCONFLICT MERGE")).isEqualTo(Map.of("k", "doubt"));
  }

  @Test
  void anExpiryThatOnlyFoundABadFieldIsInDoubt() {
    server = new IncidentServer(12);
    long to = server.write("good", "HSET k a 1; HPEXPIRE k 50 FIELDS 1 a");
    long until = server.write("bad", "HSET k a 2");
    server.data.stampMillis += 100;
    server.write("good", "EXPIRE k 900");
    server.write("good", "HSET k b 1");

    assertThat(undo(to, until, BAD)).isEqualTo(Map.of("k", "doubt"));
  }

  @Test
  void anUndoOfOtherKeysOrOtherFieldsIsNoReasonForDoubt() {
    long early = server.write("good", "SET k right; HSET h a right b right");
    long late = server.write("bad", "SET k second; HSET h a wrong");
    long until = server.write("bad", "SET k third; HSET h b wrong");
    server.results("h", "TO @" + early + " UNTIL @" + late + " " + BAD, SLICE_BYTES);

    assertThat(undo(late, until, BAD)).isEmpty();

    assertThat(List.of(read("GET k"), read("HVALS h"))).containsExactly("second", "[right, right]");
  }

  @ParameterizedTest
  @CsvSource({"HSET k a 1, HSET k a 2, HDEL k a", "ZADD k 1 a, ZADD k 2 a, ZREM k a"})
  void aKeyThatTheDamageEmptiedKeepsAGoodPersist(String create, String change, String remove) {
    long to = server.write("good", create + "; EXPIRE k 900");
    server.write("bad", change);
    server.write("good", "PERSIST k");

    undo(to, server.write("bad", remove), BAD);

    assertThat(read("TTL k")).isEqualTo("-1");
  }

  /** Both ends of an interval such as "the last hour" move on. */
  @Test
  void aRepeatWithALaterIntervalFindsNothingLeft() {
    long to = server.write("good", "HSET h n 1 plan gold");
    long later = server.write("good", "SET other 1");
    server.write("bad", "HINCRBY h n 50; HSET h plan none junk x");
    undo(to, server.write("good", "HINCRBY h n 1"), SUBTRACT);

    assertThat(undo(later, server.write("good", "HINCRBY h n 1"), SUBTRACT)).isEmpty();

    assertThat(read("HGETALL h")).isEqualTo("[n, 3, plan, gold]");
  }

  @Test
  void theUndoOfAnotherWriterDoesNotEndTheDamage() {
    server = new IncidentServer(8); // Version 9 restores the key: see SecondIncidentTest.
    long to = server.write("good", "SET k right");
    server.write("bad", "SET k first");
    undo(to, server.write("other", "SET k other"), "CLIENT other");

    assertThat(undo(to, server.write("bad", "SET k second"), BAD)).containsKey("k");
  }

  @Test
  void anOverwrittenKeyIsListedApartAndHasNoSum() {
    long to = server.write("good", "MSET a 100 b 100");
    long until = server.write("bad", "INCRBY a 50; INCRBY b 50");
    server.write("good", "SET a 160; INCRBY b 10");
    String interval = " @" + to + " @" + until + " CLIENT bad WITHCAUSES";

    assertThat(read("TIMELINE CONFLICTS a" + interval)).endsWith("nil, overwritten]]]");
    assertThat(read("TIMELINE CONFLICTS b" + interval)).endsWith("50, incremented]]]");
    assertThat(undo(to, until, SUBTRACT)).isEqualTo(Map.of("a", "overwritten"));
    assertThat(undo(to, until, BAD)).isEqualTo(Map.of("a", "overwritten"));
    assertThat(read("MGET a b")).isEqualTo("[160, 110]");
  }

  @ParameterizedTest
  @CsvSource({"EXPIRE k 5000, CLIENT bad", "GETEX k EX 5000, ONCONFLICT MERGE"})
  void aStringGetsItsOldValueAndKeepsItsNewExpiry(String good, String options) {
    long to = server.write("good", "SET k ada EX 900");
    long until = server.write("bad", "SET k junk KEEPTTL");
    server.write("good", good);
    server.data.stampMillis += 1_000_000;

    assertThat(undo(to, until, options)).isEmpty();

    assertThat(read("GET k")).isEqualTo("ada");
    assertThat(read("TTL k")).isEqualTo("4000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "APPEND n 0",
        "APPEND n 0; INCR n",
        "INCRBYFLOAT n 1",
        "INCRBY n 9223372036854775800"
      })
  void nothingIsSubtractedAfterAnotherKindOfWrite(String good) {
    server = new IncidentServer(12);
    long to = server.write("good", "SET n 100");
    long until = server.write("bad", "DECRBY n 99");
    server.write("good", good);
    String damaged = read("GET n");

    assertThat(undo(to, until, SUBTRACT)).isEqualTo(Map.of("n", "amended"));

    assertThat(read("GET n")).isEqualTo(damaged);
  }

  @Test
  void aHotCounterGetsBackWhatAFlushTook() {
    long to = server.write("good", "SET n 5000; HSET h n 5000");
    long until = server.write("bad", "FLUSHDB");
    for (int i = 0; i < 1100; i++) {
      server.write("good", "INCR n; EXPIRE n 900; HINCRBY h n 1");
    }

    for (int run = 0; run < 2; run++) {
      assertThat(server.undo("TO @" + to + " UNTIL @" + until + " ONCONFLICT SUBTRACT", 1 << 16))
          .isEmpty();
    }

    assertThat(List.of(read("GET n"), read("HGET h n"))).containsOnly("6100");
  }

  /** Undos of two writers overlap at random, and a good client adds between their slices. */
  @ParameterizedTest
  @CsvSource({
    "SET k 0, INCRBY k #, GET k",
    "HSET k n 0, HINCRBY k n #, HGET k n",
    "HSET k n 0 wide LONG, HINCRBY k n #, HGET k n",
    "ZADD k 0 n, ZINCRBY k # n, ZSCORE k n",
    "JSON.SET k $ {}; JSON.SET k .n 0, JSON.NUMINCRBY k .n #, JSON.GET k .n"
  })
  void eachIncrementIsSubtractedExactlyOnce(String create, String add, String get) {
    IntStream seeds = IntStream.rangeClosed(1, Sizes.of("oracle.seeds", 3, 34));
    // In seed 883, an undo restores a whole key, including a field that no write changed.
    for (int seed : IntStream.concat(seeds, IntStream.of(883)).toArray()) {
      SplittableRandom random = new SplittableRandom(seed);
      IncidentServer node = new IncidentServer();
      long to = node.write("good", create.replace("LONG", "x".repeat(300)));
      long[] goodCount = {0};
      for (int step = 0; step < 24; step++) {
        String client = random.nextBoolean() ? "bad" : "worse";
        node.write(client, add.replace("#", "" + (1000L << step)));
        if (random.nextInt(3) == 0) {
          long from = random.nextLong(to, node.data.revision);
          long until = random.nextLong(from, node.data.revision + 1);
          long badBits = Long.parseLong(KeyValue.unquoted(node.call(get))) / 1000;
          node.rewind(
              "REWIND k TO @%d UNTIL @%d ONCONFLICT SUBTRACT CLIENT %s"
                  .formatted(from, until, client),
              SLICE_BYTES,
              () -> {
                if (random.nextInt(8) == 0) {
                  node.write("good", add.replace("#", "1"));
                  goodCount[0]++;
                }
                return true;
              });
          long leftBits = Long.parseLong(KeyValue.unquoted(node.call(get))) / 1000;
          assertThat(leftBits & ~badBits).as("bad writes that came back, seed %d", seed).isZero();
        }
      }

      for (String client : List.of("bad", "worse", "ba*")) {
        String options =
            "TO @%d UNTIL @%d ONCONFLICT SUBTRACT CLIENT %s"
                .formatted(to, node.data.revision, client);
        assertThat(node.undo(options, 1 << 16)).as("seed %d", seed).isEmpty();
      }

      assertThat(KeyValue.unquoted(node.call(get)))
          .as("seed %d", seed)
          .isEqualTo("" + goodCount[0]);
    }
  }

  private Map<String, String> undo(long to, long until, String options) {
    return server.undo("TO @" + to + " UNTIL @" + until + " " + options, SLICE_BYTES);
  }

  private String read(String line) {
    return KeyValue.unquoted(server.call(line));
  }
}
