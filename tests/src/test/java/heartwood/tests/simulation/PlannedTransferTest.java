package heartwood.tests.simulation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.PortKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that last longer than a planned change of leader do not fail. */
@Tag("long")
class PlannedTransferTest {
  private static final long SECOND_MICROS = 1_000_000;
  private static final int PATIENCE_TICKS = 3000;

  private final List<String> replies = new ArrayList<>();

  @Test
  void waitGoesOnAtEachNewLeader() {
    Zones.run(
        3,
        0,
        zones -> {
          zones.connect(zones.leader(), PortKind.REDIRECT).send("WAIT 3 2500", replies::addAll);
          for (int number = 1; number <= 3; number++) {
            zones.connect(zones.node(number)).send("WAIT 3 2500", replies::addAll);
          }

          for (int i = 0; i < 2; i++) {
            zones.simulation.runFor(2 * SECOND_MICROS);
            zones.leader().raft().planTransfer(null, PATIENCE_TICKS, false);
          }
          zones.simulation.runFor(3 * SECOND_MICROS);

          assertThat(replies).containsExactly(":2", ":2", ":2", ":2");
        });
  }

  @Test
  void transferWaitsForARewindInSlices() {
    Zones.run(
        3,
        0,
        zones -> {
          KeyspaceProcess leader = zones.leader();
          Zones.Client client = zones.connect(leader);
          client.call(
              "SADD k "
                  + IntStream.range(0, 20).mapToObj(i -> "m".repeat(65) + i).collect(joining(" ")));
          long revision = leader.state().revision();
          client.call("DEL k");
          client.send("REWIND k TO @" + revision, replies::addAll);
          zones.simulation.runFor(Zones.ROUND_TRIP_MICROS / 2);

          leader.raft().planTransfer(null, PATIENCE_TICKS, false);
          zones.simulation.runFor(3 * SECOND_MICROS);

          assertThat(replies).singleElement().asString().contains("restored");
          assertThat(leader.raft().isLeader()).isFalse();
        });
  }
}
