package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransactionTest {
  private final DispatchRig rig = new DispatchRig().lead();

  @Test
  void aTransactionIsOneEntryAndOneRevision() {
    ScriptedClient client = rig.client();
    long index = rig.log.lastIndex();
    long revision = rig.state.revision();

    client.send("MULTI", "SET {a}1 x", "INCR {a}2", "GET {a}1", "EXEC");
    rig.settle();

    assertThat(client.heard)
        .containsExactly("+OK", "+QUEUED", "+QUEUED", "+QUEUED", "*3 +OK :1 $1 x");
    assertThat(rig.log.lastIndex()).isEqualTo(index + 1);
    assertThat(rig.state.revision()).isEqualTo(revision + 2); // The entry's end has one of its own.
  }

  @Test
  void aTransactionThatOnlyReadsNeedsNoEntry() {
    ScriptedClient client = rig.client();
    client.send("SET n 7");
    rig.settle();
    long index = rig.log.lastIndex();

    client.send("MULTI", "GET n", "EXISTS n", "EXEC");
    rig.settle();

    assertThat(client.heard).endsWith("*2 $1 7 :1");
    assertThat(rig.log.lastIndex()).isEqualTo(index);
  }

  @Test
  void aWatchedKeyThatHasChangedEndsTheTransaction() {
    ScriptedClient client = rig.client();
    ScriptedClient other = rig.client();

    client.send("WATCH n", "MULTI", "SET m 1");
    rig.settle();
    other.send("SET n 2");
    rig.settle();
    client.send("EXEC", "GET m", "MULTI", "SET m 2", "EXEC", "GET m");
    rig.settle();

    assertThat(client.heard)
        .containsExactly("+OK", "+OK", "+QUEUED", "*-1", "$-1", "+OK", "+QUEUED", "*1 +OK", "$1 2");
  }

  @Test
  void aWatchedKeyThatHasExpiredEndsTheTransaction() {
    ScriptedClient client = rig.client();

    client.send("SET n 1 PX 100", "WATCH n");
    rig.settle();
    rig.clockMillis += 200;
    rig.monotonicNanos += 200_000_000;
    client.send("MULTI", "GET n", "EXEC");
    rig.settle();

    assertThat(client.heard).endsWith("*-1");
  }

  @Test
  void queueingErrorAbortsTheTransactionButAnExecutionErrorDoesNot() {
    ScriptedClient client = rig.client();

    client.send("MULTI", "SET n x", "NOSUCH", "EXEC", "GET n");
    client.send("MULTI", "SET n x", "INCR n", "SET n y", "EXEC", "GET n");
    rig.settle();

    assertThat(client.heard)
        .endsWith(
            "-EXECABORT Transaction discarded because of previous errors.",
            "$-1",
            "+OK",
            "+QUEUED",
            "+QUEUED",
            "+QUEUED",
            "*3 +OK -ERR value is not an integer or out of range +OK",
            "$1 y");
  }

  @Test
  void wholeTransactionIsRetriedWhenTheLeaderIsLost() {
    ScriptedClient client = rig.proxiedClient();
    rig.isPeerUp = false;

    client.send("MULTI", "INCR n", "INCR n", "EXEC");
    rig.settle();
    rig.followEntry(rig.log.lastIndex(), rig.log.lastIndex());
    rig.settle();

    assertThat(client.heard).containsExactly("+OK", "+QUEUED", "+QUEUED");
    assertThat(rig.forwarded()).hasSize(1);
  }

  @Test
  void aFollowerSendsTheWholeTransactionToItsLeader() {
    rig.follow();
    ScriptedClient client = rig.proxiedClient();

    client.send("MULTI", "INCR n", "GET n", "EXEC");
    rig.settle();

    assertThat(client.heard).containsExactly("+OK", "+QUEUED", "+QUEUED");
    assertThat(rig.forwarded()).hasSize(1);
  }

  @Test
  void commandsThatWaitForExecCountUntilTheClientLeaves() {
    ScriptedClient client = rig.client();

    client.send("MULTI", "SET n " + "x".repeat(1000));
    assertThat(rig.engine.transactionMemory().usedBytes()).isGreaterThan(1000);
    client.disconnect();
    rig.settle();

    assertThat(rig.engine.transactionMemory().usedBytes()).isZero();
  }

  @Test
  void commandsAboutTheConnectionTakeNoEffectIfAWatchedKeyHasChanged() {
    ScriptedClient client = rig.client();

    client.send("WATCH n");
    rig.settle();
    rig.client().send("SET n 2");
    rig.settle();
    client.send("MULTI", "SELECT 3", "SET n 3", "EXEC", "GET n");
    rig.settle();

    assertThat(client.heard).endsWith("*-1", "$1 2");
    assertThat(client.atNode().database()).isZero();
  }

  @Test
  void eachCommandRunsInTheDatabaseThatWasSelectedBeforeIt() {
    ScriptedClient client = rig.client();

    client.send("MULTI", "SET n 0", "SELECT 1", "SET n 1", "SELECT 99", "PING", "GET n", "EXEC");
    client.send("GET n", "SELECT 0", "GET n");
    rig.settle();

    assertThat(client.heard)
        .endsWith("*6 +OK +OK +OK -ERR DB index is out of range +PONG $1 1", "$1 1", "+OK", "$1 0");
  }

  @Test
  void resetForgetsWatchedKeysAlsoOutsideATransaction() {
    ScriptedClient client = rig.client();

    client.send("WATCH n");
    rig.settle();
    client.send("RESET");

    assertThat(client.heard).containsExactly("+OK", "+RESET");
    assertThat(client.atNode().transaction().watchedCount()).isZero();
  }

  @Test
  void aRedirectPortRefusesKeysOfSeveralSlotsAndSendsWatchToTheLeader() {
    ScriptedClient client = rig.client();
    client.send("MULTI", "SET a 1", "SET b 1", "EXEC", "EXISTS a");
    rig.settle();
    assertThat(client.heard).endsWith(DispatchRig.CROSS_SLOT, ":0");

    rig.follow();
    ScriptedClient other = rig.client();
    other.send("WATCH a");
    rig.settle();
    assertThat(other.heard.get(0)).startsWith("-MOVED 15495 ");
  }

  @Test
  void aKeyThatIsWatchedTwiceCountsOnce() {
    ScriptedClient client = rig.client();

    client.send("WATCH n", "WATCH n");
    rig.settle();

    assertThat(client.atNode().transaction().watchedCount()).isEqualTo(1);
    assertThat(rig.engine.transactionMemory().usedBytes()).isPositive();
    client.send("UNWATCH");
    assertThat(rig.engine.transactionMemory().usedBytes()).isZero();
  }

  @Test
  void historyShowsNoFalseRenameInATransaction() {
    ScriptedClient client = rig.client();

    client.send("SET {n}1 3", "MULTI", "HSET {n}h f 2", "RENAME {n}1 {n}2", "EXEC");
    client.send("HISTORY {n}2 COUNT 1");
    rig.settle();

    assertThat(client.lastHeard()).contains("{n}1").doesNotContain("{n}h");
  }
}
