package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The errors of a pipeline at a follower whose peers hang. */
class ResentPipelineTest {
  private final List<String> replies = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"EXISTS n;INCR n", "INCR n;EXISTS n"})
  void noLibraryResendsAPipelineWhoseWriteMayRun(String pipeline) {
    Zones.run(
        3,
        0,
        zones -> {
          KeyspaceProcess follower = zones.follower();
          Zones.Client client = zones.connect(follower);
          client.call("SET n 0");
          zones.simulation.nodes().stream()
              .filter(node -> !node.id().equals(follower.id()))
              .forEach(node -> node.pause(3_000_000));

          client.send(pipeline, replies::addAll);
          zones.simulation.runFor(2_900_000);

          assertThat(replies).hasSize(2).allMatch(each -> each.startsWith("-UNCERTAIN "));
          assertThat(ClientLibrary.values()).noneMatch(library -> library.resends(replies));
        });
  }

  @Test
  void pipelineThatReachesNoLeaderMayBeResent() {
    Zones.run(
        3,
        0,
        zones -> {
          KeyspaceProcess follower = zones.follower();
          Zones.Client client = zones.connect(follower);
          client.call("SET n 0");
          zones.simulation.split(Set.of(follower.id()));
          zones.simulation.runFor(1_000_000);

          client.send("EXISTS n;INCR n;INCR n", replies::addAll);
          zones.simulation.runFor(2_000_000);
          zones.simulation.rejoin();
          zones.simulation.runFor(2_000_000);

          assertThat(replies).hasSize(3).allMatch(each -> each.startsWith("-CLUSTERDOWN "));
          assertThat(client.call("INCR n")).isEqualTo(":1");
        });
  }
}
