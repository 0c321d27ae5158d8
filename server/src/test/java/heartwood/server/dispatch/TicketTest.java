package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.Ticket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A forwarded command runs only where its node watches for it in the log. */
class TicketTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient worker = rig.proxiedClient();

  TicketTest() {
    worker.viaFollower();
    worker.ticket = new Ticket(7, rig.node.core().currentTerm());
  }

  @ParameterizedTest
  @ValueSource(strings = {"BLPOP q 0", "INCR n", "GET n"})
  void ticketOfAnEarlierTermIsRefused(String command) {
    rig.follow().lead();

    worker.run(command);

    assertThat(worker.heard).containsExactly("-" + ErrorReplies.NOT_EXECUTED);
  }

  @Test
  void heldWriteIsDroppedOnceItsLinkIsClosed() {
    worker.send("GET n", "INCR n");
    worker.breakLink();

    rig.settle();

    assertThat(rig.ask(rig.client(), "GET n")).isEqualTo("$-1");
  }
}
