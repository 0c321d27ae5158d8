package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.replication.WaitTicket;
import org.junit.jupiter.api.Test;

/** A forwarded blocking command runs only in the term that its node watches in the log. */
class WaitTicketTest {
  @Test
  void ticketOfAnEarlierTermIsRefused() {
    DispatchRig rig = new DispatchRig().lead().upgrade();
    ScriptedClient worker = rig.proxiedClient();
    worker.isForwarded = true;
    worker.ticket = new WaitTicket(7, rig.node.core().currentTerm());
    rig.follow().lead();

    worker.send("BLPOP q 0");
    rig.settle();

    assertThat(worker.heard).containsExactly("-" + ErrorReplies.NOT_EXECUTED);
  }
}
