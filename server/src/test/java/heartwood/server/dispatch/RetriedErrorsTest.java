package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.CurrentState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error that libraries retry promises that no write of its pipeline runs. */
class RetriedErrorsTest {
  private static final String LOADING = "-" + CurrentState.LOADING;
  private static final String UNCERTAIN = "-" + ErrorReplies.PIPELINE_MAY_HAVE_RUN;

  private final DispatchRig rig = new DispatchRig().lead().follow();
  private final PlayedLeader leader = rig.leader;
  private final ScriptedClient client = rig.proxiedClient();

  @ParameterizedTest
  @ValueSource(strings = {"CLUSTERDOWN", "LOADING", "TRYAGAIN", "MASTERDOWN", "READONLY", "BUSY"})
  void errorBeforeAWriteInFlightKeepsOnlyItsCause(String word) {
    client.run("GET n", "INCR n");

    leader.reply("-" + word + " the cause");

    assertThat(client.heard).containsExactly(UNCERTAIN + "the cause");
  }

  @Test
  void errorAfterAnAnsweredWriteIsUncertainUntilTheNextPipeline() {
    client.run("INCR n", "GET n");
    leader.reply(":1");
    leader.reply(LOADING);

    client.run("GET n");
    leader.reply(LOADING);

    assertThat(client.heard.get(1)).startsWith(UNCERTAIN);
    assertThat(client.lastHeard()).isEqualTo(LOADING);
  }

  @Test
  void errorStaysIfAllWritesGetOne() {
    client.run("GET n", "INCR n", "INCR n");

    leader.reply(":1", LOADING, LOADING);

    assertThat(client.heard).containsExactly(":1", LOADING, LOADING);
  }

  @Test
  void scriptMayUseTheWordsForErrorsOfItsOwn() {
    client.run("EVAL return(1) 0", "INCR n");

    leader.reply("-BUSY try the other queue", ":1");

    assertThat(client.heard).containsExactly("-BUSY try the other queue", ":1");
  }

  @Test
  void laterWritesGetTheErrorUntilTheInputHasDrained() {
    client.sendRaw("GET n\r\nINCR");
    rig.settle();
    leader.reply(LOADING);

    client.sendRaw(" n\r\nMULTI\r\nINCR n\r\nEXEC\r\nPUBLISH news a\r\n");
    assertThat(client.heard).containsExactly(LOADING, LOADING, "+OK", "+QUEUED", LOADING, LOADING);
    client.run("DECR n");

    assertThat(leader.received()).containsExactly("get", "decr");
  }

  @Test
  void largeInputHasDrainedOnlyWhenThePollsFindNoMore() {
    client.run("GET " + "n".repeat(20_000));
    leader.reply(LOADING);

    client.run("SET n " + "v".repeat(20_000));
    rig.drainLoop();
    client.run("DECR n");

    assertThat(client.heard).containsExactly(LOADING, LOADING);
    assertThat(leader.received()).containsExactly("get", "decr");
  }

  @Test
  void connectionWhoseInputNeverDrainsIsClosed() {
    client.sendRaw("GET n\r\nINCR");
    rig.settle();
    leader.reply(LOADING);
    client.sendRaw(" n\r\nINCR");
    rig.elapse(1000);

    client.sendRaw(" n\r\nINCR");
    rig.settle();

    assertThat(client.heard).containsExactly(LOADING, LOADING);
    assertThat(client.socket.isOpen()).isFalse();
  }
}
