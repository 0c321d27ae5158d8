package heartwood.server.dispatch.consensus;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.Subscriptions;
import heartwood.engine.tracking.TrackingOptions.Mode;
import heartwood.raft.message.LogEntry;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.DecodedEntry;
import heartwood.server.replication.EntryFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sweeps cost few entries and checkpoints, and stay prompt for clients that listen. */
class SweepCostTest {
  /** The entries of a trickle in which no sweep has an entry of its own. */
  private static final int WRITES = 10;

  /** After a pause, the first sweep has its own entry. Writes carry the later ones. */
  private static final int ONE_SWEEP = WRITES + 1;

  private static final int A_SWEEP_FOR_EACH_WRITE = 2 * WRITES;

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @Test
  void writesCarryTheSweeps() {
    assertThat(entriesOfTrickle()).isEqualTo(ONE_SWEEP);

    assertThat(entriesOfTrickle()).isEqualTo(WRITES);

    assertThat(EntryFormat.header(lastPayload()).isSweep()).isTrue();
    assertThat(new DecodedEntry(lastPayload()).backfills()).isFalse();
    assertThat(rig.state.sweeper().wantsSweep()).isTrue();
    pass(1000);
    assertThat(rig.state.sweeper().wantsSweep()).as("without further writes").isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DBSIZE", "EXISTS key:9"})
  void readsDoNotSeeAKeyWhoseSweepWaits(String read) {
    entriesOfTrickle();

    assertThat(rig.ask(client, read)).isEqualTo(":0");
    assertThat(rig.state.sweeper().wantsSweep()).as("after the entry for its time").isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CHANNEL", "PATTERN", "tracking", "XREAD BLOCK 0", "XREAD", "group"})
  void listenerKeepsSweepsPrompt(String kind) {
    rig.state
        .listeners()
        .onNotificationFlags(requireNonNull(NotificationFlags.parse("Ex")), flags -> {});
    assertThat(entriesOfTrickle()).isEqualTo(ONE_SWEEP);

    ScriptedClient listener = rig.proxiedClient();
    switch (kind) {
      case "CHANNEL", "PATTERN" ->
          rig.engine
              .exchange()
              .registry()
              .subscribe(new Subscriptions(), ChannelKind.valueOf(kind), new byte[] {'c'});
      case "tracking" -> listener.track(Mode.READ, false);
      case "group" ->
          listener.send("XGROUP CREATE s g $ MKSTREAM", "XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
      default -> listener.send(kind + " STREAMS __changes__:other $");
    }
    pass(100);

    assertThat(entriesOfTrickle()).isEqualTo(A_SWEEP_FOR_EACH_WRITE);
  }

  @Test
  void listenerOfAPeerKeepsSweepsPromptUntilItsGossipEnds() {
    rig.engine.expiryListeners().heard(true);

    assertThat(entriesOfTrickle()).isEqualTo(A_SWEEP_FOR_EACH_WRITE);
    assertThat(rig.engine.expiryListeners().areLocal()).isFalse();
    pass(10_000);
    assertThat(entriesOfTrickle()).isEqualTo(ONE_SWEEP);
  }

  @Test
  void backlogDoesNotWait() {
    for (int i = 0; i < 2100; i++) {
      client.send("SET key:" + i + " v PX 50");
    }
    rig.settle();

    pass(200);

    assertThat(rig.state.sweeper().wantsSweep()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET big % PX 50", "HSET big f % g v;HPEXPIRE big 50 FIELDS 1 f"})
  void tightDiskNeedsACheckpointOnlyAfterSweepsHaveRemovedMuch(String commands) {
    rig.proxiedClient().track(Mode.READ, false); // Then no sweep waits for a write.
    rig.state.store().checkpoint();
    rig.headroomBytes = 1 << 20;
    assertThat(entriesOfTrickle()).isEqualTo(A_SWEEP_FOR_EACH_WRITE);
    rig.state.store().refresh();
    assertThat(rig.state.store().isCheckpointPending()).isFalse();

    for (int i = 0; i < 70; i++) {
      rig.ask(client, commands.replace("big", "big" + i).replace("%", "v".repeat(1000)).split(";"));
    }
    pass(200);

    assertThat(entriesOfTrickle()).as("no sweep before the checkpoint").isEqualTo(WRITES);
    assertThat(rig.state.store().isCheckpointPending()).isTrue();
    rig.state.store().checkpoint();
    assertThat(entriesOfTrickle()).isEqualTo(A_SWEEP_FOR_EACH_WRITE);
  }

  /** Writes ten keys, each of which expires before the next write. */
  private long entriesOfTrickle() {
    long before = rig.log.lastIndex();
    for (int i = 0; i < WRITES; i++) {
      rig.ask(client, "SET key:" + i + " v PX 5");
      pass(200);
    }
    return rig.log.lastIndex() - before;
  }

  private void pass(int millis) {
    for (int i = 0; i < millis; i += 10) {
      rig.elapse(10);
      rig.tick();
    }
  }

  private byte[] lastPayload() {
    LogEntry last = rig.log.read(rig.log.lastIndex(), rig.log.lastIndex(), 1).get(0);
    return last.payload();
  }
}
