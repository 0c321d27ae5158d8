package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client of a follower's proxy notices of elections. */
@Tag("slow")
@Tag("long")
class ProxyTest {
  private static final int COMMANDS_AFTER_DEATH = 200;

  @AutoClose private final LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start();

  @Test
  void aProxyHoldsRequestsUntilANewLeaderServes() throws IOException {
    int leader = cluster.awaitLeader();
    List<String> errors = new ArrayList<>();
    try (RawConnection connection = cluster.connect(cluster.follower())) {
      connection.call("SET", "key", "value");

      cluster.kill(leader); // Nothing is under way: nothing can be uncertain.
      for (int i = 0; i < COMMANDS_AFTER_DEATH; i++) {
        String error = RawConnection.errorOf(connection.call("GET", "key"));
        if (error != null) {
          errors.add(error);
        }
      }
    }

    assertThat(errors).isEmpty();
  }

  @Test
  void clientsOfARestartedClusterWaitForItsLeader() throws IOException {
    cluster.awaitLeader();
    List<String> errors = new ArrayList<>();

    cluster.killAll();
    cluster.members().forEach(cluster::launch);
    cluster.awaitAllAnswering();
    for (int node : cluster.members()) {
      try (RawConnection connection = cluster.connect(node)) {
        String error = RawConnection.errorOf(connection.call("GET", "key"));
        if (error != null) {
          errors.add(error);
        }
      }
    }

    assertThat(errors).isEmpty();
  }
}
