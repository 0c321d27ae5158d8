package heartwood.engine.history.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.UndoExamples;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An undo restores or names, and never guesses. */
class UndoRulesTest extends UndoExamples {

  UndoRulesTest() {
    super(new DispatchRig().lead());
  }

  @ParameterizedTest
  @CsvSource({"dead, ''", "*, EXCLUDE wait*"})
  void aTargetStaysWhileItsSourceIsLeftOut(String pattern, String excluded) {
    call("RPUSH waiting job");
    damage(BAD + "LMOVE waiting dead LEFT LEFT");
    String options = (BY + " " + excluded).strip();

    assertThat(rewind("MATCH " + pattern, options)).contains("dead skipped");
    assertThat(conflicts("dead", options + " MATCH " + pattern)).startsWith("0 move");

    undo("waiting");
    assertThat(rewind("MATCH " + pattern, options)).contains("dead deleted");
  }

  @Test
  void aGoodMoveOntoABadMemberIsNamed() {
    damage("SADD from m", BAD + "SADD into m", "SMOVE from into m");

    assertThat(undo("into")).endsWith(" 1");
  }

  @Test
  void aKeyNamedDbIsNotTakenForTheDatabase() {
    call("MSET db 1 other 1");
    damage("DEL db other");

    assertThat(rewind("db", "COUNT 9")).contains("also the name of a key");
    assertThat(call("DBSIZE")).isEqualTo("0");
    int restoredKeys = 2;
    String lastCursor = "0";
    assertThat(rewind("DB", "COUNT 9")).startsWith(restoredKeys + " " + lastCursor);
  }

  @Test
  void jobsPoppedFromAQueueThatRunsEmptyAreNamed() {
    damage("RPUSH q j1", BAD + "LPOP q", "RPUSH q j2|LPOP q|RPUSH q j3", BAD + "LPOP q");

    assertThat(undo("q")).isEqualTo("q skipped 1");
    assertThat(conflicts("q", BY + " WRITES"))
        .matches("0 \\d+ lpop kind element name 0 old j3 .* lpop .* old j1 .*");
    String cursor = conflicts("q", BY + " WRITES COUNT 1").split(" ", 2)[0];
    assertThat(conflicts("q", BY + " WRITES CURSOR " + cursor)).contains("j1").doesNotContain("j3");
  }

  @Test
  void anIncrementInALargeTransactionIsAConflictInEveryKey() {
    String bad = BAD + "MULTI|" + each(300, "HINCRBY a# n 1000|") + "EXEC";
    damage(bad, "MULTI|" + each(300, "HINCRBY a# n 1|EXPIRE a# 999|") + "EXEC", bad);

    assertThat(undo(each(300, "a# ").strip())).isEqualTo(each(300, "a# merged 1 ").strip());
    assertThat(conflicts("a299", BY + " WITHSUMS")).matches(".*field n nil .* 1001 1000");
  }

  @Test
  void anOverwriteInALargeTransactionIsNoConflict() {
    String bad = BAD + "MSET" + each(300, " a# bad");
    damage(bad, "MULTI|" + each(300, "SET a# good|EXPIRE a# 999|") + "EXEC", bad);

    assertThat(undo(each(300, "a# ").strip())).isEqualTo(each(300, "a# restored 0 ").strip());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "ZADD k 5 m; ZUNIONSTORE k 2 k b; ZADD k 6 m",
        "SET k 1 EX 999; SET k 2 KEEPTTL; SET k 3",
        "SET k 1; EVAL redis.call('set','k',redis.call('get','k')+1) 0; SET k 3"
      })
  void anOverwriteThatUsesTheOldValueCarriesTheDamage(String first, String good, String second) {
    damage(BAD + first, good, BAD + second);

    assertThat(undo("k")).matches("k merged [12]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ONCONFLICT MERGE", "ONCONFLICT KEEP", "CLIENT bad*", "DRYRUN"})
  void theSamePurchaseAfterAFlushIsAConflict(String options) {
    call("HINCRBY ledger ann 999");
    damage(BAD + "FLUSHALL");
    call("HINCRBY ledger ann 999");

    assertThat(rewind("ledger", options)).startsWith("ledger skipped");
    assertThat(conflicts("ledger", BY + " WITHSUMS")).matches("0 field ann .* -999");
  }

  @Test
  void anEqualValueSettlesOnlyAfterAnOverwrite() {
    call("MSET a 10 b 10");
    damage(BAD + "DECR a|DECR b", "INCR a|SET b 10|INCR b");

    assertThat(undo("a b")).isEqualTo("a skipped 1 b unchanged 0");
    assertThat(conflicts("a", BY + " WITHSUMS")).matches("0 key nil .* 10 .* 9 .* 10 -1");
  }

  @Test
  void goodJobsInAQueueThatTheAuthorCreatedAndDeletedComeBack() {
    damage(BAD + "RPUSH q x", "RPUSH q j1 j2", BAD + "DEL q");

    assertThat(undo("q")).isEqualTo("q merged 0");
    assertThat(call("LRANGE q 0 -1")).isEqualTo("j1 j2");
  }

  @ParameterizedTest
  @CsvSource({
    "XADD x IDMP p i3 * f b, XADD x * f c",
    "XSETID x 99999999999999, XADD x * f c",
    "XTRIM x MAXLEN 0, XADD x 2 f c|XREADGROUP GROUP g c STREAMS x >"
  })
  void aStreamWhoseHeadOrReadersKeepDamageIsNamed(String bad, String good) {
    call("XADD x 1 f a|XGROUP CREATE x g 0");
    damage(BAD + bad, good);

    assertThat(undo("x")).endsWith(" 1");
    assertThat(conflicts("x", BY + " WITHCAUSES")).matches("0 (key|doubt) nil .* (amended|doubt)");
  }

  @Test
  void restoreReplacesAKeyThatClientsNeverStopWriting() {
    call("SET k old");
    damage("SET k bad");
    ScriptedClient operator = rig.proxiedClient();

    operator.send("REWIND k TO " + to + " UNTIL " + until + " ONCONFLICT RESTORE");
    while (operator.heard.isEmpty()) {
      rig.proxiedClient().send("APPEND k !");
      rig.applyOnce();
    }
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(plain(operator.heard.get(0))).startsWith("k restored");
    assertThat(call("GET k")).startsWith("old");
  }

  @Test
  void aGoodFieldThatExpiredWithABadExpiryComesBack() {
    damage(BAD + "HSET h a 1|PEXPIRE h 5000", "HSET h b 2");
    rig.clockMillis += 6000;
    rig.monotonicNanos += 6_000_000_000L;
    rig.tick();

    assertThat(undo("h")).isEqualTo("h merged 0");
    assertThat(call("HGETALL h")).isEqualTo("b 2");
  }

  @Test
  void aSetThatWasRenamedIntoPlaceStays() {
    call("SADD s ann bob");
    damage(BAD + "SREM s bob|SADD s cy", "SADD new ann cy dee|RENAME new s");

    assertThat(undo("s")).isEqualTo("s skipped 1");
    assertThat(call("SMEMBERS s")).isEqualTo("ann cy dee");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HSET s plan pro paid LONG",
        "MULTI|HSET s plan pro paid 1|HEXPIRE s 999 FIELDS 1 paid|EXEC",
        "MULTI|DEL s|HSET s plan pro|EXEC",
        "MULTI|HDEL s plan|HSET s plan pro|EXEC"
      })
  void aFieldThatWasSetToTheBadValueStaysInEveryLayout(String good) {
    call("HSET s plan free");
    damage(BAD + "HSET s plan pro", good.replace("LONG", "x".repeat(300)));

    assertThat(undo("s")).startsWith("s skipped");
    assertThat(call("HGET s plan")).isEqualTo("pro");
  }

  @Test
  void aReplacedKeyDoesNotGetTheOldExpiry() {
    call("HSET h a 1|EXPIRE h 999");
    damage(BAD + "PERSIST h", "HSET new b 2|RENAME new h");

    assertThat(undo("h")).isEqualTo("h skipped 1");
    assertThat(call("TTL h")).isEqualTo("-1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LMOVE waiting dead LEFT LEFT",
        "RENAME waiting dead",
        "RPOPLPUSH waiting active|RPOPLPUSH active dead"
      })
  void theTargetOfAMoveStaysIfItsSourceDoesNotComeBack(String move) {
    call("RPUSH waiting job");
    damage(BAD + move, "RPUSH waiting next");

    assertThat(undo("dead")).isEqualTo("dead skipped 1");
    assertThat(call("LRANGE dead 0 -1")).isEqualTo("job");
    assertThat(conflicts("dead", BY)).matches("0 move nil nil .*");
  }

  @Test
  void aMoveIsUndoneAlsoIfItsSourceCameBackEarlier() {
    call("RPUSH waiting job");
    damage(BAD + "RPOPLPUSH waiting dead");

    assertThat(undo("waiting")).isEqualTo("waiting restored 0");
    call("RPUSH waiting next");
    assertThat(undo("dead")).isEqualTo("dead deleted 0");
  }

  @Test
  void aMoveFromAnotherDatabaseStays() {
    call("SELECT 1|SET k old");
    damage(BAD + "SELECT 1|MOVE k 0", "SELECT 1|SET k new");

    assertThat(undo("k")).isEqualTo("k skipped 1");
  }

  @Test
  void aTransactionThatIsUndoneInPartIsNamedWithItsKeys() {
    call("MSET a 100 b 100");
    damage(BAD + "MULTI|DECRBY a 30|INCRBY b 30|EXEC", "INCR b");

    assertThat(undo("a b")).isEqualTo("a restored 0 b skipped 1");
    assertThat(conflicts("b", BY + " WRITES"))
        .matches("0 \\d+ incrby kind value old 100 new 130 0 1 0 a");
  }

  @Test
  void keysThatTheUserMayNotReadAreNeitherShownNorJudged() {
    call("ACL SETUSER u on >p ~own +@all|SET secret 1");
    damage(BAD + "RENAME secret own");

    String ask = "AUTH u p|TIMELINE CONFLICTS own " + to + " " + until + " " + BY;
    assertThat(call(ask + " WRITES")).contains("rename").doesNotContain("secret");
    assertThat(call(ask)).startsWith("0 move");
  }

  @Test
  void damageThatWasRenamedAwayIsNamed() {
    call("HSET staging a 1");
    damage(BAD + "HSET staging bad 1", "RENAME staging live");

    assertThat(undo("staging")).startsWith("staging skipped");
    assertThat(conflicts("staging", BY + " WITHCAUSES")).matches("0 key .* amended");
  }

  @Test
  void thePreviewHasWhatTheMergeWillGive() {
    call("HSET h a 1 b 1|SET s 1|JSON.SET j $ {}|JSON.SET j $.a 1");
    damage(BAD + "HSET h a 2 b 2|SET s 2|JSON.SET j $.a 2", "HSET h b 3|JSON.SET j $.b 3");

    assertThat(conflicts("h", BY + " PREVIEW"))
        .matches("0 field a hash 1 -1 \\d+ 1( hash 1 -1 \\d+ 2){2}");
    assertThat(conflicts("s", BY + " PREVIEW")).matches("0 key nil string 1 -1 \\d+ 1 .*");
    String preview = conflicts("j", BY + " PREVIEW");
    assertThat(undo("j")).isEqualTo("j merged 0");
    assertThat(preview).contains(" -1 0 " + call("JSON.GET j"));
  }
}
