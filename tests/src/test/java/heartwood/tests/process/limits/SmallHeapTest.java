package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose heap is smaller than the default of {@code overlay-max-bytes}. */
@Tag("slow")
@Tag("long")
class SmallHeapTest {

  @AutoClose
  private final LocalCluster cluster = LocalCluster.of(1, "-Xmx96m", "-XX:+ExitOnOutOfMemoryError");

  @Test
  void aNodeStoresMoreThanItsHeapHolds() throws IOException {
    String value = "x".repeat(1 << 20);
    int port = cluster.address(cluster.awaitLeader()).redirectPort();
    try (RawConnection connection = RawConnection.open(port, Duration.ofMinutes(2))) {
      for (int i = 0; i < 150; i++) {
        assertThat(connection.call("SET", "key" + i, value))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
      assertThat(Replied.text(connection.call("GET", "key0")).equals(value)).isTrue();
    }
  }
}
