package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.ClientPause;
import heartwood.server.replication.NoResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower's process stands still at each point on the way of a write. */
class StandstillTest {
  private final DispatchRig rig = new DispatchRig().lead().follow();
  private final PlayedLeader leader = rig.leader;
  private final ScriptedClient client = rig.proxiedClient();

  @BeforeEach
  void beginTicks() {
    rig.standstills.tick();
  }

  @Test
  void writeThatIsReadButNotForwardedIsDropped() {
    client.send("INCR n");

    rig.advance(900);

    assertThat(rig.forwarded()).isEmpty();
    assertThat(client.socket.isOpen()).isFalse();
  }

  @Test
  void readThatIsNotForwardedGoesOn() {
    client.send("GET n");

    rig.advance(900);
    rig.settle();

    assertThat(leader.received()).containsExactly("get");
  }

  @Test
  void heldWriteIsDropped() {
    rig.engine.pause().begin(ClientPause.Mode.WRITE, 500);
    client.run("INCR n");

    rig.elapse(900);

    assertThat(rig.forwarded()).isEmpty();
    assertThat(client.socket.isOpen()).isFalse();
  }

  @Test
  void forwardedWriteGetsItsReplyBeforeTheConnectionEnds() {
    client.run("INCR n");
    rig.advance(900);
    client.run("DECR n");

    leader.reply(":1");
    rig.settle();

    assertThat(leader.received()).containsExactly("incr");
    assertThat(client.heard).containsExactly(":1");
    assertThat(client.socket.isOpen()).isFalse();
  }

  @Test
  void writeThatComesBackIsNotSentAgain() {
    client.run("INCR n");
    rig.advance(900);

    leader.reply(NoResult.NOT_EXECUTED);
    rig.settle();

    assertThat(leader.received()).containsExactly("incr");
    assertThat(client.socket.isOpen()).isFalse();
  }

  @Test
  void writeAfterTheFirstPollsIsNew() {
    rig.advance(900);
    rig.standstills.tick();
    rig.drainLoop();

    client.run("INCR n");

    assertThat(leader.received()).containsExactly("incr");
  }

  @Test
  void shorterPauseDropsNothing() {
    rig.advance(899);

    client.run("INCR n");

    assertThat(leader.received()).containsExactly("incr");
  }
}
