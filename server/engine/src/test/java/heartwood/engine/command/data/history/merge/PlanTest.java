package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.UndoCase.many;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.version.VersionedStore;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Incidents that are spelled out. Each plan is carried out, and its key is read. */
@NullMarked
class PlanTest {
  private final UndoCase incident = new UndoCase(VersionedStore.LAST_RULES);
  private final PlanRunner plans = new PlanRunner(incident.server);

  @Test
  void planChangesNothingAndListsEachPartWithBothContents() {
    incident
        .given("HSET u city Rome visits 7")
        .bad("HSET u city none", "HINCRBY u visits 50")
        .good("HSET u city Oslo", "HINCRBY u visits 1");
    long revision = incident.server.data.revision;

    PlanRunner.Reply plan = plan("u", "BAD ONCONFLICT SUBTRACT");

    assertThat(plan.outcome()).isEqualTo("restored");
    assertThat(plan.rows())
        .singleElement()
        .hasToString(
            "Row[kind=field, name=visits, now=Value[data=[58], expiry=-1, revision=%d],"
                + " planned=Value[data=[8], expiry=-1, revision=0], reason=nil]",
            revision - 1);
    assertThat(incident.server.data.revision).isEqualTo(revision);
    assertThat(plan("u", "BAD").reason()).isEqualTo("incremented");
    assertThat(plan("u", "BAD ONCONFLICT KEEP").outcome()).isEqualTo("check");
    assertThat(plan("u", "BAD FIELD city").outcome()).isEqualTo("overwritten");
    assertThat(plan("other", "BAD").outcome()).isEqualTo("unchanged");
  }

  @Test
  void keepLeavesAKeyThatWasWrittenAgainAndRestoreDropsItsLaterWrites() {
    incident.given("HSET u a 1 b 1").bad("HSET u a 0").good("HSET u b 2");

    assertThat(undo("u", "")).containsEntry("u", "kept");
    assertThat(incident.read("HMGET u a b")).isEqualTo("[0, 2]");
    assertThat(undo("u", "ONCONFLICT RESTORE")).isEmpty();
    assertThat(incident.read("HMGET u a b")).isEqualTo("[1, 1]");
  }

  @Test
  void wrongValueThatIsSavedAgainIsNamed() {
    incident
        .given("HSET item price 100 name a", "SET price 100")
        .bad("HSET item price 119", "SET price 119")
        .good("HSET item price 119 name b", "SET price 119");

    assertThat(undo("item price", "BAD")).isEqualTo(Map.of("item", "resaved", "price", "resaved"));
  }

  @Test
  void decimalsAreSubtractedExactly() {
    incident
        .given("SET s 12.5", "HSET h f 0.1", "ZADD z 0.5 m")
        .bad("INCRBYFLOAT s 12.5", "HINCRBYFLOAT h f 7", "ZINCRBY z 2.25 m")
        .good("INCRBYFLOAT s 0.25", "HINCRBYFLOAT h f 0.2", "ZINCRBY z 0.25 m");

    assertThat(undo("s h z", "BAD ONCONFLICT SUBTRACT")).isEmpty();
    assertThat(incident.read("GET s")).isEqualTo("12.75");
    assertThat(incident.read("HGET h f")).isEqualTo("0.3");
    assertThat(incident.read("ZSCORE z m")).isEqualTo("0.75");
  }

  @Test
  void additionThatWouldHaveFailedIsNamed() {
    incident
        .given("SET text abc", "SET half 0.5", "SET full 9223372036854775807")
        .bad("MSET text 1 half 1 full 1")
        .good("INCR text", "INCR half", "INCR full");

    assertThat(undo("text half full", "BAD ONCONFLICT SUBTRACT"))
        .hasSize(3)
        .allSatisfy((key, reason) -> assertThat(reason).isEqualTo("amended"));
  }

  @Test
  void additionOfAScriptThatReadTheKeyIsRepairedAndNamed() {
    incident.given("HSET w cents 1000").bad("HINCRBY w cents 500");
    incident.goodScript("HGET w cents; HINCRBY w cents -200");

    assertThat(undo("w", "BAD ONCONFLICT SUBTRACT")).containsEntry("w", "doubt");
    assertThat(incident.read("HGET w cents")).isEqualTo("800");
  }

  @Test
  void keyThatExpiredEarlyMergesWithItsSuccessorIfOnlyTheExpiryIsSelected() {
    incident.given("HSET quest kills 40 name a").bad("HINCRBY quest kills 1; PEXPIRE quest 5");
    incident.server.data.stampMillis += 100;
    incident.server.data.sweepExpired(10);
    incident.bad("HINCRBY quest kills 2; PEXPIRE quest 5");
    incident.server.data.stampMillis += 100;

    assertThat(undo("quest", "COMMAND pexpire ONCONFLICT SUBTRACT")).isEmpty();
    assertThat(incident.read("HMGET quest kills name")).isEqualTo("[43, a]");
    assertThat(incident.read("TTL quest")).isEqualTo("-1");
  }

  @Test
  void fieldOfAKeyThatTheIntervalCreatedIsRepaired() {
    incident.given("SET other 1").good("HSET item price 100 stock 1").bad("HSET item price 0");

    assertThat(undo("item", "FIELD price")).isEmpty();
    assertThat(incident.read("HMGET item price stock")).isEqualTo("[100, 1]");
  }

  @Test
  void flushOfAnAbsentKeyStandsSoTheKeyDoesNotReturn() {
    incident.given("SET k 1").bad("DEL k").good("SET other 1", "FLUSHDB");

    assertThat(undo("k", "BAD")).isEmpty();
    assertThat(incident.read("EXISTS k")).isEqualTo("0");
  }

  @Test
  void undoOfVersion12IsNeverSubtractedAgain() {
    UndoCase old = new UndoCase(12).given("SET n 100", "SET m 100").bad("INCRBY n 5", "SET m 0");
    old.write(Origin.C1, "SET m 50").good("INCR n", "INCR m").untilNow();
    old.undo("BAD ONCONFLICT SUBTRACT KEY n");
    old.undo(Origin.C1.addressOption() + " ONCONFLICT SUBTRACT");
    old.server.upgrade();

    assertThat(old.undo("BAD ONCONFLICT SUBTRACT")).isEqualTo(Map.of("m", "doubt"));
    assertThat(old.read("MGET n m")).isEqualTo("[101, 1]");
  }

  /** In each history, the commands with a mark are bad. The replay without them differs. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k a, !SET k b, SET k c IFEQ b",
        "SET k a, !SET k b, DELIFEQ k b, SET k c NX",
        "SET k a, !SET k b, RENAME k other, RENAME other k",
        "SET k a, !SET k b, SWAPDB 0 1, SWAPDB 0 1",
        "SET k 1, !INCRBYFLOAT k 1e20, INCRBYFLOAT k 3",
        "ZADD k 1 a, !ZINCRBY k 1e17 a, ZINCRBY k 20 a",
        "RPUSH k x a b x c b d, !LTRIM k 3 5, RPUSH k e",
        "RPUSH k a b, EXPIRE k 1000, !DEL k, RPUSH k c, !DEL k",
        "RPUSH k a, EXPIRE k 1000, !RPUSH k x, LPOP k, RPUSH k c"
      })
  void valueThatHistoryCannotProveIsNamed(String history) {
    incident.given("SET first 1");
    for (String line : history.split(", ", -1)) {
      incident.write(line.startsWith("!") ? Origin.A1 : Origin.B1, line.replace("!", ""));
    }
    String commands = history.contains("LTRIM") ? " COMMAND ltrim" : "";
    incident.untilNow();

    assertThat(plan("k", "BAD ONCONFLICT SUBTRACT REQUEUE" + commands).outcome())
        .isEqualTo("check");
  }

  @Test
  void memberIsNotRestoredIntoAnObjectThatAResaveHasReplaced() {
    incident.given("JSON.SET k $ {\"o\":{\"a\":1,\"b\":1}}").bad("JSON.DEL k $.o.a");
    incident.good("JSON.SET k $ {\"o\":5}");

    assertThat(plan("k", "CHANGE removed").rows()).isEmpty();
  }

  @Test
  void sumInADocumentStaysADecimal() {
    incident.given("JSON.SET k $ {\"a\":1.0}").bad("JSON.NUMINCRBY k $.a 5");
    incident.good("JSON.NUMINCRBY k $.a 1");

    assertThat(undo("k", "BAD ONCONFLICT SUBTRACT")).isEmpty();
    assertThat(incident.read("JSON.GET k $.a")).isEqualTo("[2.0]");
  }

  // ---- CHANGE and SCALE ----

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "factor:1.19 | [1049, 5, 0, 10, 4, nil, 1]",
        "difference:3 | [1248, 2, 0, 10, 4, nil, 1]",
        "value:0 | [1248, 5, 7, 10, 4, nil, 1]",
        "increased | [1248, 5, 0, 6, 4, nil, 1]",
        "decreased | [1248, 5, 0, 10, 6, nil, 1]",
        "removed | [1248, 5, 0, 10, 4, 1, 1]",
        "added | [1248, 5, 0, 10, 4, nil, nil]"
      })
  void changeSelectsOnlyThePartsThatChangedInThatWay(String change, String values) {
    incident.given("HSET h a 1049 b 2 c 7 d 6 e 6 f 1");
    incident.bad("HSET h a 1248 b 5 c 0 g 1", "HINCRBY h d 4", "HINCRBY h e -2", "HDEL h f");

    assertThat(undo("h", "CHANGE " + change)).isEmpty();
    assertThat(incident.read("HMGET h a b c d e f g")).isEqualTo(values);
  }

  @Test
  void changeSelectsDeletionsAndTrimsButNotTheWritesBetweenThem() {
    incident.given("SET s 1", "SADD e x", "RPUSH q a b c");
    incident.bad("SET s 2", "DEL s", "SREM e x", "LTRIM q 1 0", "RPUSH q d");

    assertThat(undo("s e q", "CHANGE deleted CHANGE trimmed REQUEUE")).isEmpty();
    assertThat(incident.read("GET s")).isEqualTo("2");
    assertThat(incident.read("LRANGE q 0 -1")).isEqualTo("[a, b, c, d]");
    assertThat(plan("e", "CHANGE emptied").rows()).hasSize(1);
  }

  @Test
  void scaleNamesWhatIsNoNumberOrWouldGetAFraction() {
    incident.given("HSET h n 0", "RPUSH q 2").bad("HSET h name a cents 250", "HINCRBY h n 3");
    incident.bad("SETEX s 100 8", "DEL q");

    assertThat(plan("h", "BAD SCALE 0.5").rows())
        .extracting(row -> row.name() + " " + row.reason())
        .containsExactlyInAnyOrder("name unscaled", "n unscaled", "cents nil");
    assertThat(undo("h s q", "BAD SCALE 0.5")).containsOnlyKeys("h", "q");
    assertThat(incident.read("HMGET h name n cents")).isEqualTo("[a, 3, 125]");
    assertThat(incident.read("GET s") + " " + incident.read("TTL s")).isEqualTo("4 100");
  }

  @Test
  void scaleCorrectsTheTtlOfAFieldThatHasExpiredEarly() {
    incident.given("HSET h f v other 1").bad("HPEXPIRE h 60 FIELDS 1 f");
    incident.server.data.stampMillis += 1000;
    incident.server.data.sweepExpired(10);

    assertThat(undo("h", "CHANGE ttl:60 SCALE 1000")).isEmpty();
    assertThat(incident.read("HPTTL h FIELDS 1 f")).isEqualTo("[59000]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CHANGE factor",
        "CHANGE factor:x",
        "CHANGE added:1",
        "CHANGE other",
        "SCALE x",
        "SCALE 1e999",
        "SCALE 2 ONCONFLICT KEEP"
      })
  void invalidChangeOrScaleIsAnErrorThatNamesTheOption(String options) {
    assertThat(incident.given("SET k 1").read("TIMELINE PLAN k now now " + options))
        .startsWith("-ERR")
        .contains(options.split(" ", -1)[0]);
  }

  // ---- JSON text in strings ----

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"a":1,"b":2}          | {"a":0,"b":2}    | { "a" : 0 ,  "b":3 }   | { "a" : 1 ,  "b":3 }
          {"b":2}                | {"a":0,"b":2}    | {"a":0, "b":3}         | { "b":3}
          {"b":2}                | {"b":2,"a":0}    | {"b":3 , "a":0, "c":1} | {"b":3, "c":1}
          {}                     | {"a":0}          | { "a":0 }              | { }
          {"a":{"x":[1],"y":{}}} | {}               | {"b":"\\""}           | {"b":"\\"","a":{"x":[1],"y":{}}}
          {"a":{"x":1,"y":1}}    | {"a":{"x":0}}    | {"a":{"x":5}}          | {"a":{"x":5,"y":1}}
          {"a":1}                | {"a":0}          | not JSON               | not JSON
          """)
  void pathRepairsAMemberOfJsonTextAndKeepsTheOtherBytes(
      String old, String bad, String good, String planned) {
    incident
        .given("SET k " + quoted(old))
        .bad("SET k " + quoted(bad))
        .good("SET k " + quoted(good));

    assertThat(undo("k", "BAD PATH $.a")).isEmpty();
    assertThat(incident.server.call("GET k"))
        .isEqualTo(incident.server.call("SET k " + quoted(planned) + " GET"))
        .isEqualTo(incident.server.call("GET k"));
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  // ---- Lists ----

  @Test
  void requeueDropsTheElementsThatTheDeletingScriptPushed() {
    incident.given("RPUSH q a b c").bad("DEL q; RPUSH q WRONG").good("RPUSH q d");

    assertThat(plan("q", "BAD").reason()).isEqualTo("queue");
    assertThat(undo("q", "BAD REQUEUE")).isEmpty();
    assertThat(incident.read("LRANGE q 0 -1")).isEqualTo("[a, b, c, d]");
  }

  @Test
  void trimmedElementsReturnAtTheirEndOnlyIfTheCommandIsSelected() {
    incident.given("RPUSH q a b c d e").bad("LTRIM q -2 -1").good("RPUSH q f");

    assertThat(plan("q", "BAD REQUEUE").reason()).isEqualTo("amended");
    assertThat(undo("q", "COMMAND ltrim REQUEUE")).isEmpty();
    assertThat(incident.read("LRANGE q 0 -1")).isEqualTo("[a, b, c, d, e, f]");
  }

  @Test
  void severalDeletionsReturnOldestFirstAndWithoutPoppedJobs() {
    incident.given("LPUSH q a b").bad("DEL q").good("LPUSH q c d", "RPOP q").bad("FLUSHALL");
    incident.good("LPUSH q e");

    assertThat(plan("q", "REQUEUE").rows()).hasSize(2);
    assertThat(undo("q", "BAD REQUEUE")).isEmpty();
    assertThat(incident.read("LRANGE q 0 -1")).isEqualTo("[e, d, b, a]");
  }

  @Test
  void selectedPopIsNamedAndDoesNotReturn() {
    incident.given("RPUSH q a b").bad("LPOP q", "RPUSH q WRONG").good("RPUSH q c");

    assertThat(undo("q", "BAD")).containsEntry("q", "popped");
    assertThat(incident.read("LRANGE q 0 -1")).isEqualTo("[b, c]");
  }

  @Test
  void deletedIdsDoNotReturnIfTheyNameOtherJobsNow() {
    incident.given("SET bull:id 1; HSET bull:1 to a; LPUSH bull:wait 1").bad("FLUSHALL");
    incident.good("INCR bull:id; HSET bull:1 to b; LPUSH bull:wait 1");

    assertThat(plan("bull:wait", "BAD REQUEUE MATCH bull:wait").reason()).isEqualTo("ids");
  }

  // ---- Moves ----

  @Test
  void movedDataStaysUnlessItsSourceGetsItBack() {
    incident.given("SADD a x y").bad("RENAME a b", "RENAME b c");

    assertThat(plan("c", "BAD EXCLUDE a").reason()).isEqualTo("move");
    assertThat(plan("c", "BAD EXCLUDE a").rows()).isEmpty();
    assertThat(undo("a b c", "BAD")).isEmpty();
    assertThat(incident.read("EXISTS a b c")).isEqualTo("1");
    assertThat(incident.read("SCARD a")).isEqualTo("2");
  }

  @Test
  void keyThatWasMovedFromAnotherDatabaseStays() {
    incident.given("SET other 1");
    incident.server.data.database = 1;
    incident.good("SET k only").bad("MOVE k 0");
    incident.server.data.database = 0;

    assertThat(plan("k", "BAD").reason()).isEqualTo("move");
  }

  // ---- Sizes ----

  @Test
  void deletedHashOfManyFieldsMergesWithItsSuccessorInPages() {
    incident
        .given("HSET h" + many(700, " f%d 1"))
        .bad("DEL h")
        .good("HINCRBY h f3 5", "HSET h new 1");

    assertThat(plan("h", "BAD ONCONFLICT SUBTRACT COUNT 7").rows()).hasSize(700);
    assertThat(undo("h", "BAD ONCONFLICT SUBTRACT COUNT 1000")).isEmpty();
    assertThat(incident.read("HLEN h")).isEqualTo("701");
    assertThat(incident.read("HGET h f3")).isEqualTo("6");
  }

  @Test
  void counterWithSeveralWindowsOfWritesIsExact() {
    incident.given("SET n 0");
    for (int i = 0; i < 3000; i++) {
      incident.write(i % 3 == 0 ? Origin.A1 : Origin.B1, "INCRBY n " + (i % 3 == 0 ? 1000 : 1));
      if (i == 1500) {
        incident.bad("FLUSHDB");
      }
    }
    incident.untilNow();

    assertThat(undo("n", "BAD ONCONFLICT SUBTRACT")).isEmpty();
    assertThat(incident.read("GET n")).isEqualTo("2000");
  }

  @Test
  void laterWriteOfVeryManyMembersKeepsTheOtherRepairs() {
    incident.given("ZADD z" + many(12_000, " 1 m%d"), "ZADD z 5 top").bad("ZADD z 9 top");
    incident.good("ZADD z" + many(11_000, " 2 m%d"));

    assertThat(undo("z", "BAD")).isEmpty();
    assertThat(incident.read("ZSCORE z top")).isEqualTo("5");
  }

  @Test
  void badCursorAndPurgedHistoryAreErrors() {
    incident.given("SET k 1").bad("SET k 2");
    String ask = "TIMELINE PLAN k " + incident.interval().replaceAll("TO |UNTIL ", "");

    assertThat(incident.read(ask + " CURSOR xyz")).startsWith("-ERR invalid cursor");
    assertThat(incident.read(ask + " CURSOR " + "ab".repeat(2000))).startsWith("[0, restored");
    incident.good("TIMELINE PURGE k");
    assertThat(incident.read(ask)).startsWith("-PURGED");
  }

  private PlanRunner.Reply plan(String key, String options) {
    return plans.plan(key, incident.withInterval(options));
  }

  private Map<String, String> undo(String keys, String options) {
    return plans.undo(List.of(keys.split(" ", -1)), incident.withInterval(options));
  }
}
