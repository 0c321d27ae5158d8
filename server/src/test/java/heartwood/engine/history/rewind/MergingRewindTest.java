package heartwood.engine.history.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.UndoExamples;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Examples of REWIND with a policy for conflicts or an author, and of the reads beside it. */
class MergingRewindTest extends UndoExamples {
  /** More elements than a packed collection has. */
  private static final int SIZE = 130;

  private final ScriptedClient client = rig.proxiedClient();

  MergingRewindTest() {
    super(new DispatchRig().lead());
  }

  @Test
  void aFlushedLedgerGetsItsOtherFieldsBackAndNamesItsCounter() {
    call("HSET ledger cents 1000000 currency EUR");
    damage("FLUSHALL");
    call("HINCRBY ledger cents 5");

    assertThat(rewind("ledger", "ONCONFLICT KEEP")).matches("ledger skipped \\d+ hash 1 2 1");
    assertThat(rewind("ledger", "ONCONFLICT MERGE")).matches("ledger merged \\d+ hash 1 1 1");

    assertThat(call("HGETALL ledger")).isEqualTo("cents 5 currency EUR");
    assertThat(conflicts("ledger", "ONCONFLICT MERGE"))
        .matches("0 field cents hash 7 -1 \\d+ 1000000 nil hash 1 -1 \\d+ 5");
    assertThat(rewind("ledger", "ONCONFLICT MERGE")).matches("ledger skipped \\d+ hash 1 1 1");
  }

  @Test
  void restoreOverwritesLaterWritesOnlyOfDamagedKeys() {
    call("MSET hit old same old");
    damage("MSET hit bad same old");
    call("MSET hit new same new");
    assertThat(conflicts("hit", "")).matches("0 key nil string .* old string .* bad string .* new");

    assertThat(rewind("hit same", "ONCONFLICT RESTORE"))
        .matches("hit restored \\d+ string 1 0 0 same unchanged \\d+ string 0 0 0");

    assertThat(call("MGET hit same")).isEqualTo("old new");
  }

  @Test
  void whatAClientRemovedSinceStaysAway() {
    call("SADD s a b|HSET user name n email e");
    damage("DEL s|HDEL user email");
    call("SADD s a|SREM s a|DEL user");

    rewind("s user", "ONCONFLICT MERGE");

    assertThat(call("SMEMBERS s")).isEqualTo("b");
    assertThat(call("EXISTS user")).isEqualTo("0");
  }

  @Test
  void aGroupGoesOnAndOldEntriesComeBelowNewOnes() {
    call("XADD x 1 f a|XADD x 2 f b|XGROUP CREATE x g 0|XREADGROUP GROUP g c COUNT 1 STREAMS x >");
    damage("FLUSHALL");
    call("XADD x 3 f c");

    rewind("x", "ONCONFLICT MERGE");

    assertThat(call("XPENDING x g")).isEqualTo("1 1-0 1-0 c 1");
    assertThat(call("XREADGROUP GROUP g c STREAMS x >")).isEqualTo("x 2-0 f b 3-0 f c");
  }

  @Test
  void aWrongAcknowledgementIsUndone() {
    call("XADD x 1 f a|XGROUP CREATE x g 0|XREADGROUP GROUP g c STREAMS x >");
    damage(BAD + "XACK x g 1");
    call("XADD x 2 f b");

    rewind("x", "CLIENT bad*");

    assertThat(call("XPENDING x g")).isEqualTo("1 1-0 1-0 c 1");
    assertThat(call("XLEN x")).isEqualTo("2");
  }

  @Test
  void theExpiryIsAUnitOfItsOwn() {
    call("HSET h a 1");
    damage("EXPIRE h 1000");
    call("HSET h b 2");

    assertThat(rewind("h", "ONCONFLICT MERGE")).startsWith("h merged");

    assertThat(call("TTL h")).isEqualTo("-1");
    assertThat(call("HLEN h")).isEqualTo("2");
  }

  @ParameterizedTest
  @CsvSource({"0", "130"})
  void aGoodWriteBetweenTwoBadOnesSurvives(int otherFields) {
    fill(otherFields, i -> "HSET h f" + i + " v");
    call("HSET h a old b old c old");
    damage(
        BAD + "HSET h a bad b bad c bad",
        "HSET h a good c good added good|SET brief good",
        BAD + "HSET h a worse|HSET h a worst|HDEL h added|DEL brief",
        "SET other good");

    assertThat(rewind("MATCH *", "CLIENT bad*"))
        .contains("h merged", "brief restored")
        .doesNotContain("other");

    assertThat(call("HMGET h a b c added")).isEqualTo("good old good good");
    assertThat(call("MGET brief other")).isEqualTo("good good");
    assertThat(conflicts("h", "CLIENT bad*")).matches("0 field c .* old .* bad .* good");
    assertThat(call("TIMELINE AUTHORS " + to + " " + until))
        .contains("default bad-1 2", "default  3");
  }

  @ParameterizedTest
  @CsvSource({
    "SET k 7, INCRBY k 1000, INCR k, key nil .* 7 .* 2008 .* 1008",
    "SET k old, APPEND k !, SETRANGE k 0 o, key nil .* old .* old!! .* old!",
    "HSET k n 7, HINCRBY k n 1000, HINCRBY k n 1, field n .* 7 .* 1007 .* 1008",
    "ZADD k 7 m, ZINCRBY k 1000 m, ZINCRBY k 1 m, member m .* 7 .* 1007 .* 1008",
    "ZADD k 7 m, ZINCRBY k 1000 m, ZADD k INCR 1 m, member m .* 7 .* 1007 .* 1008",
    "HSET k n 7, HINCRBY k n 1000, MULTI|HINCRBY k n 1|EXPIRE k 99|EXEC, field n .* 1008",
    "HSET k n 7, HINCRBY k n 1000, MULTI|HINCRBY k n 1|HSET k o 1|EXEC, field n .* 1008"
  })
  void aGoodWriteThatBuildsOnABadOneIsAConflictAndOnlyLaterDamageGoes(
      String first, String bad, String good, String conflict) {
    call(first);
    damage(BAD + bad, good, BAD + bad);

    assertThat(rewind("k", BY)).matches("k merged \\d+ \\w+ 1 1 0");
    assertThat(conflicts("k", BY)).matches("0 " + conflict);
  }

  @Test
  void aGoodTransactionThatOnlyReplacesSurvivesAndHistoryNamesItsCommand() {
    call("MULTI|HINCRBY k other 1|EXPIRE k 99|EXEC");
    assertThat(call("HISTORY k")).contains("expire");
    damage(BAD + "HSET k f bad", "MULTI|HSET k f good|EXPIRE k 99|EXEC", BAD + "HSET k f worse");

    rewind("k", "CLIENT bad*");

    assertThat(call("HGET k f")).isEqualTo("good");
  }

  @Test
  void goodIncrementsBeforeTheBadOnesAreNoConflict() {
    damage(BAD + "SET n 500", "SET n 1|INCR n|HINCRBY h n 2", BAD + "INCR n|HINCRBY h n 9");

    assertThat(rewind("n h", "CLIENT bad*")).doesNotContain("skipped");

    assertThat(call("GET n")).isEqualTo("2");
    assertThat(call("HGET h n")).isEqualTo("2");
  }

  @Test
  void undoingAMergeLeavesTheWritesOfClients() {
    call("SADD s a");
    damage("DEL s");
    call("SADD s b");
    damage("REWIND s TO " + to + " UNTIL " + until + " ONCONFLICT MERGE", "SADD s c");

    rewind("MATCH *", "ONLYREWOUND ONCONFLICT MERGE");

    assertThat(call("SMEMBERS s")).isEqualTo("b c");
  }

  @Test
  void excludedKeysAreLeftOut() {
    call("MSET job:1 a user:1 a");
    damage("FLUSHALL");

    rewind("MATCH *", "EXCLUDE job:*");

    assertThat(call("KEYS *")).isEqualTo("user:1");
  }

  @ParameterizedTest
  @CsvSource({
    "SADD k m#, SCARD k, 1",
    "SADD k m#, SCARD k, 130",
    "ZADD k # m#, ZCARD k, 130",
    "HSET k f# v, HLEN k, 130",
    "XADD k 1-# f v, XLEN k, 130"
  })
  void aSlicedMergeLosesNoWrite(String add, String count, int addedSince) {
    IntFunction<String> write = i -> add.replace("#", Integer.toString(i));
    fill(SIZE, write);
    damage("FLUSHALL");
    fill(addedSince, i -> write.apply(SIZE + i));
    rig.engine.limitJobs(new JobLimits(4000, 5000));
    int total = SIZE + addedSince;

    client.send("REWIND k TO " + to + " UNTIL " + until + " ONCONFLICT MERGE");
    while (client.heard.isEmpty()) {
      rig.proxiedClient().send(write.apply(total++));
      rig.applyOnce();
    }
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(plain(client.heard.get(0))).matches("k merged \\d+ \\w+ 0 0 0");
    assertThat(total - SIZE - addedSince).as("writes during the undo").isGreaterThan(2);
    assertThat(call(count)).isEqualTo(Integer.toString(total));
  }

  @Test
  void conflictsComeInPages() {
    fill(SIZE, i -> "HSET h f" + i + " old");
    damage("DEL h");
    fill(SIZE, i -> "HSET h f" + i + " new");

    String first = conflicts("h", "ONCONFLICT MERGE");
    String second = conflicts("h", "ONCONFLICT MERGE CURSOR " + first.split(" ", 2)[0]);

    assertThat(first.split(" field ")).hasSize(1 + 100);
    assertThat(second.split(" field ")).hasSize(1 + 30).startsWith("0");
  }

  @ParameterizedTest
  @CsvSource({
    "REWIND k TO @1 BY u, need UNTIL",
    "REWIND MATCH * TO @1 ONCONFLICT MERGE, need UNTIL",
    "REWIND k TO @1 UNTIL now ONCONFLICT blend, must be KEEP",
    "REWIND k TO @1 UNTIL now BY a BY b, only once",
    "REWIND k TO ~1 UNTIL now BY a, not ~n",
    "TIMELINE CONFLICTS k @1 @1 ONCONFLICT MERGE CURSOR 02ff, invalid cursor",
    "TIMELINE AUTHORS now @1, later than"
  })
  void badInputChangesNothing(String command, String error) {
    call("SET k a|SET k b|SET k c");

    assertThat(call(command)).startsWith("-ERR").contains(error);

    assertThat(call("GET k")).isEqualTo("c");
  }

  @Test
  void aUserLearnsOnlyAboutItsOwnKeys() {
    call("ACL SETUSER app on >secret +@history ~own:*");
    damage("MSET own:1 a foreign a");
    String login = "AUTH app secret|TIMELINE ";

    assertThat(call(login + "AUTHORS " + to + " " + until)).isEqualTo("0 default  1");
    assertThat(call(login + "CONFLICTS own:1 " + to + " " + until)).isEqualTo("0");
    assertThat(call(login + "CONFLICTS foreign " + to + " " + until)).startsWith("-NOPERM");
  }

  @ParameterizedTest
  @CsvSource({"k TO @0 UNTIL now BY u", "MATCH * TO @0 UNTIL now BY u", "MATCH * TO @0 EXCLUDE k"})
  void clusterVersion3KnowsNoneOfTheOptions(String arguments) {
    assertThat(new OldCluster(3).ask("REWIND " + arguments)).isEqualTo("-ERR syntax error");
  }
}
