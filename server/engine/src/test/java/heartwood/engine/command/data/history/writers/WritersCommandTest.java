package heartwood.engine.command.data.history.writers;

import static heartwood.engine.command.data.history.writers.WritersRig.UNNAMED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.history.writers.WritersRig.Fields;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The interval of these tests is the second 100 s. The application writes ten times a second. */
class WritersCommandTest {
  private static final long FROM = 100_000;
  private static final long UNTIL = 200_000;
  private static final Sender APP = new Sender(1, "10.0.0.1");
  private static final Sender SCRIPT = new Sender(2, "10.0.0.1");

  private final WritersRig rig = new WritersRig();
  private long millis;

  @Test
  void aScriptInANewClusterGetsTheOnlyUndo() {
    run(new Sender(3, "10.0.0.1"), 2000, i -> "HSET product:" + i + " price 1 stock 1");
    millis = 20_000;
    serveUntil(60_000);
    long first = rig.server.revision;
    run(SCRIPT, 700, i -> "HSET product:" + i + " price 0");
    serveUntil(UNTIL);

    Fields list = rig.writers(-3_600_000, UNTIL, "");

    assertThat(list.number("baseline-changes")).isZero();
    assertThat(undoable(list)).containsExactly("connection 700 [hset] [product:*]");
    Fields undo = list.rows().get(0).undo();
    assertThat(undo.number("to")).isEqualTo(first);
    assertThat(undo.texts("addresses")).containsExactly("10.0.0.1");
    assertThat(undo.texts("connections")).hasSize(1);
  }

  @Test
  void aConnectionNeedsAHundredKeys() {
    serveUntil(120_000);
    run(SCRIPT, 99, i -> "HSET product:" + i + " price 0");
    run(new Sender(3, "10.0.0.1"), 900, i -> "HSET product:" + i % 99 + " price " + i);
    serveUntil(150_000);
    run(new Sender(4, "10.0.0.1"), 100, i -> "HSET product:" + i + " price -1");
    serveUntil(UNTIL);

    assertThat(undoable("")).containsExactly("connection 100 [hset] [product:*]");
  }

  @Test
  void anUndoBeginsWithTheFirstWriteEvenBeforeTheInterval() {
    serveUntil(FROM - 300);
    long before = rig.server.revision;
    run(SCRIPT, 600, i -> "HSET product:" + i + " price 0");
    serveUntil(UNTIL);

    Fields row = rig.writers(FROM, UNTIL, "").rows().get(0);

    assertThat(row.summary()).isEqualTo("connection 600 [hset] [product:*]");
    assertThat(row.undo().number("to")).isEqualTo(before);
    assertThat(row.number("earlier")).isZero();
  }

  @Test
  void aRowSaysIfItsRunReachesTheStartOfTheBaseline() {
    serveUntil(50_000);
    for (int i = 0; i < 3000; i++) {
      run(SCRIPT, 1, each -> "HSET product:" + millis + " price 0");
      serveUntil(millis + (i % 100 == 0 ? 1 : 0));
    }
    long end = millis;
    serveUntil(end + 700);

    Fields row = rig.writers(end - 500, end + 700, "").rows().get(0);

    assertThat(row.text("kind")).isEqualTo("connection");
    assertThat(row.number("earlier")).isOne();
  }

  @Test
  void ofAPooledConnectionOnlyItsBurstIsUndone() {
    run(APP, 1000, i -> "SET cart:" + i + " x");
    serveUntil(50_000);
    run(APP, 1, i -> "DEL cart:0");
    serveUntil(120_000);
    run(APP, 1, i -> "DEL cart:1");
    serveUntil(150_000);
    run(APP, 800, i -> "DEL cart:" + (100 + i));
    serveUntil(UNTIL);

    Fields row = rig.writers(FROM, UNTIL, "").rows().get(0);
    rig.undo(row);

    assertThat(row.summary()).isEqualTo("connection 800 [del] [cart:*]");
    assertThat(rig.server.ask("EXISTS cart:0 cart:1")).hasToString("0");
    assertThat(rig.server.ask("EXISTS cart:100 cart:899")).hasToString("2");
  }

  @Test
  void aBurstAtTheStartOfAConnectionIsWholeUnlessItFirstFilledTheDatabase() {
    run(APP, 1000, i -> "SET cart:" + i + " x");
    run(APP, 1, i -> "DEL cart:0");
    serveUntil(120_000);
    run(SCRIPT, 300, i -> "DEL cart:" + (100 + i));
    for (int i = 0; i < 60; i++) {
      serveUntil(millis + 1000);
      run(SCRIPT, 1, each -> "HSET product:1 stock " + millis);
    }

    assertThat(undoable(rig.writers(-3_600_000, UNTIL, "")))
        .containsExactly("connection 300 [del] [cart:*]");
  }

  @Test
  void aBurstOnAPooledConnectionLeavesItsGoodWritesOfTheSameCommand() {
    run(
        new Sender(3, "10.0.0.1"),
        1,
        i -> "EVAL \"for i = 0, 999 do redis.call('HSET', 'product:' .. i, 'price', 1) end\" 0");
    servePoolUntil(150_000);
    for (int i = 0; i < 900; i++) {
      rig.write(millis++, APP, "HSET product:" + i + " price 0");
      if (i % 100 == 50) {
        rig.write(millis, APP, "HSET product:" + i + " stock -" + i);
        rig.write(millis, APP, "HSET cart:" + i + " price 7");
      }
    }
    millis += 100;
    run(APP, 1, i -> "HSET product:999 price 2");
    servePoolUntil(UNTIL);

    List<Fields> rows = rig.writers(FROM, UNTIL, "").rowsWithUndo();
    rig.undo(rows.get(0));

    assertThat(summaries(rows)).containsExactly("connection 900 [hset] [product:*]");
    assertThat(rig.server.ask("HMGET product:850 price stock")).hasToString("[\"1\", \"-850\"]");
    assertThat(rig.server.ask("HGET product:999 price")).hasToString("\"2\"");
    assertThat(rig.server.ask("EXISTS cart:50 cart:850")).hasToString("2");
  }

  @Test
  @Tag("long")
  void aShellLoopIsOneWriterWithoutThePoolBetweenItsConnections() {
    serveUntil(150_000);
    Sender reopened = new Sender(1100, "10.0.0.1");
    for (int i = 0; i < 3000; i++) {
      long connection = 100L + i + (i >= 1000 ? 1 : 0);
      rig.write(millis += 3, new Sender(connection, "10.0.0.1"), "HSET product:" + i + " price 0");
      if (i >= 1000 && i % 100 == 0) {
        rig.write(millis, reopened, "HSET product:" + i + " note x");
        rig.write(millis, reopened, "HDEL product:" + i % 400 + " stock");
      }
    }
    serveUntil(UNTIL);

    Fields row = rig.writers(FROM, UNTIL, "").rows().get(0);
    rig.undo(row);

    assertThat(row.summary()).isEqualTo("connection 3000 [hset] [product:*]");
    assertThat(row.undo().texts("connections"))
        .containsExactly("000000000-100..1099", "000000000-1101..3100");
    assertThat(rig.server.ask("HKEYS product:2000")).hasToString("[\"note\"]");
  }

  @Test
  void aSmallFirstConnectionBelongsToItsJob() {
    serveUntil(150_000);
    run(new Sender(5, "10.0.0.1"), 60, i -> "HSET product:" + i + " price 0");
    serveUntil(153_000);
    run(new Sender(6, "10.0.0.1"), 400, i -> "HSET product:" + (60 + i) + " price 0");
    serveUntil(UNTIL);

    assertThat(undoable("")).containsExactly("connection 460 [hset] [product:*]");
  }

  @Test
  void withoutABaselineAFailoverAndLateRoutineWorkDoNotStandOut() {
    run(new Sender(3, "10.0.0.1"), 1, i -> "SET version 1");
    for (; millis < UNTIL; millis += 50) {
      Sender app = new Sender(millis < 130_000 ? 1 : 1L << 30, "10.0.0.1");
      rig.write(millis, app, "HSET product:" + millis / 50 % 900 + " stock " + millis);
      if (millis > 60_000 && millis % 1000 < 50) { // The queue is trimmed only once it is full.
        rig.write(millis, app, "SET bull:mail:" + millis + ":trimmed 1");
      }
      if (millis > 170_000 && millis <= 170_050) {
        run(new Sender((1L << 30) + 1, "10.0.0.1"), 300, i -> "HSET product:" + i + " price 0");
      }
    }

    Fields list = rig.writers(-3_600_000, UNTIL, "");

    assertThat(undoable(list)).containsExactly("connection 300 [hset] [product:*]");
    assertThat(list.number("middle")).isPositive();
  }

  @Test
  void newAddressesThatSubtractTooMuchGetAnUndoThatSubtracts() {
    run(APP, 50, i -> "HSET item:" + i + " stock 1000");
    for (int i = 0; millis < UNTIL; i++, millis += 100) {
      String sale = "HINCRBY item:%d stock %d; HSET item:%d last_sold %d";
      rig.write(millis, APP, sale.formatted(i % 50, -1, i % 50, millis));
      if (millis > 150_000 && millis < 170_000) {
        rig.write(
            millis,
            new Sender(10 + i % 2, "10.0.9." + i % 2),
            "HINCRBY item:" + i % 50 + " stock -50");
      }
    }

    Fields row = rig.writers(FROM, UNTIL, "").rows().get(0);
    rig.undo(row);

    assertThat(row.summary()).isEqualTo("addresses 50 [hincrby] [item:*]");
    assertThat(rig.server.ask("HGET item:7 stock")).hasToString("\"960\"");
  }

  @Test
  void aNewChangeNamesAllCommandsOfItsTransactions() {
    serveUntil(150_000);
    run(APP, 20, i -> "HSET token:%d a 1; EXPIRE token:%d 9000".formatted(i, i));
    serveUntil(UNTIL);

    Fields row = rig.writers(FROM, UNTIL, "").rows().get(0);
    rig.undo(row);

    assertThat(row.undo().texts("commands")).containsExactlyInAnyOrder("hset", "expire");
    assertThat(rig.server.ask("EXISTS token:0 token:19")).hasToString("0");
  }

  @Test
  void aNameWithAnEmptyPartHasItsOwnPattern() {
    run(APP, 2, i -> i == 0 ? "SET t 1" : "SET :1:page:7 1");

    assertThat(rig.writers(-FROM, FROM, "").toString()).contains(":*:page:*");
  }

  @Test
  void aBusyConnectionIsFoundAmongMoreThanTheTableHolds() {
    serveUntil(150_000);
    for (int i = 0; i < 12_000; i++) {
      run(
          new Sender(100 + i, "10.0.0.1"),
          1,
          each -> "HSET product:" + millis % 50 + " stock " + millis);
      if (i % 60 == 0) {
        run(SCRIPT, 1, each -> "HSET product:" + millis + " price 0");
      }
    }
    serveUntil(UNTIL);

    Fields list = rig.writers(FROM, UNTIL, "");

    assertThat(undoable(list)).containsExactly("connection 200 [hset] [product:*]");
    assertThat(list.rows().get(1).number("connection-count")).isBetween(10_000L, 12_500L);
  }

  @Test
  void aNewNameIsSelectedLiterally() {
    serveUntil(150_000);
    rig.write(millis, new Author("default", "job[1]"), new Sender(5, "10.0.0.5"), "SET a 1");
    serveUntil(UNTIL);

    Fields list = rig.writers(FROM, UNTIL, "");
    rig.undo(list.rows().get(0));

    assertThat(undoable(list)).containsExactly("client 1 [set] [a]");
    assertThat(rig.server.ask("EXISTS a")).hasToString("0");
    assertThat(summaries(rig.writers(FROM, UNTIL, "").rows())).contains("rewind 1 [rewind] [a]");
  }

  @Test
  void addressesThatBeganApartGetRowsOfTheirOwn() {
    serveUntil(110_000);
    for (int i = 0; millis < UNTIL; i++) {
      String address = i % 3 < 2 || millis < 160_000 ? "10.0.7." + i % 2 : "10.0.8.1";
      run(new Sender(100 + i, address), 1, each -> "HSET product:" + millis + " price 0");
      serveUntil(millis + 100);
    }

    assertThat(rig.writers(FROM, UNTIL, "").rowsWithUndo())
        .map(row -> row.undo().texts("addresses"))
        .containsExactly(List.of("10.0.7.0", "10.0.7.1"), List.of("10.0.8.1"));
  }

  @Test
  void ofTheConnectionsOfANewAddressOnlyAnUntypicalOneGetsARow() {
    run(APP, 1, i -> "SET note:0 x");
    serveUntil(120_000);
    for (int batch = 1; batch <= 3; batch++) {
      run(new Sender(10 + batch, "10.0.7.1"), 200, i -> "HSET product:" + i + " price " + millis);
      serveUntil(millis + 10_000);
    }
    run(new Sender(20, "10.0.7.1"), 150, i -> "SET note:" + i + " y");
    serveUntil(UNTIL);

    assertThat(undoable(""))
        .containsExactly(
            "addresses 350 [hset, set] [product:*, note:*]", "connection 150 [set] [note:*]");
  }

  @Test
  void addressesAreNotNewBecauseAnUpgradeBeganToRecordThem() {
    for (; millis < 130_000; millis += 100) {
      rig.write(millis, Sender.UNKNOWN, "HSET product:" + millis % 777 + " stock " + millis);
    }
    serveUntil(UNTIL);

    assertThat(undoable("")).isEmpty();
  }

  @Test
  void aFlushCountsItsKeysAndExpiryIsNoWriter() {
    rig.server.database = 3;
    run(APP, 300, i -> "SET k:" + i + " x" + (i == 0 ? " PX 110000" : ""));
    rig.server.database = 0;
    serveUntil(150_000);
    rig.server.sweepExpired(10);
    rig.server.database = 3;
    run(SCRIPT, 1, i -> "FLUSHDB");

    Fields list = rig.writers(FROM, UNTIL, "");
    rig.undo(list.rows().get(0));

    assertThat(summaries(list.rows()))
        .containsExactly("flush 299 [flushdb] [*]", "steady 499 [hset] [product:*]");
    assertThat(rig.server.ask("DBSIZE")).hasToString("299");
  }

  @Test
  void aFlushCountsOnlyMatchingKeysWithAHistory() {
    rig.write(0, APP, "TIMELINE SET history-exclude-pattern page:*");
    run(APP, 300, i -> "SET page:" + i + " x");
    run(APP, 20, i -> "SET note:" + i + " x");
    serveUntil(150_000);
    run(SCRIPT, 1, i -> "FLUSHDB");

    assertThat(undoable("")).containsExactly("flush 520 [flushdb] [*]");
    assertThat(undoable("MATCH note:*")).containsExactly("flush 20 [flushdb] [*]");
    assertThat(undoable("MATCH page:*")).isEmpty();
  }

  @Test
  void keysWithoutHistoryGiveNoUndoAndNoRank() {
    rig.write(0, APP, "TIMELINE SET history-exclude-pattern page:*");
    serveUntil(150_000);
    run(SCRIPT, 900, i -> "SET page:" + i + " x");
    run(new Sender(3, "10.0.0.3"), 900, i -> "SET " + (i < 5 ? "note:" : "page:") + i + " y");
    serveUntil(UNTIL);

    assertThat(undoable("")).containsExactly("addresses 5 [set] [note:*]");
  }

  @Test
  void aPurgeHidesWhoWroteAKeyBeforeAndAfterACheckpoint() {
    serveUntil(150_000);
    String longName = "long:" + "x".repeat(500);
    run(new Sender(3, "10.0.0.3"), 1, i -> "MSET person 1 " + longName + " 1");
    run(APP, 2, i -> "DEL " + (i == 0 ? "person" : longName));
    assertThat(rig.writers(FROM, UNTIL, "").toString()).contains("10.0.0.3");

    run(APP, 2, i -> "TIMELINE PURGE " + (i == 0 ? "person" : longName));
    Fields list = rig.writers(FROM, UNTIL, "");
    rig.store.checkpoint();

    assertThat(list.toString()).doesNotContain("10.0.0.3");
    assertThat(rig.writers(FROM, UNTIL, "").rows()).isEqualTo(list.rows());
  }

  @Test
  void matchLimitsTheRowsAndTheirUndo() {
    serveUntil(150_000);
    run(APP, 60, i -> (i % 2 == 0 ? "SET order:" : "SET bill:") + i + " x");
    serveUntil(UNTIL);

    Fields wide = rig.writers(FROM, UNTIL, "MATCH o*").rows().get(0);
    Fields narrow = rig.writers(FROM, UNTIL, "MATCH order:1?").rows().get(0);

    assertThat(wide.summary()).isEqualTo("group 30 [set] [order:*]");
    assertThat(wide.undo().text("match")).isEqualTo("order:*");
    assertThat(narrow.summary()).isEqualTo("group 5 [set] [order:*]");
    assertThat(narrow.undo().text("match")).isEqualTo("order:1?");
  }

  @Test
  void newChangesShareNoUndoThatWouldTakeAnOldOne() {
    run(APP, 100, i -> "SET user:" + i + ":lock x");
    run(APP, 10, i -> "DEL user:" + i + ":lock");
    serveUntil(150_000);
    for (int i = 10; i < 60; i++) {
      rig.write(millis++, APP, "HSET user:" + i + " a 1; HSET user:" + (100 + i) + " a 1");
      rig.write(millis++, APP, "DEL user:" + i + ":lock");
      rig.write(millis++, APP, "HSET user:" + i + ":lock2:n a 1");
      rig.write(millis++, APP, "HSET user:" + (200 + i) + ":lock a 1");
      rig.write(millis++, APP, "SET user:" + (300 + i) + " x; DEL user:" + (300 + i / 2));
    }
    serveUntil(UNTIL);

    List<Fields> rows = rig.writers(FROM, UNTIL, "").rowsWithUndo();
    rows.forEach(rig::undo);

    assertThat(rig.server.ask("EXISTS user:10:lock user:30:lock user:59:lock")).hasToString("0");
    assertThat(rig.server.ask("EXISTS user:30 user:130 user:230:lock")).hasToString("0");
  }

  @Test
  void theEmptyNameIsNoPatternOfAnUndo() {
    serveUntil(150_000);
    run(APP, 5, i -> "HSET \"\" stock " + i);
    serveUntil(UNTIL);

    assertThat(undoable("")).isEmpty();
  }

  @Test
  void patternsReplaceThePartsThatVary() {
    Random random = new Random(1);
    List<IntFunction<String>> names =
        List.of(
            i -> "user:" + i + ":cart",
            i -> "user_" + i + "_flags",
            i -> "{shop" + i + "}:v2:stock",
            i -> "sess:" + new UUID(random.nextLong(), random.nextLong()),
            i -> "who:" + word(random) + (i % 9 == 0 ? "." + word(random) : "") + ":seen",
            i -> "token:" + Base64.getUrlEncoder().encodeToString(word(random).getBytes(UTF_8)),
            i -> "long:" + "x".repeat(300) + i,
            i -> "a[1]:" + i);
    for (IntFunction<String> name : names) {
      run(APP, 200, i -> "SET " + name.apply(i) + " x");
    }

    assertThat(rig.writers(-FROM, FROM, "").rows().get(0).texts("patterns"))
        .containsExactlyInAnyOrder(
            "user:*:cart",
            "user_*_flags",
            "{shop*}:v2:stock",
            "sess:*",
            "who:*:seen",
            "token:*",
            "long:*",
            "a\\\\[1\\\\]:*");
  }

  private static String word(Random random) {
    return random
        .ints(6, 'a', 'z')
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  @Test
  @Tag("long")
  void manyKeysAreEstimated() {
    serveUntil(150_000);
    run(
        SCRIPT,
        40,
        i -> "EVAL \"for i = 1, 1000 do redis.call('SET', 'k:' .. " + i + "000 + i, 1) end\" 0");

    Fields row = rig.writers(FROM, UNTIL, "").rows().get(0);

    assertThat(row.number("estimated")).isOne();
    assertThat(row.number("keys")).isBetween(38_500L, 40_000L);
    assertThat(row.number("writes")).isEqualTo(40_000);
  }

  @Test
  @Tag("long")
  void aSampleOfALongWindowStillFindsTheIdsOfASmallGroup() {
    serveUntil(150_000);
    Random random = new Random(2);
    run(APP, 500, i -> "SET flags:" + word(random) + " x");
    run(
        APP,
        110,
        i ->
            "EVAL \"for i = 1, 1000 do redis.call('HSET', 'product:' .. i, 'n', "
                + i
                + ") end\" 0");

    assertThat(undoable("")).contains("group 500 [set] [flags:*]");
  }

  @Test
  void countLimitsTheRowsWithAnUndo() {
    serveUntil(150_000);
    for (int i = 1; i <= 4; i++) {
      for (int key = 0; key < i; key++) {
        rig.write(
            millis, new Author("default", "job" + i), SCRIPT, "HSET product:" + key + " by " + i);
      }
    }

    Fields list = rig.writers(FROM, UNTIL, "COUNT 2");

    assertThat(list.rowsWithUndo()).map(row -> row.number("keys")).containsExactly(4L, 3L);
    assertThat(list.number("more")).isEqualTo(2);
  }

  @Test
  void itSaysHowFarBackItGot() {
    serveUntil(UNTIL);
    Fields whole = rig.writers(FROM, UNTIL, "");
    Fields limited = rig.writers(FROM, UNTIL, "LIMIT 400");
    rig.store.raiseHorizon(limited.number("from"));
    Fields compacted = rig.writers(FROM, UNTIL, "");

    assertThat(whole.text("cut")).isEqualTo("nil");
    assertThat(limited.text("cut")).isEqualTo("limit");
    assertThat(limited.number("changes")).isBetween(300L, 400L);
    assertThat(limited.rows().get(0).number("writes")).isEqualTo(limited.number("changes"));
    assertThat(compacted.text("cut")).isEqualTo("horizon");
    assertThat(compacted.number("from")).isEqualTo(limited.number("from"));
    assertThat(compacted.rowsWithUndo()).isEmpty();
  }

  @Test
  void badInputIsRefused() {
    serveUntil(1000);

    assertThat(rig.server.ask("TIMELINE WRITERS now @1"))
        .hasToString("-ERR the first time is later than the second");
    assertThat(rig.server.ask("TIMELINE WRITERS @1 now MATCH")).hasToString("-ERR syntax error");
    assertThat(rig.server.ask("TIMELINE WRITERS @1 now COUNT 33"))
        .hasToString("-ERR COUNT must be between 1 and 32");
    assertThat(rig.server.ask("TIMELINE WRITERS @1 now LIMIT 0"))
        .hasToString("-ERR LIMIT must be positive");
    assertThat(rig.server.ask("TIMELINE WRITERS now now").toString()).endsWith("\"rows\", []]");
  }

  private void serveUntil(long endMillis) {
    for (; millis < endMillis; millis += 100) {
      rig.write(millis, UNNAMED, APP, "HSET product:" + millis / 100 % 500 + " stock " + millis);
    }
  }

  /** Three connections take turns. */
  private void servePoolUntil(long endMillis) {
    for (; millis < endMillis; millis += 100) {
      Sender sender = millis / 100 % 3 == 0 ? APP : new Sender(8 + millis / 100 % 3, "10.0.0.1");
      String key = millis / 200 % 9 == 0 ? "cart:0" : "product:" + millis / 100 % 500;
      rig.write(millis, sender, "HSET " + key + " stock " + millis);
    }
  }

  /** One write in each millisecond. */
  private void run(Sender sender, int count, IntFunction<String> line) {
    for (int i = 0; i < count; i++) {
      rig.write(millis++, sender, line.apply(i));
    }
  }

  private List<String> undoable(String options) {
    return undoable(rig.writers(FROM, UNTIL, options));
  }

  private static List<String> undoable(Fields list) {
    return summaries(list.rowsWithUndo());
  }

  private static List<String> summaries(List<Fields> rows) {
    return rows.stream().map(Fields::summary).toList();
  }
}
