package heartwood.tests.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.pubsub.ChannelKind;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each simulated node has one subscriber. */
class SubscriberCountsTest {
  private final Simulation simulation = Simulation.withoutFaults(1, SimulationMode.NODE, 3, null);

  @Test
  @Tag("long")
  void silentLeadersSubscriberCountsForAWhileAndAgainWhenItIsBack() {
    simulation.run(
        () -> {
          simulation.runFor(4_000_000);
          SimNode leader = simulation.someLeader();
          SimNode other = simulation.nodes().get(leader.id().number() % 3);
          assertThat(countAt(other)).isEqualTo(3);

          leader.pause(14_000_000);
          simulation.runFor(5_000_000);
          assertThat(countAt(other)).isEqualTo(3);
          simulation.runFor(8_000_000);
          assertThat(countAt(other)).isEqualTo(2);
          simulation.runFor(3_000_000);
          assertThat(countAt(other)).isEqualTo(3);
        });
  }

  private long countAt(SimNode node) {
    ReplicatedKeyspace state = ((KeyspaceWorkload) simulation.workload()).server(node).state();
    return SubscriberChecker.tableOf(state)
        .subscribers(ChannelKind.CHANNEL, UTF_8.encode(MessageChecker.CHANNEL));
  }
}
