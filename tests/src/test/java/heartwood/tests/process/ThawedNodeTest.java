package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("long")
class ThawedNodeTest {
  /** More than the three election timeouts after which the master may change. */
  private static final int FREEZE_TICKS = 500;

  @Test
  void writesThatWaitedInSocketsOrForAcceptanceDoNotRun() throws IOException {
    try (LocalCluster cluster = ClusterLayout.of(3).onJava25().withOwnElections().start()) {
      int leader = cluster.awaitLeader();
      int frozen = cluster.follower();
      try (RawConnection pooled = cluster.connect(frozen);
          RawConnection idle = cluster.connect(frozen)) {
        pooled.call("PING");
        cluster.pause(frozen);
        cluster.awaitTicks(leader, FREEZE_TICKS);

        try (RawConnection unaccepted = cluster.connect(frozen)) {
          for (RawConnection old : new RawConnection[] {pooled, unaccepted}) {
            old.send("INCR", "old");
            old.flush();
          }
          cluster.resume(frozen);

          assertThatIOException().isThrownBy(pooled::receive);
          assertThatIOException().isThrownBy(unaccepted::receive);
        }
        assertThat(cluster.integer(leader, "EXISTS", "old")).isZero();
        assertThat(RawConnection.errorOf(idle.call("PING"))).isNull();
      }
    }
  }
}
