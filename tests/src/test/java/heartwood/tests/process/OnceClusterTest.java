package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.ClusterPerClass;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ONCE over the sockets of several nodes. */
@Tag("slow")
class OnceClusterTest extends ClusterPerClass {

  @BeforeAll
  void start() {
    cluster = LocalCluster.of(3);
    cluster.awaitVersion();
  }

  private static String token(String text) {
    return System.currentTimeMillis() + "-" + text;
  }

  @Test
  void aNewLeaderRepeatsTheReplyInResp3() throws IOException {
    String[] pop = {"ONCE", token("pop"), "ZPOPMIN", "z", "1"}; // RESP3 nests this reply.
    int leader = cluster.awaitLeader();
    int follower = cluster.follower();
    cluster.call(follower, "ZADD", "z", "1.5", "a", "2", "b");
    Reply first = callInResp3(follower, pop);

    cluster.stop(leader);
    int newLeader = cluster.awaitLeader();
    cluster.start(leader);
    cluster.awaitVersion();

    assertThat(cluster.integer(newLeader, "ZCARD", "z")).isEqualTo(1);
    assertThat(Replied.elements(Replied.elements(first).get(0)))
        .containsExactly(Reply.BulkString.utf8("a"), new Reply.DoubleReply(1.5));
    assertThat(callInResp3(newLeader, pop)).isEqualTo(first);
    try (RawConnection resp2 = cluster.connect(newLeader)) {
      assertThat(RawConnection.errorOf(resp2.call(pop))).startsWith("EXECUTED @");
    }
    assertThat(cluster.integer(leader, "ZCARD", "z")).isEqualTo(1);
  }

  private Reply callInResp3(int node, String... words) throws IOException {
    try (RawConnection client = cluster.connect(node)) {
      client.call("HELLO", "3");
      return client.call(words);
    }
  }

  @Test
  void aTransactionRunsOnceThroughAllNodes() throws IOException {
    String token = token("exec");
    for (int node = 1; node <= 3; node++) {
      try (RawConnection client = cluster.connect(node)) {
        client.call("MULTI");
        client.call("INCR", "n");

        assertThat(Replied.elements(client.call("ONCE", token, "EXEC")))
            .containsExactly(new Reply.IntegerReply(1));
      }
    }
  }

  @Test
  void eachUserHasItsOwnTokensAndItsOwnRights() throws IOException {
    int follower = cluster.follower();
    String token = token("user");
    cluster.call(follower, "ACL", "SETUSER", "shop", "on", "nopass", "~shop:*", "+@write");
    cluster.call(follower, "ONCE", token, "INCR", "shop:n");
    try (RawConnection shop = cluster.connect(follower)) {
      shop.call("AUTH", "shop", "any");

      assertThat(RawConnection.errorOf(shop.call("ONCE", token, "INCR", "n"))).startsWith("NOPERM");
      assertThat(RawConnection.errorOf(shop.call("ONCE", token, "EVAL", "return 1", "0")))
          .startsWith("NOPERM");
      assertThat(Replied.number(shop.call("ONCE", token, "INCR", "shop:n"))).isEqualTo(2);
      assertThat(Replied.number(shop.call("ONCE", token, "INCR", "shop:n"))).isEqualTo(2);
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
