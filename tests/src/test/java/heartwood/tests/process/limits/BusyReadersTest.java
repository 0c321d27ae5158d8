package heartwood.tests.process.limits;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No client can occupy the reader threads. */
@Tag("slow")
@Tag("long")
class BusyReadersTest {
  private static final Duration BOUND = Duration.ofMinutes(1);

  /** Compares 10,000 words with 50,000 others, which takes minutes. */
  private static final String SLOW = "%%%zzzzzz%%%|".repeat(10_000) + "z";

  @AutoClose
  private final LocalCluster cluster = LocalCluster.of(3, "--long-read-max-ms", "600000");

  private final List<RawConnection> clients = new ArrayList<>();
  private int leader;

  @BeforeEach
  void fill() throws IOException {
    cluster.awaitVersion();
    leader = cluster.awaitLeader();
    RawConnection client = connect(leader);

    client.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
    client.call("HSET", "d", "t", joined(50_000, "", i -> " w" + i));
  }

  @AfterEach
  void readsEndWhenTheirClientsLeave() {
    clients.forEach(RawConnection::close);
    await("long_reads_waiting", 0);
    await("long_reads_running", 0);
  }

  @Test
  void shortReadPassesLongOnes() throws IOException {
    for (int i = 0; i < 3; i++) {
      sendSlow(leader);
    }
    await("long_reads_waiting", 1);

    String[] exists = ("EXISTS" + " d".repeat(1500)).split(" ", -1);

    assertThat(Replied.number(connect(leader).call(exists))).isEqualTo(1500);
  }

  @Test
  void forwardedReadEndsToo() throws IOException {
    sendSlow(cluster.follower());

    await("long_reads_running", 1);
  }

  @Test
  void timeoutEndsASearch() throws IOException {
    assertThat(RawConnection.errorOf(connect(leader).call("FT.SEARCH", "i", SLOW, "TIMEOUT", "50")))
        .isEqualTo("Timeout limit was reached");
  }

  private void sendSlow(int node) throws IOException {
    RawConnection client = connect(node);
    client.send("FT.SEARCH", "i", SLOW);
    client.flush();
  }

  private RawConnection connect(int node) throws IOException {
    RawConnection client = cluster.connectRedirect(node);
    clients.add(client);
    return client;
  }

  private void await(String statistic, int value) {
    Await.until(
        statistic + " is " + value,
        BOUND,
        () -> cluster.tryInfo(leader, "stats").get(statistic).equals("" + value));
  }
}
