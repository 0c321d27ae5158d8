package heartwood.engine.tracking;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.tracking.TrackingOptions.Mode;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients hear about their copies of keys. An exclamation mark stands before it. */
class TrackingTest {
  private final DispatchRig rig = new DispatchRig().lead();

  private ScriptedClient tracking(Mode mode, boolean isNoLoop) {
    return rig.proxiedClient().track(mode, isNoLoop);
  }

  @Test
  void clientGetsOneInvalidationPerTrackedKey() {
    ScriptedClient client = tracking(Mode.READ, false);
    ScriptedClient other = rig.client();

    client.run("GET k");
    other.run("SET k 1", "SET k 2");

    assertThat(client.heard).containsExactly("_", "! k");
    assertThat(rig.engine.trackingTable().keyCount()).isZero();
    assertThat(rig.engine.trackingTable().readerCount()).isZero();
  }

  @Test
  void invalidationNeverOvertakesTheReplyWithTheOldValue() {
    ScriptedClient client = tracking(Mode.READ, false);
    ScriptedClient other = rig.client();

    client.send("GET k");
    rig.settleButLoop(); // The reply is on its way.
    client.send("GET m");
    rig.isLoopStuck = true;
    rig.settle();
    rig.isLoopStuck = false;
    other.run("SET k 1");

    assertThat(client.heard).containsExactly("_", "_", "! k");
  }

  @ParameterizedTest
  @ValueSource(strings = {"BLPOP q 0", "BLPOP k 0", "XREAD BLOCK 0 STREAMS k $", "WAIT 5 0"})
  void invalidationDoesNotWaitForABlockedCommand(String blocking) {
    ScriptedClient client = tracking(Mode.READ, false);
    client.run("GET k", blocking, "GET k");

    rig.ask(rig.client(), "MULTI", "SET k 1", "DEL k", "EXEC");

    assertThat(client.heard).containsExactly("_", "! k");
  }

  @Test
  void invalidationDoesNotWaitForAReadBehindAForwardedWait() {
    rig.follow();
    ScriptedClient client = tracking(Mode.READ, false);
    client.send("GET k", "WAIT 5 0", "GET k");

    invalidate("k");
    client.deliver("+old");
    assertThat(client.heard).containsExactly("+old", "! k");

    client.deliver(":2");
    rig.settle();
    assertThat(rig.forwardedRequests()).containsExactly("GET k", "WAIT 5 0", "GET k");
  }

  @Test
  void invalidationWaitsOnlyForCommandsThatUseItsKey() {
    rig.follow();
    ScriptedClient client = tracking(Mode.READ, false);
    client.send("GET a", "GET k", "GET b");

    invalidate("k");
    List.of("+a", "+k", "+b").forEach(client::deliver);

    assertThat(client.heard).containsExactly("+a", "+k", "! k", "+b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET k", "EVAL return 0"})
  void ownWriteInvalidatesWithItsReplyAndAgainAfterACommandThatMayReadTheKey(String later) {
    rig.follow();
    ScriptedClient client = tracking(Mode.READ, false);
    client.send("GET k", "SET k new", later);

    invalidate("k");
    List.of("+old", "+OK", "+new").forEach(client::deliver);
    assertThat(client.heard).as("until this node has applied the write").containsExactly("+old");
    long committed = rig.node.core().commitIndex();
    rig.answerReadIndex(committed, committed);
    rig.answerReadIndex(committed, committed); // The script is a write too.

    assertThat(client.heard).containsExactly("+old", "+OK", "! k", "+new", "! k");
  }

  private void invalidate(String key) {
    rig.engine.trackingTable().onChanged(Set.of(UTF_8.encode(key)), KeyspaceChanges.NO_AUTHOR);
    rig.settle();
  }

  @Test
  void readIsTrackedBeforeItIsForwarded() {
    rig.follow();
    ScriptedClient client = tracking(Mode.READ, false);

    client.send("GET k");

    assertThat(rig.forwarded()).hasSize(1);
    assertThat(rig.engine.trackingTable().keyCount()).isEqualTo(1);
    rig.engine.trackingTable().onAllChanged();
    rig.settle();
    assertThat(client.heard).isEmpty(); // The leader may still reply with an old value.
    client.deliver("$1 1");
    assertThat(client.heard).containsExactly("$1 1", "! all");
  }

  /** A follower may apply the change whose value the client already has from the leader. */
  @Test
  void keyReadFromTheLeaderIsInvalidatedByTheNextChange() {
    rig.follow();
    ScriptedClient client = tracking(Mode.READ, false);
    client.send("GET k");
    client.deliver("$1 1");

    Set<ByteBuffer> keys = Set.of(ByteBuffer.wrap(new byte[] {'k'}));
    rig.engine.trackingTable().onChanged(keys, KeyspaceChanges.NO_AUTHOR);
    rig.engine.trackingTable().onChanged(keys, KeyspaceChanges.NO_AUTHOR);
    rig.settle();

    assertThat(client.heard).containsExactly("$1 1", "! k", "! k");
  }

  /** EXEC waits here for its replies, because PING runs on this node. */
  @Test
  void anInvalidationDoesNotOvertakeATransactionInTwoParts() {
    ScriptedClient client = tracking(Mode.READ, false);

    client.run("MULTI", "GET k", "SET k 2", "PING", "EXEC");

    assertThat(client.heard).endsWith("*3 _ +OK +PONG", "! k");
  }

  @Test
  void noLoopSuppressesInvalidationsForOwnWrites() {
    ScriptedClient client = tracking(Mode.READ, true);
    ScriptedClient other = rig.client();

    client.run("GET a", "GET b", "SET a 1", "MULTI", "SET b 1", "EXEC", "GET a", "GET b");
    assertThat(client.heard)
        .containsExactly("_", "_", "+OK", "+OK", "+QUEUED", "*1 +OK", "$1 1", "$1 1");
    other.run("SET b 2");

    assertThat(client.heard).endsWith("$1 1", "! b");
  }

  @Test
  void fullTrackingTableEvictsAndInvalidatesKeys() {
    rig.maxTrackedKeys = 2;
    ScriptedClient client = tracking(Mode.READ, false);

    client.run("GET a", "GET b", "GET c");

    assertThat(rig.engine.trackingTable().keyCount()).isEqualTo(2);
    assertThat(client.heard).containsExactly("_", "_", "_", "! a");
  }

  @Test
  void loweringTheLimitEvictsKeysWithoutAnotherRead() {
    ScriptedClient client = tracking(Mode.READ, false);
    client.run("GET a", "GET b", "GET c");

    rig.maxTrackedKeys = 1;
    rig.tick();

    assertThat(rig.engine.trackingTable().keyCount()).isEqualTo(1);
    assertThat(client.heard).filteredOn(line -> line.startsWith("! ")).hasSize(2);
  }

  @Test
  void losingTheLeaderInvalidatesAllKeys() {
    ScriptedClient client = tracking(Mode.READ, false);
    client.run("GET k");

    rig.isPeerUp = false;
    for (int i = 0; i < 100 && rig.engine.leadership().present().isKnown(); i++) {
      rig.tick();
    }

    assertThat(client.heard).containsExactly("_", "! all");
  }

  /** Lettuce ignores the message that invalidates all keys. */
  @Test
  void keysStayTrackedWhenTheLeaderIsLost() {
    ScriptedClient client = tracking(Mode.READ, false);
    client.run("GET k");
    rig.isPeerUp = false;
    for (int i = 0; i < 100 && rig.engine.leadership().present().isKnown(); i++) {
      rig.tick();
    }

    rig.lead().client().run("SET k 1");

    assertThat(client.heard).containsExactly("_", "! all", "! k");
  }

  @Test
  void historicalReadsAreNotTracked() {
    ScriptedClient client = tracking(Mode.READ, false);

    client.run("AT 0 GET k");

    assertThat(rig.engine.trackingTable().keyCount()).isZero();
  }

  @Test
  void pendingInvalidationsCollapseIntoOneFlush() {
    rig.follow();
    ScriptedClient client = tracking(Mode.READ, false);
    byte[] longKey = new byte[1000];
    client.sendBytes(
        new byte[][] {"GET".getBytes(UTF_8), longKey}); // The leader does not reply yet.
    for (int i = 0; i < 2000; i++) {
      rig.engine.trackingTable().remember(client.state().tracking(), longKey, false);
      rig.engine
          .trackingTable()
          .onChanged(Set.of(ByteBuffer.wrap(longKey)), KeyspaceChanges.NO_AUTHOR);
    }
    rig.settle();
    client.deliver("_");

    assertThat(client.heard).contains("! all").hasSizeLessThan(1100);
  }
}
