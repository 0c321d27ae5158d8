package heartwood.server.replication.read;

import static heartwood.server.replication.read.InlineRig.words;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.tracking.TrackingOptions;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads on the raft loop. {@link EveryInlineReadTest} tries each command. */
class InlineReadsTest {
  private static final int MANY = 3 * InlineReads.MAX_ROWS;
  private static final String LARGE = "x".repeat(600_000);

  private final InlineRig loop = new InlineRig();
  private final DispatchRig rig = loop.rig;
  private final ScriptedClient client = loop.client;

  @BeforeEach
  void fill() {
    client.ask("SET k v");
    client.ask("HSET hash a 1 b 2");
    client.ask("HSET big" + words(MANY, " f%d v"));
  }

  @Test
  void largeRowOnDiskIsNotCheckedOnTheRaftLoop() {
    client.ask("HSET wide f " + LARGE);
    loop.checkpoint();

    loop.requireMoved("HKEYS wide"); // It asks for no value, but the checksum covers the whole row.
  }

  @Test
  void scanOverManyTombstonesMovesToTheApplyThread() {
    client.ask("MSET" + words(5000, " gone%d v"));
    loop.checkpoint();
    client.ask("DEL" + words(5000, " gone%d"));

    assertThat(loop.sendInline("KEYS *")).isEmpty();
    assertThat(loop.release()).singleElement().asString().startsWith("*3 ");
  }

  @Test
  void costlyComputationMovesToTheApplyThread() {
    client.ask("SET " + "a".repeat(400) + " " + "b".repeat(4000));

    loop.requireMoved("KEYS *" + "?".repeat(200) + "b*");
    loop.requireMoved("LCS " + "a".repeat(400) + " " + "a".repeat(400) + " LEN");
  }

  @Test
  void scriptsAndReadsOfHistoryNeverRunOnTheRaftLoop() {
    long revision = rig.state.applied().present().revision();

    List.of("EVAL_RO return(1) 0", "HISTORY k", "AT @" + revision + " GET k", "FT._LIST")
        .forEach(loop::requireMoved);
  }

  @Test
  void movedReadHoldsBackOnlyItsOwnClient() {
    ScriptedClient other = rig.client();
    other.send("GET k");

    assertThat(loop.sendInline("GET k", "HKEYS big", "HLEN big")).containsExactly("$1 v");
    assertThat(other.heard).containsExactly("$1 v");

    List<String> replies = loop.release();
    assertThat(replies).hasSize(3).endsWith(":" + MANY);
    assertThat(replies.get(1)).startsWith("*" + MANY + " ");
  }

  @Test
  void movedReadIsCountedOnce() {
    client.ask("SET string " + LARGE);
    client.ask("CONFIG SET cache-keys *");
    rig.observer.reset();
    rig.engine.counters().reset();

    assertThat(loop.sendInline("MGET k none string")).isEmpty();

    assertThat(loop.release()).containsExactly("*3 $1 v $-1 $" + LARGE.length() + " " + LARGE);
    assertThat(rig.observer.statistics())
        .extracting(each -> each.name() + " " + each.calls())
        .containsExactly("mget 1");
    assertThat(rig.engine.counters().hits.sum()).isEqualTo(2);
    assertThat(rig.engine.counters().misses.sum()).isEqualTo(1);
    assertThat(rig.engine.counters().cacheHits.sum()).isEqualTo(2);
    assertThat(rig.engine.counters().cacheMisses.sum()).isEqualTo(1);
  }

  @Test
  void hugeReadInAnEntryRunsOnAReaderAndDoesNotSeeTheNextWrite() {
    client.ask("HSET wide f " + LARGE.repeat(4));
    String value = client.ask("HGET wide f");

    loop.sendInline("SET k 1", "HGET wide f", "HSET wide f short");

    assertThat(loop.release()).containsExactly("+OK", value, ":0");
    assertThat(rig.longReads().begun()).isEqualTo(1);
  }

  @Test
  void manySmallReadsShareOneBudget() {
    client.ask("HSET medium" + words(InlineReads.MAX_ROWS - 10, " f%d v"));
    String[] reads = Collections.nCopies(40, "HKEYS medium").toArray(String[]::new);

    assertThat(loop.sendInline(reads))
        .hasSizeBetween(1, InlineReads.MAX_TASK_ROWS / InlineReads.MAX_ROWS + 2);
    assertThat(loop.release()).hasSize(reads.length);
  }

  @Test
  void commandThatKeepsMovingSkipsTheRaftLoopForAWhile() {
    loop.requireMoved("HGETALL big");
    assertThat(loop.sendInline("HGETALL hash")).hasSize(1);
    loop.requireMoved("HGETALL big");
    loop.requireMoved("HGETALL big");

    assertThat(loop.sendInline("HKEYS hash")).hasSize(1);
    assertThat(loop.sendInline("HGETALL hash")).isEmpty();
    loop.release();
    assertThat(loop.sendInline("HGETALL hash")).hasSize(1);
  }

  @Test
  void noReadRunsOnTheRaftLoopWhileTheDiskIsStalled() {
    rig.isDiskStuck = true;
    rig.client().send("SET other v");
    rig.tick(2);

    assertThat(loop.sendInline("GET k")).isEmpty();
    assertThat(loop.release()).containsExactly("$1 v");
  }

  @Test
  void raftLoopWaitsForOneLookupOnASlowDisk() {
    storeTwoSetsOnASlowDisk();
    rig.client().send("SUNION b a");

    assertThat(loop.sendInline("SUNION a b")).isEmpty();

    assertThat(rig.rowReadCount).isEqualTo(1);
    assertThat(loop.release()).containsExactly("*2 $1 1 $1 2");
  }

  @Test
  void dryRunWaitsForOneLookupOnASlowDiskToo() {
    storeTwoSetsOnASlowDisk();

    assertThat(loop.sendInline("SMOVE a b missing")).isEmpty();

    assertThat(rig.rowReadCount).isEqualTo(1);
    assertThat(loop.release()).containsExactly(":0");
  }

  /** Each lookup of a row then takes longer than a task may. */
  private void storeTwoSetsOnASlowDisk() {
    client.ask("SADD a 1");
    client.ask("SADD b 2");
    loop.checkpoint();
    long nanos = rig.monotonicNanos;
    rig.rowReadCount = 0;
    rig.onClockRead =
        () -> rig.monotonicNanos = nanos + rig.rowReadCount * 2 * InlineReads.MAX_TASK_NANOS;
  }

  @Test
  void messageIsPublishedInlineButNotBeforeAMovedRead() {
    assertThat(loop.sendInline("PUBLISH channel " + LARGE)).containsExactly(":0");

    assertThat(loop.sendInline("HKEYS big", "PUBLISH channel a")).isEmpty();
    assertThat(loop.release()).hasSize(2).endsWith(":0");
  }

  @Test
  void movedReadIsTrackedAndInvalidatedOnce() {
    client.track(TrackingOptions.Mode.READ, false);
    assertThat(loop.sendInline("HKEYS big")).isEmpty();
    loop.release();

    rig.client().ask("HSET big one more");

    assertThat(client.heard).containsExactly("! big");
  }
}
