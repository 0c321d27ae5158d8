package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands that share an entry or a batch of reads get replies that they could have got one by one.
 * docs/reference/guarantee-details.md lists what they share.
 */
class BatchingTest {
  private static final int COUNT = 50;
  private static final String TIME = "t=redis.call('TIME')return(t[1]*1e6+t[2])";
  private static final String LOGGED_TIME = "EVAL local\t" + TIME + " 0";
  private static final String READ_TIME = "EVAL_RO local\t" + TIME + " 0";
  private static final String MEMBERS = "SADD s a b c d e f g h i j k l m n o p";
  private static final String DRAWS = "EVAL return(redis.call('SRANDMEMBER','s',-8)) 0";

  private final DispatchRig rig = new DispatchRig().lead();

  @ParameterizedTest
  @ValueSource(strings = {LOGGED_TIME, READ_TIME, "FCALL now 0", "FCALL_RO now 0"})
  void eachScriptGetsALaterTime(String script) {
    String function = "{function_name='now',flags={'no-writes'},callback=function()local\t";
    String library = "#!lua name=clock\nredis.register_function" + function + TIME + "end}";
    rig.proxiedClient().runWords("FUNCTION", "LOAD", library);

    List<Long> times = numbers(batchOf(script));
    times.addAll(numbers(batchOf(script)));

    assertThat(times).isSorted().doesNotHaveDuplicates().startsWith(rig.clockMillis * 1000);
  }

  @ParameterizedTest
  @CsvSource({"950,50", "920,50", "990,50", "500,1100"})
  void aScriptsTimeIsInTheMillisecondByWhichKeysExpire(int microsOfMilli, int count) {
    String script =
        "local t=redis.call('TIME') t=t[1]*1e6+t[2] redis.call('PSETEX','k',1,1)"
            + " return math.floor(t/1000)+1==redis.call('PEXPIRETIME','k') and t or 0";
    String sha = rig.proxiedClient().runWords("SCRIPT", "LOAD", script).lastHeard().substring(4);
    String[] calls = Collections.nCopies(count, "EVALSHA " + sha + " 0").toArray(String[]::new);
    rig.microsOfMilli = microsOfMilli;

    List<Long> times = numbers(batch(calls));
    times.addAll(numbers(batch(calls)));

    assertThat(times).doesNotContain(0L).isSorted().doesNotHaveDuplicates();
    assertThat(times.get(0) - rig.clockMillis * 1000 - microsOfMilli).isBetween(0L, count - 1L);
  }

  @Test
  void scriptsInAnEntryOfVersion8ShareOneTime() {
    OldCluster old = new OldCluster(8);

    assertThat(numbers(old.runInOneEntry(Collections.nCopies(COUNT, LOGGED_TIME))))
        .containsOnly(old.rig.clockMillis * 1000);
  }

  @Test
  void aReadsTimeIsLaterThanThatOfEveryLoggedScriptBeforeIt() {
    List<Long> times = numbers(batchOf(LOGGED_TIME));
    times.addAll(numbers(batchOf(READ_TIME)));

    assertThat(times).isSorted().doesNotHaveDuplicates();
  }

  /** The clock stands still, so only the stored time lets a restarted node agree. */
  @Test
  void aNodeThatRestartsFromItsCheckpointGoesOnFromTheLastTime() {
    Twins twins = new Twins();
    for (int i = 0; i < 3; i++) {
      twins.send(Collections.nCopies(2, List.of(LOGGED_TIME.split(" ", -1))));
    }

    twins.requireEqual(
        twin -> {
          twin.store.checkpoint();
          twin.restart();
        });
  }

  @Test
  void timeStandsStillWithinATransaction() {
    long now = rig.clockMillis * 1000;

    List<String> replies = batch("MULTI", LOGGED_TIME, READ_TIME, "EXEC", LOGGED_TIME);

    assertThat(replies).endsWith("*2 :" + now + " :" + now, ":" + (now + 1));
  }

  @Test
  void scriptsReturnToLogTimeWhenItHasPassedThem() {
    batchOf(LOGGED_TIME);

    rig.advance(1);

    assertThat(numbers(batch(LOGGED_TIME))).containsExactly(rig.clockMillis * 1000);
  }

  @Test
  void aScriptInThePastGetsTheTimeOfItsMoment() {
    batch("SET k v", LOGGED_TIME, READ_TIME);
    String atMoment = "AT @" + rig.state.revision() + " " + READ_TIME;
    long then = rig.clockMillis * 1000;
    rig.advance(1000);
    batch(LOGGED_TIME, READ_TIME);

    assertThat(numbers(batchOf(atMoment))).containsOnly(then);
  }

  @ParameterizedTest
  @ValueSource(strings = {"EVAL", "EVAL_RO"})
  void eachScriptHasItsOwnSeed(String eval) {
    String seedsItself = "local\tt=redis.call('TIME')math.randomseed(t[2])";

    assertThat(batchOf(eval + " return(math.random(1e9)) 0")).doesNotHaveDuplicates();
    assertThat(batchOf(eval + " " + seedsItself + "return(math.random(1e9)) 0"))
        .doesNotHaveDuplicates();
  }

  @Test
  void randomMembersDoNotRepeatThoseOfTheCommandBefore() {
    batch(MEMBERS);

    assertThat(hasShiftedDraw(batchOf(DRAWS))).isFalse();
  }

  @Test
  void inVersion8EachCommandDrawsTheMembersOfTheOneBeforeShiftedByOne() {
    OldCluster old = new OldCluster(8);
    old.ask(MEMBERS);

    assertThat(hasShiftedDraw(old.runInOneEntry(Collections.nCopies(COUNT, DRAWS)))).isTrue();
  }

  private static boolean hasShiftedDraw(List<String> replies) {
    List<String> draws = replies.stream().map(reply -> reply.replaceAll("[^a-p]", "")).toList();
    return IntStream.range(1, COUNT)
        .anyMatch(i -> draws.get(i).startsWith(draws.get(i - 1).substring(1)));
  }

  @Test
  void eachReadDrawsItsOwnMembers() {
    batch("SADD s a b c d e f g h i j k l m n o p");

    assertThat(batchOf("SRANDMEMBER s -16")).doesNotHaveDuplicates();
  }

  @Test
  void streamIdsRiseWithinAMillisecond() {
    assertThat(batchOf("XADD s * f v").stream().map(id -> id.replaceFirst("\\S+ ", "")))
        .containsExactlyElementsOf(
            IntStream.range(0, COUNT).mapToObj(i -> rig.clockMillis + "-" + i).toList());
  }

  @Test
  void eachCommandHasItsOwnRevision() {
    List<String> replies =
        batch("SET a 1", "SET b 1", "TIMELINE REVISION a", "TIMELINE REVISION b");

    assertThat(replies.get(2)).isNotEqualTo(replies.get(3));
  }

  @Test
  void countsIncludeTheEarlierCommandsOfTheEntry() {
    assertThat(batch("SET a 1", "DBSIZE", "SET b 1", "DBSIZE", "FLUSHDB", "DBSIZE", "SET c 1"))
        .containsExactly("+OK", ":1", "+OK", ":2", "+OK", ":0", "+OK");
  }

  @Test
  void aConditionSeesTheEarlierCommandsOfTheEntry() {
    ScriptedClient watcher = rig.proxiedClient().run("WATCH k", "MULTI", "SET k mine");
    long index = rig.log.lastIndex();

    rig.proxiedClient().send("SET k other");
    watcher.run("EXEC");

    assertThat(rig.log.lastIndex()).isEqualTo(index + 1);
    assertThat(watcher.lastHeard()).isEqualTo("*-1");
  }

  @Test
  void aScriptInheritsNothingFromTheOneBefore() {
    String changes =
        "EVAL redis.call('SELECT',1)redis.setresp(3)cjson.encode_number_precision(2) 0";
    String looks =
        "EVAL return{redis.call('GET','k'),type(redis.call('GET','x')),cjson.encode(1.234)} 0";

    assertThat(batch("SET k v", changes, looks)).endsWith("*3 $1 v $7 boolean $5 1.234");
  }

  private List<String> batchOf(String command) {
    return batch(Collections.nCopies(COUNT, command).toArray(String[]::new));
  }

  /** Pipelines commands, of which ten or more must share an entry or a round of reads. */
  private List<String> batch(String... commands) {
    long index = rig.log.lastIndex();
    long rounds = rig.readRounds();
    List<String> replies = rig.proxiedClient().run(commands).heard;
    assertThat(rig.log.lastIndex() - index).isLessThanOrEqualTo(1 + commands.length / 10);
    assertThat(rig.readRounds() - rounds).isLessThanOrEqualTo(1 + commands.length / 10);
    assertThat(replies).hasSize(commands.length).noneMatch(reply -> reply.startsWith("-"));
    return replies;
  }

  private static List<Long> numbers(List<String> replies) {
    return new ArrayList<>(
        replies.stream().map(reply -> Long.valueOf(reply.substring(1))).toList());
  }
}
