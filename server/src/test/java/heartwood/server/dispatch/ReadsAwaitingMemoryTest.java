package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.testsupport.TestLog;
import org.junit.jupiter.api.Test;

/** A client has not taken its replies: its reads wait, and everything keeps its order. */
class ReadsAwaitingMemoryTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.client();
  private final ScriptedClient other = rig.client();

  private String ask(String command) {
    return rig.ask(other, command);
  }

  @Test
  void readsAreDeferredUntilTheClientConsumesEarlierReplies() {
    ask("SET k 1");
    rig.fillReplyMemory(client, true);
    client.send("GET k", "TIME", "STRLEN k", "NO SUCH", "GET k");
    rig.settle();
    assertThat(client.heard).isEmpty();
    assertThat(ask("GET k")).as("nobody else waits").isEqualTo("$1 1");

    rig.fillReplyMemory(client, false);
    rig.settle();
    assertThat(client.heard).hasSize(5);
    assertThat(client.heard.get(0)).isEqualTo("$1 1");
    assertThat(client.heard.get(1)).startsWith("-ERR internal error");
    assertThat(rig.engine.counters().internalErrors.sum()).isEqualTo(1);
    TestLog.current().allowErrors("command failed");
    assertThat(client.heard.get(2)).isEqualTo(":1");
    assertThat(client.heard.get(3)).startsWith("-ERR unknown command 'NO'");
    assertThat(client.heard.get(4)).isEqualTo("$1 1");
  }

  @Test
  void aReadDoesNotSeeWhatItsClientWroteAfterIt() {
    client.send("SET k 1");
    rig.fillReplyMemory(client, true);
    client.send("GET k", "SET k 2", "GET k");
    rig.settle();
    assertThat(client.heard).containsExactly("+OK", "$1 1", "+OK");

    rig.fillReplyMemory(client, false);
    rig.settle();
    assertThat(client.heard).containsExactly("+OK", "$1 1", "+OK", "$1 2");
  }

  /** What is told without being run has its place too. */
  @Test
  void laterErrorDoesNotOvertakeADeferredRead() {
    ask("SET k 1");
    rig.fillReplyMemory(client, true);
    client.send("GET k");
    rig.settle();
    rig.isPeerUp = false;
    rig.leaderWaitMillis = 0;
    client.send("STRLEN k");
    rig.settle();
    rig.follow();
    assertThat(client.heard).isEmpty();

    rig.fillReplyMemory(client, false);
    rig.settle();
    assertThat(client.heard).hasSize(2);
    assertThat(client.heard.get(0)).isEqualTo("$1 1");
    assertThat(client.heard.get(1)).startsWith("-MOVED");
  }

  @Test
  void deferredReadCanAlsoBeALongRead() {
    StringBuilder fill = new StringBuilder("HSET big");
    for (int i = 0; i < 2000; i++) {
      fill.append(" f").append(i).append(" v");
    }
    ask(fill.toString());
    rig.fillReplyMemory(client, true);
    client.send("HGETALL big", "HKEYS big", "HLEN big");
    rig.settle();
    assertThat(rig.longReads().begun()).isZero();

    rig.fillReplyMemory(client, false);
    rig.settle();
    assertThat(client.heard).hasSize(3);
    assertThat(client.heard.get(0)).startsWith("*4000 ");
    assertThat(client.heard.get(1)).startsWith("*2000 ");
    assertThat(client.heard.get(2)).isEqualTo(":2000");
  }

  @Test
  void deferredReadsOfADisconnectedClientAreDropped() {
    rig.fillReplyMemory(client, true);
    client.send("GET k", "GET k");
    rig.settle();
    client.disconnect();
    rig.fillReplyMemory(other, false); // Somebody has taken something.
    rig.settle();
    assertThat(client.heard).isEmpty();
    assertThat(client.atNode().unansweredCount()).isZero();
  }

  /** Replies to these cannot wait: few are on their way until their size is known. */
  @Test
  void newClientStartsWithASmallWindowOfNonDeferrableCommands() {
    rig.isDiskStuck = true;
    client.send("SET k 1");
    for (int i = 0; i < 100; i++) {
      client.send("GET k");
    }
    rig.settle();
    assertThat(client.atNode().unansweredCount()).isLessThan(10);
    other.send("SET j 1", "SET j 2", "SET j 3", "SET j 4", "SET j 5", "SET j 6", "SET j 7");
    rig.settle();
    assertThat(other.atNode().unansweredCount()).as("what is answered with OK").isEqualTo(7);

    rig.isDiskStuck = false;
    rig.settle();
    assertThat(client.heard).hasSize(101).endsWith("$1 1");
  }

  @Test
  void messageWaitsForLogTimeBehindItsClientsReadButNotForMemory() {
    ask("SET brief 1 PX 100");
    rig.clockMillis += 200;
    rig.isDiskStuck = true;
    rig.fillReplyMemory(client, true);
    client.send("GET brief", "GET brief", "PUBLISH done 1", "GET brief");
    rig.settle();

    assertThat(ask("PUBLISH done 2")).isEqualTo(":0");
    assertThat(client.heard).isEmpty();
    rig.isDiskStuck = false;
    rig.settle();
    assertThat(client.heard).containsExactly("$-1", "$-1", ":0");
  }

  @Test
  void readDoesNotSeeWhatFollowedALaterPublishOfItsClient() {
    ask("SET job 1");
    rig.fillReplyMemory(client, true);
    client.send("GET job", "PUBLISH done job");
    rig.settle();

    ask("SET job 2");
    rig.fillReplyMemory(client, false);
    rig.settle();

    assertThat(client.heard).containsExactly("$1 1", ":0");
  }

  @Test
  void readDoesNotSeeALaterWriteOfItsClientWhoseOutcomeWasUnknown() {
    rig.fillReplyMemory(client, true);
    client.send("SET k 1", "GET k");
    rig.settle();
    rig.isPeerUp = false;
    client.send("SET k 2");
    rig.settle();
    long index = rig.log.lastIndex();

    rig.follow().giveUpOnOpenProposals();
    rig.follow().followNext();
    rig.fillReplyMemory(client, false);
    rig.settle();

    assertThat(rig.state.appliedIndex()).isGreaterThanOrEqualTo(index);
    assertThat(client.heard).hasSize(3).startsWith("+OK", "$1 1");
    assertThat(client.heard.get(2)).startsWith("-UNCERTAIN");
  }

  @Test
  void readDoesNotSeeALaterWriteOfItsClientThatIsAppliedBeforeItIsReportedAsUnknown() {
    rig.fillReplyMemory(client, true);
    rig.isApplyStuck = true;
    client.send("SET k 1", "GET k");
    rig.settle();
    rig.isPeerUp = false;
    client.send("SET k 2");
    rig.settle();
    rig.follow().giveUpOnOpenProposals();
    rig.follow().followNext();

    rig.isApplyStuck = false;
    rig.settle();

    assertThat(client.heard).hasSize(3).startsWith("+OK", "$1 1");
  }

  @Test
  void readDoesNotSeeALaterWriteOfItsClientInASnapshot() {
    DispatchRig nextLeader = new DispatchRig().lead();
    nextLeader.ask(nextLeader.client(), "SET k 1", "SET k 2");
    rig.fillReplyMemory(client, true);
    rig.fillReplyMemory(other, true);
    client.send("SET k 1", "GET k");
    other.send("GET k");
    rig.settle();
    rig.isPeerUp = false;
    client.send("SET k 2");
    rig.settle();

    rig.state.load(nextLeader.state.store());
    rig.fillReplyMemory(client, false);
    rig.fillReplyMemory(other, false);
    rig.settle();

    assertThat(client.heard.get(1))
        .startsWith("-" + ErrorReplies.PIPELINE_MAY_HAVE_RUN)
        .endsWith("not executed");
    assertThat(other.heard).as("a client without writes").containsExactly("$1 2");
  }
}
