package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.RunningCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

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
  private static final Duration REPLY = Duration.ofMinutes(2);
  private static final Reply OK = new Reply.SimpleString("OK");

  /** A command may have a sixteenth of the heap. */
  @RegisterExtension
  static final RunningCluster cluster =
      new RunningCluster(3, "-Xmx1g", "--election-timeout-ms", "8000");

  private ClusterRig rig;
  private int leader;
  private long term;

  @BeforeEach
  void findTheLeader() {
    rig = cluster.rig();
    leader = rig.awaitLeader();
    term = rig.term(leader);
  }

  private RawConnection connect() throws IOException {
    return RawConnection.open(rig.address(leader).redirectPort(), REPLY);
  }

  @Test
  void theLeaderStaysWhileHugeValuesAreSetAndAFollowerFetchesThem() throws IOException {
    int follower = rig.follower();
    try (RawConnection connection = connect()) {
      assertThat(connection.call("SET", "a", "a".repeat(30 * MEGABYTE))).isEqualTo(OK);
      rig.kill(follower);
      assertThat(connection.call("SET", "b", "b".repeat(45 * MEGABYTE))).isEqualTo(OK);
      assertThat(connection.call("SET", "c", "c".repeat(60 * MEGABYTE))).isEqualTo(OK);
      rig.restart(follower);
      rig.awaitAllAnswering();

      assertThat(connection.call("STRLEN", "c")).isEqualTo(new Reply.IntegerReply(60 * MEGABYTE));
    }
    rig.requireEqualDigests();
    requireSameLeader();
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
    rig.requireEqualDigests();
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
    assertThat(rig.awaitLeader()).isEqualTo(leader);
    assertThat(rig.term(leader)).isEqualTo(term);
  }
}
