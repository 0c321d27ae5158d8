package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.rig.LocalCluster;
import heartwood.tests.rig.Replied;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** ONCE over the sockets of several nodes. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OnceClusterTest {
  private final LocalCluster cluster = LocalCluster.of(2);

  @BeforeAll
  void awaitVersion() {
    cluster.awaitVersion();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static String token(String text) {
    return System.currentTimeMillis() + "-" + text;
  }

  @Test
  void aNewLeaderRepeatsTheReplyInResp3() throws IOException {
    String[] pop = {"ONCE", token("pop"), "ZPOPMIN", "z", "1"}; // RESP3 nests this reply.
    int follower = cluster.follower();
    try (RawConnection client = cluster.connect(follower);
        RawConnection resp2 = cluster.connect(follower)) {
      client.call("HELLO", "3");
      client.call("ZADD", "z", "1.5", "a", "2", "b");
      Reply first = client.call(pop);

      cluster.makeLeader(follower);

      assertThat(Replied.elements(Replied.elements(first).get(0)))
          .containsExactly(Reply.BulkString.utf8("a"), new Reply.DoubleReply(1.5));
      assertThat(client.call(pop)).isEqualTo(first);
      assertThat(RawConnection.errorOf(resp2.call(pop))).startsWith("EXECUTED @");
      assertThat(Replied.number(client.call("ZCARD", "z"))).isEqualTo(1);
    }
  }

  @Test
  void aTransactionRunsOnceThroughBothNodes() throws IOException {
    String token = token("exec");
    for (int node = 1; node <= 2; node++) {
      try (RawConnection client = cluster.connect(node)) {
        client.call("MULTI");
        client.call("INCR", "n");

        assertThat(Replied.elements(client.call("ONCE", token, "EXEC")))
            .containsExactly(new Reply.IntegerReply(1));
      }
    }
  }

  @Test
  void clientsFindTheKeysAndTheSettings() {
    int leader = cluster.awaitLeader();

    cluster.call(cluster.follower(), "CONFIG", "SET", "once-retention", "90m");

    assertThat(Replied.texts(cluster.call(leader, "CONFIG", "GET", "once-*")))
        .containsExactly("once-retention", "90m", "once-max-tokens", "10000000");
    assertThat(
            Replied.texts(
                cluster.call(leader, "COMMAND", "GETKEYS", "ONCE", "1-a", "RENAME", "a", "b")))
        .containsExactly("a", "b");
  }
}
