package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.PortKind;
import heartwood.raft.message.Message;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What confirms a read, or gives it its time, was obtained after the read arrived. */
class FreshReadsTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @ParameterizedTest
  @ValueSource(strings = {"GET y", "TTL y", "DBSIZE", "HISTORY y", "AT now GET y", "AT #p GET y"})
  void readBehindASentWriteOfADeposedLeaderGoesToTheNextLeader(String read) {
    long write = sendUnacknowledged("SET x 1");
    client.run(read);

    rig.followCommitOf(write + 1);

    assertThat(client.heard).containsExactly("+OK");
    assertThat(rig.forwarded()).hasSize(1);
  }

  @Test
  void readBehindASentWriteDoesNotFindAnExpiredKey() {
    rig.ask(rig.client(), "SET lock mine PX 100");
    sendUnacknowledged("SET x 1");
    rig.clockMillis += 200;
    rig.monotonicNanos += 200_000_000;

    client.run("GET lock");
    rig.reconnectPeer();

    assertThat(client.heard).containsExactly("+OK", "$-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET x", "AT now GET x"})
  void overlappingCommandsLeaveTheLogOnceTheWriteIsAnswered(String command) {
    long write = sendUnacknowledged("SET x 1");

    for (int i = 0; i < 5; i++) {
      long sent = rig.node.core().lastIndex();
      client.run(command);
      rig.node.receive(
          DispatchRig.PEER, new Message.AppendEntriesAccepted(rig.node.core().currentTerm(), sent));
      rig.settle();
    }

    assertThat(rig.node.core().lastIndex()).isEqualTo(write + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"AT #p GET k", "CLIENT ASOF #p"})
  void followerAsksTheLeaderWhereAPinIs(String command) {
    assertThat(rig.ask(rig.client(), "SET k 1", "TIMELINE PIN p now")).doesNotStartWith("-");
    rig.follow();

    client.run(command);

    assertThat(client.heard).isEmpty();
    assertThat(rig.forwardedRequests()).singleElement().asString().startsWith("at #p");
  }

  @Test
  void connectionThatFreezesNowDoesNotFindAnExpiredKey() {
    rig.ask(client, "SET lock mine PX 100");
    rig.clockMillis += 200;
    rig.monotonicNanos += 200_000_000;

    assertThat(rig.ask(client, "CLIENT ASOF now", "GET lock")).isEqualTo("$-1");
  }

  @Test
  void readonlyDoesNotMakeAPrimaryStale() {
    rig.follow();
    ScriptedClient reader = rig.client(PortKind.PRIMARY);
    reader.state().readonly(true);

    reader.run("GET k");

    assertThat(reader.heard).isEmpty();
    assertThat(rig.sentCount(Message.ReadIndexRequest.class)).isOne();
  }

  /** Returns the index of the write's entry. */
  private long sendUnacknowledged(String write) {
    rig.isPeerUp = false;
    client.run(write);
    return rig.node.core().lastIndex();
  }
}
