package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** No answer of a connection passes an earlier one, however either of them ends. */
class AnswerOrderTest {
  private static final String MOVED_BAR = "-MOVED 5061 host3:7003";

  private final DispatchRig rig = new DispatchRig().lead();

  /** The simulation's seed 5009406 of whole nodes: the refusal came first. */
  @Test
  void failedReadDoesNotOvertakeAReadWaitingForLogTime() {
    rig.client().run("SET foo 1 PX 100");
    rig.clockMillis += 100;
    ScriptedClient client = rig.client().send("GET foo");
    rig.isApplyStuck = true;
    rig.settle(); // The round is over; the read is about to meet the key whose time is over.
    rig.isPeerUp = false;
    rig.isApplyStuck = false;
    rig.settle();
    rig.leaderWaitMillis = 0;
    client.send("GET bar"); // On its way to the raft loop, where nobody leads by then.
    rig.follow();
    assertThat(client.heard).isEmpty();

    rig.followCommitOf(rig.node.core().lastIndex());

    assertThat(client.heard).containsExactly("$-1", MOVED_BAR);
  }

  @Test
  void unexecutedCommandsAreRetriedBeforeNewerOnes() {
    ScriptedClient client = rig.proxiedClient().run("SET foo 0");
    rig.isPeerUp = false;
    long index = rig.node.core().lastIndex() + 1;
    client.run("SET foo 1", "PING", "SET foo 2");

    rig.followEntry(index, index); // Another entry is committed there.
    client.run("SET foo 3");

    assertThat(rig.forwardedRequests()).containsExactly("SET foo 1", "SET foo 2", "SET foo 3");
    assertThat(client.heard).containsExactly("+OK");
    client.deliver("+first");
    assertThat(client.heard).containsExactly("+OK", "+first", "+PONG");
  }

  /** What is no command at all is refused by the socket's decoder. */
  @Test
  void protocolErrorFollowsRepliesToForwardedCommands() {
    rig.follow();
    ScriptedClient client = rig.proxiedClient().send("SET foo 1");

    client.sendRaw("*1\r\n$x\r\n");
    rig.settle();

    assertThat(client.heard).isEmpty();
    client.deliver("+OK");
    assertThat(client.heard).containsExactly("+OK", "-ERR Protocol error: invalid bulk length");
    assertThat(client.socket.isOpen()).isFalse();
  }
}
