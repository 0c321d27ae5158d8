package heartwood.engine.history.rewind;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.UndoExamples;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster that is held at version 12 still undoes, in slices and by the rules of that version.
 */
@NullMarked
class UnplannedUndoTest extends UndoExamples {

  /** More elements than a packed collection has. */
  private static final int SIZE = 130;

  private final ScriptedClient client = rig.proxiedClient();

  UnplannedUndoTest() {
    super(DispatchRig.atVersion(12).lead());
  }

  @ParameterizedTest
  @ValueSource(strings = {"CHANGE removed", "SCALE 2"})
  void correctionsAreRefused(String option) {
    damage("SET k 1");

    assertThat(rewind("k", option)).startsWith("-ERR");
    assertThat(call("GET k")).isEqualTo("1");
  }

  @Test
  void laterWritesOfHotKeysAreNotAllRead() {
    damage(BAD + "INCRBY hits 1000", "HINCRBY other n 1");
    fill(5000, i -> "INCR hits");
    fill(5000, i -> "HINCRBY other n 1");
    long before = rig.state.revision();

    assertThat(rewind("hits other", BY)).startsWith("hits skipped");

    assertThat(rig.state.revision() - before).as("revisions of its slices").isLessThan(3);
  }

  @Test
  void sumsReadFewVersionsInATransactionThatWrites() {
    call("HSET h" + each(100, " f# 0"));
    damage(BAD + "HINCRBY h n 1000", "HINCRBY h n 1", BAD + each(100, "HINCRBY h n 1|") + "PING");
    assertThat(conflicts("h", BY + " WITHSUMS")).endsWith(" 1101 1100");

    String sums = String.join(" ", "TIMELINE CONFLICTS h", to, until, BY, "WITHSUMS");

    assertThat(call("MULTI|INCR other|" + sums + "|EXEC")).endsWith(" 1101 nil");
  }

  @Test
  void aPersistDuringTheJobStays() {
    fill(SIZE, i -> "SADD k m" + i);
    call("EXPIRE k 1000");
    damage("DEL k");
    call("SADD k new");
    rig.engine.limitJobs(new JobLimits(1000, 5000));
    client.send("REWIND k TO " + to + " UNTIL " + until + " ONCONFLICT MERGE");
    rig.applyOnce();
    rig.applyOnce();
    rig.isApplyStuck = false;

    call("EXPIRE k 2000|PERSIST k");

    assertThat(plain(client.heard.get(0))).matches("k merged \\d+ set 1 1 1");
    assertThat(call("TTL k")).isEqualTo("-1");
  }

  @Test
  void aKeyThatIsPurgedDuringTheJobStaysAsItIs() {
    fill(SIZE, i -> "SADD k m" + i);
    damage("DEL k");
    call("SADD k new");
    rig.engine.limitJobs(new JobLimits(1000, 5000));
    client.send("REWIND k TO " + to + " UNTIL " + until + " ONCONFLICT MERGE");
    rig.applyOnce();
    rig.applyOnce();
    rig.isApplyStuck = false;

    call("TIMELINE PURGE k");

    assertThat(plain(client.heard.get(0))).startsWith("k purged");
    assertThat(call("SMEMBERS k")).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ONCONFLICT MERGE", "CLIENT bad*"})
  @Tag("long")
  void aMergeDoesNotScanTheNewMembersAgainForEachWindow(String options) {
    int oldCount = 3000;
    int newCount = 3000;
    fill(oldCount, i -> "SADD k old" + i);
    damage(BAD + "DEL k");
    fill(SIZE, i -> "SADD k early" + i);
    rig.engine.limitJobs(new JobLimits(16_000, 5000));
    long stepsBefore = rig.state.store().scanSteps();

    client.send("REWIND k TO " + to + " UNTIL " + until + " " + options);
    rig.applyOnce();
    rig.applyOnce();
    rig.isApplyStuck = false;
    fill(
        1,
        i ->
            IntStream.range(0, newCount)
                .mapToObj(n -> " new" + n)
                .collect(joining("", "SADD k", "")));

    assertThat(plain(client.heard.get(0))).matches("k merged \\d+ set 0 0 0");
    assertThat(call("SCARD k")).isEqualTo(Integer.toString(oldCount + SIZE + newCount));
    assertThat(rig.state.store().scanSteps() - stepsBefore).isLessThan(6L * (oldCount + newCount));
  }

  @ParameterizedTest
  @CsvSource({
    "SET k 7, INCRBY k 1000, INCR k, MERGE, key nil .* 7 .* 2008 .* 2008",
    "SET k old, APPEND k !, SETRANGE k 0 o, MERGE, key nil .* old .* old!! .* old!!",
    "RPUSH k old, RPUSH k bad, RPUSH k good, MERGE, key nil .* old list .* old bad good bad",
    "HSET k n 7, HINCRBY k n 1000, HINCRBY k n 1, MERGE, field n .* 7 .* 2008 .* 2008",
    "HSET k n 7, HINCRBY k n 1000, HEXPIRE k 99 FIELDS 1 n, MERGE, field n .* 7 .* 2007 .* 2007",
    "ZADD k 7 m, ZINCRBY k 1000 m, ZINCRBY k 1 m, MERGE, member m .* 7 .* 2008 .* 2008",
    "ZADD k 7 m, ZINCRBY k 1000 m, ZADD k INCR 1 m, MERGE, member m .* 7 .* 2008 .* 2008",
    "HSET k n 7, HINCRBY k n 1000, MULTI|HINCRBY k n 1|EXPIRE k 99|EXEC, MERGE, field n .* 2008",
    "HSET k n 7, HINCRBY k n 1000, MULTI|HINCRBY k n 1|HSET k o 1|EXEC, MERGE, field n .* 2008",
    "HSET k n 7, HINCRBY k n 1000, HSET k other 1, KEEP, key nil hash 1 .*"
  })
  void aGoodWriteThatBuildsOnABadOneIsAConflict(
      String first, String bad, String good, String policy, String conflict) {
    call(first);
    damage(BAD + bad, good, BAD + bad);
    String options = "CLIENT bad* ONCONFLICT " + policy;

    assertThat(rewind("k", options)).matches("k skipped \\d+ \\w+ 1 1 0");
    assertThat(conflicts("k", options)).matches("0 " + conflict);
  }

  @ParameterizedTest
  @CsvSource({
    "XADD x IDMP p i3 * f b, XADD x * f c",
    "XADD x 18446744073709551615-18446744073709551615 f b, XDEL x 1",
    "XSETID x 99999999999999, XADD x * f c",
    "XTRIM x MAXLEN 0, XADD x 2 f c|XREADGROUP GROUP g c STREAMS x >"
  })
  void aStreamWhoseHeadOrReadersKeepDamageIsInDoubt(String bad, String good) {
    call("XADD x 1 f a|XGROUP CREATE x g 0");
    damage(BAD + bad, good);

    assertThat(undo("x")).endsWith(" 1");
    assertThat(conflicts("x", BY)).matches("0 doubt nil .*");
  }

  @Test
  void onlyTheMovedMembersOfASetStay() {
    call("SADD a m n");
    damage(BAD + "SMOVE a b m|SADD b junk", "DEL a");

    assertThat(undo("a b")).isEqualTo("a skipped 1 b merged 1");
    assertThat(call("SMEMBERS b")).isEqualTo("m");
  }

  @Test
  void aConflictOfTheExpiryIsStillListedAfterTheMergeHasDeletedTheKey() {
    damage(BAD + "HSET h a 1|EXPIRE h 500", "EXPIRE h 999");

    assertThat(undo("h")).startsWith("h merged");
    assertThat(call("EXISTS h")).isEqualTo("0");
    assertThat(conflicts("h", BY)).matches(".*expiry nil .*");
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
    assertThat(total - SIZE - addedSince).isGreaterThan(5);
    assertThat(call(count)).isEqualTo(Integer.toString(total));
  }
}
