package heartwood.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.NodeId;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.NodeReport.Event;
import heartwood.server.report.SlowLog;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What node 1 says about the others. */
class RecentEventsTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Set<NodeId> BOTH = Set.of(SELF, OTHER);

  private final Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
  private final LiveConfig config = new LiveConfig(ServerConfig.defaults(), null);
  private final RecentEvents events = new RecentEvents(SELF, new SlowLog(config, clock), clock);

  @Test
  void nodeThatNeverAnsweredIsNotReportedAsLost() {
    events.look(BOTH, Set.of(OTHER), BOTH, 0);
    events.look(BOTH, Set.of(), BOTH, 0);
    assertThat(events.events()).extracting(Event::text).containsExactly("n1 started");

    events.look(BOTH, Set.of(OTHER), BOTH, 0);
    events.look(BOTH, Set.of(), BOTH, 0);
    assertThat(events.events())
        .extracting(Event::text)
        .containsExactly("n1 started", "n2 stopped answering n1", "n2 answers n1 again");
  }

  @Test
  void removedNodeIsNotReportedAsBack() {
    events.look(BOTH, Set.of(), BOTH, 0);
    events.look(BOTH, Set.of(OTHER), BOTH, 0);

    events.look(Set.of(SELF), Set.of(), Set.of(SELF), 0);

    assertThat(events.events())
        .extracting(Event::text)
        .containsExactly("n1 started", "n2 stopped answering n1", "The voters are now [n1]");
  }

  @Test
  void eventNamesTheNodeThatLostItsLeader() {
    events.onLeader("n2", 1, 0);
    events.onLeader(null, 1, 0);
    events.onLeader("n1", 2, 0);
    events.onLeader(null, 2, 0);

    assertThat(events.events())
        .extracting(Event::text)
        .contains("n1 lost its leader n2", "n1 no longer leads");
  }
}
