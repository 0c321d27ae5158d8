package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Values of many megabytes do not cost the leader its office. What keeps the raft loop free has
 * tests of its own; the election timeout is long here, since a busy machine may stop a whole
 * process for longer than the usual one.
 */
@Tag("slow")
@Tag("long")
class LargeValuesTest {
  private static final int MEGABYTE = 1 << 20;
  private static final int CLIENTS = 8;
  private static final int VALUES_PER_CLIENT = 10;

  private static final Reply OK = new Reply.SimpleString("OK");

  @AutoClose
  private final LocalCluster cluster = LocalCluster.of(3, "--election-timeout-ms", "8000");

  private int leader;
  private long term;

  @BeforeEach
  void findTheLeader() {
    leader = cluster.awaitLeader();
    term = cluster.term(leader);
  }

  private RawConnection connect() throws IOException {
    return cluster.connectRedirect(leader);
  }

  @Test
  void theLeaderStaysWhileManyClientsSetAMegabyteEach() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    try {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        String key = "k" + i;
        clients.add(threads.submit(() -> setAgainAndAgain(key)));
      }
      for (Future<?> client : clients) {
        client.get();
      }
    } finally {
      threads.shutdownNow();
    }
    cluster.awaitEqualStates();
    requireSameLeader();
  }

  private Void setAgainAndAgain(String key) throws IOException {
    String value = key.repeat(MEGABYTE / key.length());
    try (RawConnection connection = connect()) {
      for (int i = 0; i < VALUES_PER_CLIENT; i++) {
        assertThat(connection.call("SET", key, value)).isEqualTo(OK);
      }
    }
    return null;
  }

  private void requireSameLeader() {
    assertThat(cluster.awaitLeader()).isEqualTo(leader);
    assertThat(cluster.term(leader)).isEqualTo(term);
  }
}
