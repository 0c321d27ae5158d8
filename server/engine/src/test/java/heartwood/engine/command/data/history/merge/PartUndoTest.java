package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** FIELD, PATH, ONLYDELETED and KEY, and transactions that an undo understands by part. */
@NullMarked
class PartUndoTest {
  private static final String PRODUCT = "HSET p price 10 stock 100 sold 0";
  private static final String SALE = "HINCRBY p stock -1; HSET p sold 7";
  private static final String READ = "HMGET p price stock sold";

  private UndoCase shop = new UndoCase(12);

  @ParameterizedTest
  @ValueSource(strings = {"FIELD price", "FIELD pri*"})
  void fieldComesBackBesideTheSalesOfItsInterval(String option) {
    shop.given(PRODUCT).bad("HSET p price 1000", SALE, "PEXPIRE p 500000").good(SALE);

    assertThat(shop.listed("p", option + " PREVIEW")).containsExactly("field price");
    assertThat(shop.undo(option)).isEmpty();

    assertThat(shop.read(READ)).isEqualTo("[10, 98, 7]");
    assertThat(shop.read("TTL p")).isEqualTo("500");
  }

  @Test
  void pathComesBackBesideTheOtherMembers() {
    shop.given(
            "JSON.SET p $ {}; JSON.SET p $.a {}; JSON.SET p $.b {}",
            "JSON.SET p $.a.price 1; JSON.SET p $.a.stock 5; JSON.SET p $.b.price 2")
        .bad(
            "JSON.SET p $.a.price 100", "JSON.SET p $.b.price 200", "JSON.NUMINCRBY p $.a.stock -1")
        .good("JSON.NUMINCRBY p $.a.stock -1; JSON.SET p $.sold 7");

    assertThat(shop.undo("PATH $.*.price")).isEmpty();

    assertThat(shop.read("JSON.GET p")).isEqualTo("{a:{price:1,stock:3},b:{price:2},sold:7}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FIELD price", "FIELD pri*"})
  void undoOfAFieldNeitherCreatesNorDeletesAKey(String option) {
    shop.given("HSET gone price 1", "HSET last other 1", "SET text 1")
        .bad(
            "HSET new price 5 stock 1",
            "DEL gone",
            "HSET last price 5",
            "SET text 2",
            "HSET unrelated stock 1")
        .good("HDEL last other");

    assertThat(shop.listed("last", option + " BAD")).containsExactly("key nil");
    assertThat(shop.undo(option + " BAD"))
        .isEqualTo(Map.of("new", "existence", "gone", "existence", "last", "existence"));

    assertThat(
            shop.read("HGET new price")
                + shop.read("EXISTS gone")
                + shop.read("HGET last price")
                + shop.read("GET text"))
        .isEqualTo("5052");
  }

  @Test
  void deletedDocumentGetsItsMembersBackBesideAMergedOne() {
    shop =
        new UndoCase(13)
            .given("JSON.SET k $ {\"a\":1,\"b\":1}")
            .bad("DEL k")
            .good("JSON.MERGE k $ {\"b\":2}");

    shop.undo("BAD");

    assertThat(shop.read("JSON.GET k .a") + shop.read("JSON.GET k .b")).isEqualTo("12");
  }

  @Test
  void logoutInTheIntervalIsNoWrongField() {
    shop.given("HSET s cart 1").bad("HSET s cart 2", "DEL s");

    assertThat(shop.undo("FIELD cart")).isEmpty();
    assertThat(shop.read("EXISTS s")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BAD",
        "BAD ONCONFLICT KEEP",
        "BAD FIELD stock",
        "ONCONFLICT MERGE",
        "ONCONFLICT KEEP"
      })
  void widerUndoFindsTheOtherFieldOfTheSameWrite(String wider) {
    shop.given(PRODUCT).bad("HSET p price 1000 stock 0");
    shop.undo("BAD FIELD price");

    assertThat(shop.undo(wider)).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 100, 0]");
  }

  @Test
  void undoOfOneFieldIsNotInTheWayOfASubtractionFromAnother() {
    shop.given(PRODUCT)
        .good("HSET p price 1000", SALE)
        .bad("HINCRBY p stock -50")
        .good(SALE)
        .untilNow();
    shop.undo("FIELD price");

    assertThat(shop.undo("BAD ONCONFLICT SUBTRACT")).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 98, 7]");
  }

  @Test
  void undoneDeletionIsNotInTheWayOfOlderDamage() {
    shop.given(PRODUCT).bad("HINCRBY p stock -50; HSET p price wrong");
    long before = shop.server.data.revision;
    shop.write(Origin.C1, "DEL p").good("HINCRBY p stock -1");
    shop.server.undo("TO @%d UNTIL now ONLYDELETED ONCONFLICT SUBTRACT".formatted(before), 300);

    assertThat(shop.good(SALE).undo("BAD ONCONFLICT SUBTRACT")).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 98, 7]");
  }

  @ParameterizedTest
  @CsvSource({"12, BAD", "12, FIELD price", "13, BAD", "13, FIELD price"})
  void fieldGoesBackPastAFlushThatItHadHiddenFromItsUndo(int version, String options) {
    shop = new UndoCase(version);
    long before = shop.given(PRODUCT).server.data.revision;
    shop.given("FLUSHDB").bad("HSET p price 1000");
    shop.server.undo("TO @%d UNTIL @%d ONCONFLICT MERGE".formatted(before, before + 1), 300);

    assertThat(shop.undo(options)).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 100, 0]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FIELD price", "BAD", "BAD ONCONFLICT SUBTRACT"})
  void undoThatWasTooWideCanBeTakenBackAndNarrowed(String options) {
    long before = shop.given(PRODUCT).server.data.revision;
    long after = shop.bad("HSET p price 1000").good("HSET p stock 5").server.data.revision;
    shop.server.undo("TO @%d UNTIL @%d FIELD price".formatted(before, after), 300);
    shop.server.undo("TO @%d UNTIL now ONLYREWOUND ONCONFLICT SUBTRACT".formatted(after), 300);

    assertThat(shop.undo(options)).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 5, 0]");
  }

  @ParameterizedTest
  @ValueSource(ints = {11, 12})
  void commandDoesNotTakeBackTheIncrementOfASale(int versionOfTheWrites) {
    shop = new UndoCase(versionOfTheWrites).given(PRODUCT).bad("HSET p price 1000", SALE);
    shop.server.upgradeTo(12);

    assertThat(shop.undo("COMMAND hset")).isEqualTo(Map.of("p", "commands"));

    assertThat(shop.read(READ)).isEqualTo("[10, 99, 7]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "11 | {cart=commands, p=commands} | [10, 99, 7] 2 500",
        "12 | {} | [10, 99, 0] 2 -1"
      })
  void planTellsTheCommandsOfATransactionApartIfHistoryDoes(
      int versionOfTheWrites, String causes, String values) {
    shop =
        new UndoCase(versionOfTheWrites)
            .given(PRODUCT, "HSET cart a 1")
            .bad("HSET p price 1000", SALE, "HINCRBY cart a 1; EXPIRE cart 500");
    shop.server.upgrade();

    assertThat(shop.undo("COMMAND hset COMMAND expire")).hasToString(causes);

    assertThat(shop.read(READ) + " " + shop.read("HGET cart a") + " " + shop.read("TTL cart"))
        .isEqualTo(values);
  }

  @Test
  void planSeesTheValueBeforeAnExpiryInOldHistory() {
    shop = new UndoCase(11).given("HSET cart a 1").bad("HSET cart a 2; EXPIRE cart 500");
    shop.server.upgrade();

    assertThat(shop.undo("BAD")).isEmpty();

    assertThat(shop.read("HGET cart a") + " " + shop.read("TTL cart")).isEqualTo("1 -1");
  }

  @ParameterizedTest
  @ValueSource(ints = {11, 12})
  void commandDoesNotTakeBackTheValueBeforeAnExpiry(int versionOfTheWrites) {
    shop =
        new UndoCase(versionOfTheWrites)
            .given("HSET cart a 1", "HSET item a 1")
            .bad("HSET cart a 2; EXPIRE cart 500", "EXPIRE item 500");
    shop.server.upgradeTo(12);

    assertThat(shop.undo("COMMAND expire")).isEqualTo(Map.of("cart", "commands"));
    assertThat(shop.read("HGET cart a") + " " + shop.read("TTL item")).isEqualTo("2 -1");
  }

  @Test
  void commandSeesAWriteBeforeADeletion() {
    shop.given("HSET k a 1").bad("HSET k a 2; DEL k");

    assertThat(shop.undo("COMMAND hset")).isEqualTo(Map.of("k", "commands"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      COMMAND hset FIELD sold       | [10, 99, 0]
      COMMAND hset FIELD stock      | [10, 99, 7]
      COMMAND hincrby FIELD stock   | [10, 100, 7]
      COMMAND hincrby COMMAND hset  | [10, 100, 0]
      """)
  void fieldSettlesWhatACommandSelectsOfASale(String options, String values) {
    shop.given(PRODUCT).bad(SALE);

    assertThat(shop.undo(options)).isEmpty();
    assertThat(shop.read(READ)).isEqualTo(values);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      HINCRBY p stock -1; HSET p sold 7   | COMMAND hset FIELD stock
      HINCRBY p stock -1; HSET p sold 7   | COMMAND hset FIELD st*
      HSET p stock 99; HINCRBY p sold 7   | COMMAND hincrby FIELD stock
      HSET p stock 99; EXPIRE p 500       | COMMAND expire FIELD stock
      """)
  void fieldIsAConflictIfOldHistoryHidesWhichCommandWroteIt(String transaction, String options) {
    shop = new UndoCase(11).given(PRODUCT).bad(transaction);
    shop.server.upgrade();

    assertThat(shop.undo(options)).isEqualTo(Map.of("p", "commands"));
    assertThat(shop.read("HGET p stock")).isEqualTo("99");

    assertThat(shop.undo("FIELD stock")).isEmpty();
    assertThat(shop.read("HGET p stock")).isEqualTo("100");
  }

  @Test
  void pathIsAConflictIfOldHistoryHidesWhichCommandWroteIt() {
    shop =
        new UndoCase(11)
            .given("JSON.SET p $ {\"stock\":100,\"sold\":0}")
            .bad("JSON.SET p $.stock 99; EXPIRE p 500");
    shop.server.upgrade();

    assertThat(shop.undo("COMMAND expire PATH $.stock")).isEqualTo(Map.of("p", "commands"));
    assertThat(shop.read("JSON.GET p .stock")).isEqualTo("99");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FIELD price", "FIELD pri*"})
  void oldTransactionOnOtherFieldsIsNoConflict(String option) {
    shop = new UndoCase(11).given(PRODUCT).bad("HSET p price 1000", SALE);
    shop.server.upgrade();

    assertThat(shop.undo("COMMAND hset " + option)).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 99, 7]");
  }

  @Test
  void subtractWorksBesideAnotherFieldAndCanBeTakenBack() {
    shop.given(PRODUCT).bad("HINCRBY p stock -50").good(SALE);

    assertThat(shop.undo("BAD ONCONFLICT SUBTRACT")).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 99, 7]");

    assertThat(shop.good(SALE).takeBack("SUBTRACT")).isEmpty();
    assertThat(shop.read(READ)).isEqualTo("[10, 48, 7]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      HINCRBY p stock -1; HSET p sold 7     | 99
      HSET p sold 7; HINCRBY p stock -1     | 99
      HGET p stock; HINCRBY p stock -1      | 49
      HSET p stock 50; HINCRBY p stock -1   | 49
      """)
  void counterIsSubtractedUnlessAScriptHasReadOrSetIt(String script, String stock) {
    shop.given(PRODUCT).bad("HINCRBY p stock -50").goodScript(script);

    assertThat(shop.undo("BAD ONCONFLICT SUBTRACT")).containsKey("p");
    assertThat(shop.read("HGET p stock")).isEqualTo(stock);
  }

  @Test
  void onlyAScriptThatMayHaveSeenTheFieldIsADoubt() {
    shop.given(PRODUCT, "HSET q price 10")
        .bad("HSET p price 1000", "HSET q price 1000")
        .goodScript(SALE)
        .goodScript("HGET q price; HSET q total 1000");

    assertThat(shop.undo("FIELD price")).isEqualTo(Map.of("q", "doubt"));
  }

  @Test
  void onlyDeletedLeavesOtherWritesAndALastPop() {
    shop.given("SET item 1", "RPUSH queue job", "SET other 1")
        .bad("EXPIRE item -5", "HSET cart a 1; EXPIRE cart 500", "LPOP queue", "SET other 2");

    assertThat(shop.undo("ONLYDELETED")).isEmpty();
    assertThat(shop.read("MGET item other") + shop.read("EXISTS cart") + shop.read("EXISTS queue"))
        .isEqualTo("[1, 2]10");

    shop.undo("ONLYDELETED COMMAND lpop");
    assertThat(shop.read("EXISTS queue")).isEqualTo("1");
  }

  @Test
  void rangeSelectsTheConnectionsBetweenItsEnds() {
    shop.given("MSET a 1 b 1 c 1 d 1")
        .write(Origin.A1, "SET a 2")
        .write(Origin.A2, "SET b 2")
        .write(Origin.B1, "SET c 2")
        .write(Origin.B2, "SET d 2")
        .untilNow();

    shop.undo("CONNECTION 3f09a61c2-2..3");

    assertThat(shop.read("MGET a b c d")).isEqualTo("[2, 1, 1, 2]");
  }

  @Test
  void listedKeysAreUndoneInPagesAndTheOthersLater() {
    shop.given("MSET a 1 b 1 c 1").bad("MSET a 2 b 2 c 2");

    shop.undo("KEY c KEY a KEY missing COUNT 1");
    assertThat(shop.read("MGET a b c")).isEqualTo("[1, 2, 1]");

    assertThat(shop.undo("BAD")).isEmpty();
    assertThat(shop.read("MGET a b c")).isEqualTo("[1, 1, 1]");
  }

  @Test
  void movedElementStaysIfItsSourceIsNotListed() {
    shop.given("RPUSH jobs one two").bad("LMOVE jobs active LEFT RIGHT");

    assertThat(shop.undo("KEY active")).isEqualTo(Map.of("active", "move"));
  }

  @Test
  void namedKeysAndFieldsMayBeCalledLikeTheOptions() {
    shop.given("HSET requeue requeue 1 field 1 x 1").bad("HSET requeue requeue 2 field 2 x 2");

    shop.server.rewind("REWIND requeue " + shop.interval() + " FIELD field FIELD requeue", 300);

    assertThat(shop.read("HMGET requeue requeue field x")).isEqualTo("[1, 1, 2]");
  }

  @ParameterizedTest
  @CsvSource({
    "FIELD f7, false",
    "FIELD f7*, true",
    "ONCONFLICT KEEP, false",
    "ONCONFLICT MERGE, true",
    "BAD, true"
  })
  void undoOfOneFieldInThousandsWritesOnlyThatField(String options, boolean isWrittenLater) {
    shop.given("HSET big" + UndoCase.many(5000, " f%d good")).bad("HSET big f7 bad");
    if (isWrittenLater) {
      shop.good("HSET big f8 new");
    }
    long rows = shop.server.data.keyspace.writer().rows().storedItemCount();

    assertThat(shop.undo(options)).isEmpty();
    assertThat(shop.read("HGET big f7")).isEqualTo("good");
    shop.good("HSET big f9 new").takeBack("MERGE");
    assertThat(shop.read("HMGET big f7 f9")).isEqualTo("[bad, new]");

    assertThat(shop.server.data.keyspace.writer().rows().storedItemCount() - rows).isLessThan(10);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      12 | k TO @1 FIELD a                                     | need UNTIL
      12 | k TO @1 UNTIL now FIELD a ONCONFLICT KEEP           | must be MERGE or SUBTRACT
      12 | k TO @1 UNTIL now PATH $.a ONCONFLICT RESTORE       | must be MERGE or SUBTRACT
      12 | k TO @1 UNTIL now FIELD a ONEXPIRED RENEW           | do not go with
      12 | k TO @1 UNTIL now PATH $.a[0]                       | without an index
      12 | k TO @1 UNTIL now PATH $                            | lead to a member
      12 | k TO @1 UNTIL now REQUEUE ONCONFLICT RESTORE        | does not go with
      12 | k TO @1 UNTIL now KEY k                             | KEY needs MATCH or DB
      12 | k TO @1 UNTIL now CONNECTION 3f09a61c2-9..3         | an id that HISTORY shows
      12 | DB TO @1 UNTIL now ONLYREWOUND ONLYDELETED          | does not go with
      11 | k TO @1 UNTIL now FIELD a                           | syntax error
      11 | k TO @1 UNTIL now REQUEUE                           | syntax error
      11 | DB TO @1 UNTIL now ONLYDELETED                      | syntax error
      11 | DB TO @1 UNTIL now CONNECTION 3f09a61c2-3..9        | an id that HISTORY shows
      """)
  void isRefused(int clusterVersion, String arguments, String error) {
    shop = new UndoCase(clusterVersion).given("SET k v");

    assertThat(shop.server.rewind("REWIND " + arguments, 1000).toString()).contains(error);
  }
}
