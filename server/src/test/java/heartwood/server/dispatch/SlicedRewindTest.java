package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.client.ErrorReplies;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** REWIND of keys that are larger than a slice, which has about six small rows here. */
class SlicedRewindTest {
  private static final int IDLE_MILLIS = 5_000;

  /** More elements than a packed collection has. */
  private static final int SIZE = 130;

  private static final byte ELEMENTS = 0x03;
  private static final byte JOBS = 0x45;

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @BeforeEach
  void useSmallSlices() {
    rig.engine.limitJobs(new JobLimits(1000, IDLE_MILLIS));
  }

  @ParameterizedTest
  @CsvSource({
    "SADD k m#, SMEMBERS k",
    "ZADD k # m#, ZRANGE k 0 -1 WITHSCORES",
    "HSET k f# v#, HGETALL k",
    "RPUSH k #~, LRANGE k 0 -1",
    "XADD k 1-# f v#, XRANGE k - +",
    "APPEND k #~, GET k"
  })
  void aDeletedKeyOfEachTypeComesBackOverManyEntries(String add, String read) {
    fill(i -> add.replace("#", Integer.toString(i)).replace("~", "x".repeat(300)));
    String value = call(read);
    String moment = now();
    call("DEL k");
    long index = rig.state.appliedIndex();

    assertThat(call("REWIND k TO " + moment)).startsWith("*1 *3 $1 k $8 restored :");

    assertThat(rig.state.appliedIndex() - index).isGreaterThan(5);
    assertThat(call(read)).isEqualTo(value);
    assertThat(call("HISTORY k NOVALUES COUNT 1")).contains("rewind");
    assertThat(rowCount(JOBS)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SADD k m#", "ZADD k # m#", "HSET k f# v#", "RPUSH k #~", "APPEND k #~"})
  void anEqualValueIsComparedInSlicesAndStaysUntouched(String add) {
    fill(i -> add.replace("#", Integer.toString(i)).replace("~", "x".repeat(300)));
    String moment = now();
    call("DEL k");
    call("REWIND k TO " + moment);
    long elements = rowCount(ELEMENTS);
    long index = rig.state.appliedIndex();

    assertThat(call("REWIND k TO " + moment)).contains("unchanged");

    assertThat(rig.state.appliedIndex() - index).isGreaterThan(5);
    assertThat(rowCount(ELEMENTS)).isEqualTo(elements);
  }

  @Test
  @Tag("long")
  void aDifferenceInAnySliceIsFound() {
    fill(i -> "HSET k f" + i + " old");
    fill(i -> "RPUSH l " + "x".repeat(50));
    String moment = now();

    for (int i = 0; i < SIZE; i++) {
      call("HSET k f" + i + " new");
      call("LSET l " + i + " new");
      assertThat(call("REWIND k l TO " + moment)).matches(".*k .8 restored .*l .8 restored .*");
    }
  }

  @Test
  void aDryRunComparesAndCopiesNothing() {
    fill(i -> "HSET k f" + i + " old");
    String moment = now();
    call("HSET k f1 old");
    long elements = rowCount(ELEMENTS);

    assertThat(call("REWIND k TO " + moment + " DRYRUN")).contains("unchanged");
    call("DEL k");
    assertThat(call("REWIND k TO " + moment + " DRYRUN")).contains("restored");

    assertThat(call("EXISTS k")).isEqualTo(":0");
    assertThat(rowCount(ELEMENTS)).isEqualTo(elements);
  }

  @Test
  void aSmallRewindTakesOneEntry() {
    call("HSET k f old");
    String moment = now();
    call("DEL k");
    long index = rig.state.appliedIndex();

    assertThat(call("REWIND k TO " + moment)).contains("restored");

    assertThat(rig.state.appliedIndex()).isEqualTo(index + 1);
  }

  @Test
  void rowsLargerThanASliceAreCopied() {
    String large = "x".repeat(5000);
    call("HSET k a " + large + " b small c " + large);
    String moment = now();
    call("DEL k");

    assertThat(call("REWIND k TO " + moment)).contains("restored");
    assertThat(call("REWIND k TO " + moment)).contains("unchanged");

    assertThat(call("HGET k c")).endsWith(large);
  }

  @Test
  void allKeysSwitchInOneRevisionWhileOtherClientsAreServed() {
    call("SET s old");
    String moment = deletedSet();
    call("SET s new");
    ScriptedClient other = rig.proxiedClient();
    begin("REWIND s k k TO " + moment);

    other.send("SADD k meanwhile", "SCARD k", "GET s");
    step();
    step();
    rig.settle();
    assertThat(other.heard).containsExactly(":1", ":1", "$3 new");

    assertThat(finish()).matches(".*s .8 restored .*k .8 restored .*k .9 unchanged .*");
    assertThat(call("SCARD k")).isEqualTo(":" + SIZE);
    assertThat(call("GET s")).isEqualTo("$3 old");
  }

  @Test
  void aKeyThatWasFoundEqualIsRestoredIfItChangesBeforeTheSwitch() {
    call("HSET h f old");
    String moment = deletedSet();
    begin("REWIND h k TO " + moment);

    rig.proxiedClient().send("HSET h f new");

    assertThat(finish()).matches(".*h .8 restored .*k .8 restored .*");
    assertThat(call("HGET h f")).isEqualTo("$3 old");
  }

  @Test
  void pipelinedCommandsKeepTheirPlaces() {
    String moment = deletedSet();

    client.run("SADD k before", "REWIND k TO " + moment, "PING", "SADD k after", "SCARD k");

    assertThat(client.heard.remove(1)).contains("restored");
    assertThat(client.heard).containsExactly(":1", "+PONG", ":1", ":" + (SIZE + 1));
  }

  @Test
  void concurrentJobsAreInterleaved() {
    String moment = deletedSet();
    ScriptedClient second = rig.proxiedClient().send("REWIND k TO " + moment);
    begin("REWIND k TO " + moment);

    assertThat(finish()).contains("restored");
    assertThat(second.heard).singleElement().asString().contains("restored");
    assertThat(call("SCARD k")).isEqualTo(":" + SIZE);
  }

  @Test
  void aPageWithALargeKeyHasTheUsualReply() {
    call("SET s old");
    String moment = deletedSet();
    call("FLUSHALL");

    String reply = call("REWIND MATCH * TO " + moment);

    assertThat(reply).startsWith("*3 :2 $1 0 :");
    String revision = "@" + reply.substring(reply.lastIndexOf(':') + 1);
    assertThat(call("AT " + revision + " SCARD k")).isEqualTo(":" + SIZE);
    assertThat(call("REWIND DB TO " + moment + " CONFIRM " + revision)).startsWith("*3 :0 $1 0 :");
  }

  @Test
  void aWriteToTheDatabaseMeanwhileFailsConfirm() {
    String moment = deletedSet();
    begin("REWIND DB TO " + moment + " CONFIRM " + now());

    rig.proxiedClient().send("SET meanwhile 1");

    assertThat(finish()).startsWith("-ERR the database has changed since @");
    assertThat(call("EXISTS k")).isEqualTo(":0");
    requireOnlyTheOldSetAfterSweeps();
  }

  @Test
  void aWriteToAnotherDatabaseMeanwhileDoesNotFailConfirm() {
    String moment = deletedSet();
    begin("REWIND DB TO " + moment + " CONFIRM " + now());

    rig.proxiedClient().send("SELECT 1", "SET meanwhile 1");

    assertThat(finish()).startsWith("*3 :1 $1 0 :");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "SWAPDB 2 3"})
  void keyIsRestoredEvenIfItsDatabaseIsFlushedOrSwapped(String meanwhile) {
    client.run("SELECT 2");
    client.heard.clear();
    fill(i -> "SELECT 2|SADD k m" + i);
    String moment = now();
    call("SELECT 2|SET k string");
    begin("REWIND k TO " + moment);

    rig.proxiedClient().send(meanwhile);

    assertThat(finish()).contains("restored");
    assertThat(call("SELECT 2|SCARD k")).isEqualTo(":" + SIZE);
    assertThat(call("SELECT 2|DBSIZE")).isEqualTo(":1");
    assertThat(call("SELECT 3|TYPE k"))
        .isEqualTo(meanwhile.equals("FLUSHALL") ? "+none" : "+string");
  }

  @Test
  void aPurgeMeanwhileEndsTheJobAndItsCopyIsSwept() {
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    rig.proxiedClient().send("TIMELINE PURGE k");

    assertThat(finish()).startsWith("-PURGED");
    sweep();
    assertThat(rowCount(ELEMENTS)).isZero();
    assertThat(rowCount(JOBS)).isZero();
  }

  @Test
  void jobPinsItsMomentAgainstCompaction() {
    call("TIMELINE SET history-retention 1s");
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    rig.advance(2000);
    rig.engine.destinations().writes.proposeSweep();

    assertThat(finish()).contains("restored");
    sweep();
    rig.advance(1000); // This sweep waits for a write.
    sweep();
    assertThat(call("AT " + moment + " SCARD k")).startsWith("-COMPACTED");
    assertThat(call("SCARD k")).isEqualTo(":" + SIZE);
  }

  @Test
  void turningHistoryOffEndsTheJob() {
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    rig.proxiedClient().send("TIMELINE SET history-retention 0");

    assertThat(finish()).startsWith("-COMPACTED");
    sweep();
    assertThat(rowCount(ELEMENTS)).isZero();
  }

  @Test
  void aValueThatExpiresMeanwhileIsNotRestored() {
    fill(i -> "SADD k m" + i);
    call("PEXPIRE k 1000");
    String moment = now();
    call("DEL k");
    begin("REWIND k TO " + moment);

    rig.advance(2000);

    assertThat(finish()).contains("expired");
    requireOnlyTheOldSetAfterSweeps();
  }

  @Test
  void fieldsMayExpireBeforeAndDuringTheCopy() {
    fill(i -> "HSET k f" + i + " v|HPEXPIRE k " + (1000 + i % 4 * 1000) + " FIELDS 1 f" + i);
    String moment = now();
    call("DEL k");
    rig.advance(1500);
    begin("REWIND k TO " + moment);

    rig.advance(1000);

    assertThat(finish()).contains("restored");
    assertThat(call("HLEN k")).isEqualTo(":" + SIZE / 2);
    sweep();
    assertThat(call("HLEN k")).isEqualTo(":" + SIZE / 2);
    assertThat(call("REWIND k TO " + moment)).contains("unchanged");
  }

  @Test
  void leaderChangeBetweenSlicesFailsTheRewindAndTheJobTimesOut() {
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    rig.follow();

    assertThat(finish()).isEqualTo("-" + ErrorReplies.INTERRUPTED);
    assertThat(rig.forwarded()).isEmpty();
    rig.lead();
    sweep();
    assertThat(rowCount(JOBS)).isPositive();
    rig.advance(IDLE_MILLIS);
    requireOnlyTheOldSetAfterSweeps();
    assertThat(call("REWIND k TO " + moment)).contains("restored");
  }

  @Test
  void leaderChangeBetweenPatchesMakesAnUndoUncertainAndItsRepeatSubtractsOnce() {
    call("SET n 100");
    fill(i -> "SADD k m" + i);
    String to = now();
    call("INCRBY n 50|DEL k");
    String undo = "REWIND n k TO " + to + " UNTIL " + now() + " ONCONFLICT SUBTRACT";
    call("INCR n");
    begin(undo);
    step();

    rig.follow();

    assertThat(finish()).isEqualTo("-" + ErrorReplies.UNCERTAIN);
    rig.lead();
    assertThat(call("GET n") + " " + call("EXISTS k")).isEqualTo("$3 101 :0");
    call(undo);
    assertThat(call("GET n") + " " + call("SCARD k")).isEqualTo("$3 101 :" + SIZE);
  }

  @Test
  void sliceWithAnUnknownOutcomeMakesTheRewindUncertain() {
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    rig.isPeerUp = false;
    rig.settle();
    rig.isApplyStuck = false;
    rig.follow();
    rig.giveUpOnOpenProposals();

    assertThat(client.heard).containsExactly("-" + ErrorReplies.UNCERTAIN);
  }

  @Test
  void aRewindThatNeverBeganGoesToTheNextLeader() {
    String moment = deletedSet();
    rig.isPeerUp = false;
    client.run("REWIND k TO " + moment);

    rig.followCommitOf(rig.node.core().lastIndex());

    assertThat(rig.forwardedRequests()).containsExactly("REWIND k TO " + moment);
  }

  @Test
  void aSliceAfterTheDeadlineFindsNoJob() {
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    rig.advance(IDLE_MILLIS);

    assertThat(finish()).startsWith("-ERR REWIND was abandoned");
    requireOnlyTheOldSetAfterSweeps();
  }

  @Test
  void aFullDiskEndsTheJob() {
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    rig.refusalOfData = "MISCONF full";

    assertThat(finish()).isEqualTo("-MISCONF full");
    assertThat(call("EXISTS k")).isEqualTo(":0");
  }

  @Test
  void rewindContinuesAfterItsClientDisconnects() {
    String moment = deletedSet();
    begin("REWIND k TO " + moment);

    client.disconnect();
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(call("SCARD k")).isEqualTo(":" + SIZE);
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  @Test
  void aBlockedClientGetsAnElementOfTheRestoredKey() {
    fill(i -> "ZADD k " + i + " m" + i);
    String moment = now();
    call("DEL k");
    ScriptedClient blocked = rig.proxiedClient().run("BZPOPMIN k 0");

    call("REWIND k TO " + moment);

    assertThat(blocked.heard).containsExactly("*3 $1 k $2 m1 $1 1");
  }

  @Test
  void transactionsAndScriptsCannotRewind() {
    String moment = deletedSet();

    assertThat(call("MULTI|REWIND k TO " + moment + "|EXEC")).startsWith("-EXECABORT");
    assertThat(call("EVAL return(redis.call('REWIND','k','TO',ARGV[1])) 0 " + moment))
        .contains("not allowed from script");
  }

  @Test
  void aPageEndsInsideARevisionThatHasChangedTooManyKeys() {
    int keyCount = 12_000;
    StringBuilder mset = new StringBuilder("MSET");
    for (int i = 0; i < keyCount; i++) {
      mset.append(' ').append(i).append(" v");
    }
    String moment = now();
    call(mset.toString());

    for (String option : List.of(" DRYRUN", "")) {
      List<Long> counts = pageCounts("MATCH * TO " + moment + option);
      assertThat(counts).allMatch(count -> count <= 10_000);
      assertThat(counts.stream().mapToLong(count -> count).sum()).isEqualTo(keyCount);
    }
    assertThat(call("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void keysThatAreLargerThanTheBudgetComeBack() {
    rig.engine.limitJobs(JobLimits.DEFAULT);
    fill(i -> "SADD k " + i + "x".repeat(30_000));
    for (int round = 0; round < 10; round++) {
      String prefix = "SET s" + round + ":";
      fill(i -> prefix + i + " " + "x".repeat(1000));
    }
    String moment = now();
    call("FLUSHALL");
    lowerBudget();

    assertThat(pageCounts("MATCH * TO " + moment)).hasSizeGreaterThan(4);

    assertThat(call("SCARD k")).isEqualTo(":" + SIZE);
    assertThat(call("DBSIZE")).isEqualTo(":" + (1 + 10 * SIZE));
  }

  @Test
  void concurrentLargeCommandsDoNotFailASlice() {
    rig.engine.limitJobs(JobLimits.DEFAULT);
    fill(i -> "SADD k " + i + "x".repeat(23_000)); // Fits the overlay with its copy.
    call("SETRANGE large 0 " + "x".repeat(200_000));
    String moment = now();
    call("DEL k");
    lowerBudget();
    begin("REWIND k TO " + moment);
    rig.settle();
    rig.isDiskStuck = true; // The next batches gather behind an entry that is not written yet.
    rig.proxiedClient().run("SET first 1");

    ScriptedClient other = rig.proxiedClient();
    for (int i = 0; i < 60; i++) {
      other.send("COPY large copy" + i);
    }
    step();
    rig.settle();
    rig.isDiskStuck = false;

    assertThat(finish()).contains("restored");
  }

  private void lowerBudget() {
    rig.budgetBytes = 1 << 20;
    sweep();
    assertThat(rig.state.applied().budgetBytes()).isEqualTo(1 << 20);
  }

  /** Follows the cursor of a REWIND to its end, and returns the count of each page. */
  private List<Long> pageCounts(String arguments) {
    List<Long> counts = new ArrayList<>();
    String cursor = "0";
    do {
      String[] reply = call("REWIND " + arguments + " CURSOR " + cursor).split(" ", -1);
      assertThat(reply).startsWith("*3");
      counts.add(Long.parseLong(reply[1].substring(1)));
      cursor = reply[3];
    } while (!cursor.equals("0"));
    return counts;
  }

  /** Fills the set k and deletes it. Returns the moment before that. */
  private String deletedSet() {
    fill(i -> "SADD k m" + i);
    String moment = now();
    call("DEL k");
    return moment;
  }

  private void fill(IntFunction<String> commands) {
    ScriptedClient writer = rig.proxiedClient();
    for (int i = 1; i <= SIZE; i++) {
      writer.send(commands.apply(i).split("\\|", -1));
    }
    rig.settle();
    assertThat(writer.heard).noneMatch(reply -> reply.startsWith("-"));
  }

  private String now() {
    return "@" + rig.state.revision();
  }

  /** Sends commands, separated by bars, on a new connection. Returns the last reply. */
  private String call(String commands) {
    ScriptedClient caller = rig.proxiedClient().run(commands.split("\\|", -1));
    return caller.heard.get(caller.heard.size() - 1);
  }

  /** Sends a REWIND and applies its first two slices. The third is not proposed yet. */
  private void begin(String rewind) {
    client.send(rewind);
    step();
    step();
    assertThat(client.heard).isEmpty();
    assertThat(rowCount(JOBS)).isPositive();
  }

  private void step() {
    rig.applyOnce();
  }

  private String finish() {
    rig.isApplyStuck = false;
    rig.settle();
    assertThat(client.heard).hasSize(1);
    return client.heard.get(0);
  }

  private void sweep() {
    for (int i = 0; i < 30; i++) {
      rig.tick();
    }
  }

  private void requireOnlyTheOldSetAfterSweeps() {
    sweep();
    assertThat(rowCount(JOBS)).isZero();
    assertThat(rowCount(ELEMENTS)).isEqualTo(SIZE);
  }

  private long rowCount(byte table) {
    return StrictStore.rowsOf(rig.state.store(), table);
  }
}
