package heartwood.server.replication.read;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.tracking.TrackingOptions.Mode;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.read.Readers.Policy;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Batches of reads whose replies a reader computes, while the apply thread goes on. */
class ParallelReadsTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();
  private final ScriptedClient other = rig.proxiedClient();

  @BeforeEach
  void holdTheReaders() {
    rig.ask(other, "SET k 1");
    rig.parallelReads = Policy.ALWAYS;
    rig.areBatchReadersStuck = true;
  }

  private void sendBatch(String... commands) {
    client.send(commands);
    rig.settle();
  }

  private List<String> releaseReaders() {
    rig.areBatchReadersStuck = false;
    rig.settle();
    return client.heard;
  }

  private long parallelCount() {
    return rig.engine.counters().parallelReads.sum();
  }

  @Test
  void aReadThatWaitsDelaysNoWrite() {
    sendBatch("GET k");

    assertThat(rig.ask(other, "SET k 2")).isEqualTo("+OK");

    assertThat(client.heard).isEmpty();
    assertThat(releaseReaders()).containsExactly("$1 1");
  }

  @Test
  void aReaderDelaysNoReadOfAnotherClient() {
    sendBatch("GET k");
    rig.parallelReads = Policy.NEVER;

    assertThat(rig.ask(other, "GET k")).isEqualTo("$1 1");
  }

  @Test
  void clientsThatWaitForTimeKeepNoReaderFromOthers() {
    rig.ask(other, "SET brief v PX 100");
    rig.clockMillis += 200;
    rig.isDiskStuck = true;
    rig.areBatchReadersStuck = false;
    for (int i = 0; i < 2 * Readers.MAX_STARTED_BATCHES; i++) {
      sendBatch("GET brief");
    }

    assertThat(rig.ask(other, "GET k")).isEqualTo("$1 1");
    assertThat(parallelCount()).isEqualTo(1);
  }

  @Test
  void aReadDoesNotSeeTheNextWriteOfItsClient() {
    sendBatch("GET k", "SET k 2", "GET k");

    assertThat(client.heard).isEmpty();
    assertThat(releaseReaders()).containsExactly("$1 1", "+OK", "$1 2");
  }

  @Test
  void batchesAreAnsweredInOrderWhicheverReaderEndsFirst() {
    sendBatch("GET k");
    rig.ask(other, "SET k 2");
    sendBatch("GET k", "PING");

    rig.batchReaders.removeLast().run();
    rig.settle();

    assertThat(client.heard).isEmpty();
    assertThat(releaseReaders()).containsExactly("$1 1", "$1 2", "+PONG");
  }

  @Test
  void aRefusalWaitsForTheBatchBeforeIt() {
    sendBatch("GET k");
    rig.leaderWaitMillis = 0;
    rig.isPeerUp = false;
    sendBatch("GET k");

    rig.follow();

    assertThat(client.heard).isEmpty();
    assertThat(releaseReaders()).hasSize(2).startsWith("$1 1");
    assertThat(client.heard.get(1)).startsWith("-CLUSTERDOWN");
  }

  @Test
  void readsDoNotGoBackInTimeAfterOneThatRanOnTheApplyThread() {
    sendBatch("GET k", "AT now GET k", "GET k");
    sendBatch("GET k");
    rig.ask(other, "SET k 2");

    assertThat(releaseReaders()).containsExactly("$1 1", "$1 2", "$1 2", "$1 2");
  }

  @Test
  void readersResumeForAClientThatAlwaysHasReadsInFlight() {
    sendBatch("AT now GET k", "GET k");
    for (int i = 0; i < 10; i++) {
      sendBatch("GET k");
      rig.ask(other, "INCR k");
      rig.batchReaders.removeFirst().run();
      rig.settle();
    }

    assertThat(parallelCount()).isGreaterThan(5);
  }

  @Test
  void anInvalidationFollowsTheReplyWithTheOldValue() {
    client.track(Mode.READ, false);
    sendBatch("GET k");
    rig.ask(other, "SET k 2");

    assertThat(releaseReaders()).containsExactly("$1 1", "! k");
  }

  @Test
  void aKeyThatHasExpiredByTheClockWaitsForTheLog() {
    rig.ask(other, "SET brief v PX 100");
    rig.clockMillis += 200;

    sendBatch("GET k", "GET brief");

    assertThat(releaseReaders()).containsExactly("$1 1", "$-1");
    assertThat(parallelCount()).isEqualTo(1);
  }

  @Test
  void everyReadIsCountedOnce() {
    rig.observer.reset();
    rig.engine.counters().reset();

    sendBatch("GET k", "GET none", "HGET k f");

    assertThat(releaseReaders().get(2)).startsWith("-WRONGTYPE");
    assertThat(rig.observer.statistics())
        .extracting(each -> each.name() + " " + each.calls())
        .containsExactly("get 2", "hget 1");
    assertThat(rig.observer.errors()).containsOnlyKeys("WRONGTYPE").containsValue(1L);
    assertThat(rig.engine.counters().hits.sum()).isEqualTo(2);
    assertThat(rig.engine.counters().misses.sum()).isEqualTo(1);
    assertThat(parallelCount()).isEqualTo(2);
  }

  @Test
  void aReaderUsesTheRightsOfTheUser() {
    rig.ask(other, "SET secret s", "RPUSH mine et");
    rig.ask(other, "ACL SETUSER limited on nopass ~mine +@all");
    rig.areBatchReadersStuck = false;

    String reply = rig.ask(rig.loggedIn("limited"), "SORT_RO mine BY nosort GET secr*");

    assertThat(reply).startsWith("-");
  }

  @Test
  void aLongReadLeavesItsBatch() {
    long zeros = CurrentState.MAX_SHORT_ROWS * 4096;
    rig.ask(other, "SETRANGE sparse " + zeros + " x", "BITOP NOT large sparse");

    sendBatch("BITCOUNT large", "EXISTS" + " k".repeat(2000), "GET k");

    assertThat(releaseReaders()).containsExactly(":" + (8 * zeros + 4), ":2000", "$1 1");
    assertThat(rig.longReads().begun()).isEqualTo(2);
  }

  @Test
  void preparedRepliesHaveABoundedSize() {
    rig.ask(other, "SET large " + "x".repeat(400_000));

    sendBatch(Collections.nCopies(5, "GET large").toArray(String[]::new));

    assertThat(releaseReaders()).hasSize(5).allMatch(reply -> reply.startsWith("$400000 x"));
    assertThat(parallelCount()).isLessThan(3);
  }

  /** Each may take a quarter of the heap, so several readers would run out of memory. */
  @Test
  void aReadThatLoadsManyBytesIsLeftToTheApplyThread() {
    for (int i = 0; i < 3; i++) {
      rig.ask(other, "SADD s " + i + "x".repeat(3 << 20));
    }

    sendBatch("SORT_RO s ALPHA LIMIT 1 0", "SINTERCARD 2 s s", "GET k");

    assertThat(releaseReaders()).hasSize(3).noneMatch(reply -> reply.startsWith("-"));
    assertThat(parallelCount()).isEqualTo(1);
  }

  @Test
  void aPreparedReplyWaitsWhileItsClientHasNoRoom() {
    rig.fillReplyMemory(client, true);
    sendBatch("GET k");

    assertThat(releaseReaders()).isEmpty();

    rig.fillReplyMemory(client, false);
    assertThat(releaseReaders()).containsExactly("$1 1");
  }

  @Test
  void onlySoManySnapshotsAreOpen() {
    for (int i = 0; i < 3 * Readers.MAX_STARTED_BATCHES; i++) {
      sendBatch("GET k");
    }

    assertThat(rig.batchReaders).hasSize(Readers.MAX_STARTED_BATCHES);
    assertThat(releaseReaders()).hasSize(3 * Readers.MAX_STARTED_BATCHES);
    assertThat(parallelCount()).isEqualTo(3 * Readers.MAX_STARTED_BATCHES);
  }

  @Test
  void onlyLargeBatchesOfWarmReadsGoToTheReaders() {
    rig.parallelReads = Policy.COLD_OR_LARGE;

    sendBatch(Collections.nCopies(Readers.MIN_LARGE_READS - 1, "GET k").toArray(String[]::new));
    assertThat(rig.batchReaders).isEmpty();

    sendBatch(Collections.nCopies(Readers.MIN_LARGE_READS, "GET k").toArray(String[]::new));
    assertThat(rig.batchReaders).hasSize(1);
  }

  @Test
  void aReaderThatBeginsAfterASnapshotWasInstalledReadsNoClosedStore() {
    sendBatch("GET k");

    rig.pullSnapshot(100);
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(releaseReaders()).singleElement().asString().startsWith("-LOADING");
  }
}
