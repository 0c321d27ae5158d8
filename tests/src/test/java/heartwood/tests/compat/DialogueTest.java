package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.process.FreePorts;
import heartwood.tests.rig.Dialogue;
import heartwood.tests.rig.LocalCluster;
import heartwood.testsupport.RedisProcess;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Dialogues that were recorded from a redis-server come out the same at the ports of all nodes:
 * replies, errors and messages, in RESP2 and RESP3.
 */
@Tag("slow")
class DialogueTest {
  private static final String TRANSACTIONS = "transactions.txt";
  private static final String DATABASES = "transactions-databases.txt";
  private static final String SCRIPTS = "scripts.txt";
  private static final String PUBSUB = "pubsub.txt";
  private static final String TRACKING = "tracking.txt";

  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.of(3);
    cluster.awaitVersion();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void redisGivesTheScriptedReplies() throws IOException {
    int port = FreePorts.find(1).get(0);
    RedisProcess redis = RedisProcess.start("--port", "" + port);
    try (redis) {
      assertSame(port, TRANSACTIONS, DATABASES, SCRIPTS, PUBSUB, TRACKING);
    }
  }

  @Test
  void leaderGivesTheScriptedReplies() throws IOException {
    int leader = cluster.awaitLeader();

    assertSame(
        cluster.address(leader).proxyPort(), TRANSACTIONS, DATABASES, SCRIPTS, PUBSUB, TRACKING);
    assertSame(cluster.address(leader).redirectPort(), TRANSACTIONS, SCRIPTS, PUBSUB, TRACKING);
  }

  /** Its clients may hear of a changed key twice, so client-side caching has no fixed replies. */
  @Test
  void followerGivesTheScriptedReplies() throws IOException {
    int follower = cluster.awaitLeader() % 3 + 1;

    assertSame(cluster.address(follower).proxyPort(), TRANSACTIONS, DATABASES, SCRIPTS, PUBSUB);
    assertSame(cluster.address(follower).redirectPort(), PUBSUB);
  }

  @Test
  void singleNodeGivesTheScriptedReplies() throws IOException {
    try (LocalCluster alone = LocalCluster.of(1)) {
      alone.awaitVersion();

      assertSame(alone.address(1).proxyPort(), TRANSACTIONS, DATABASES, SCRIPTS, PUBSUB, TRACKING);
    }
  }

  private static void assertSame(int port, String... names) throws IOException {
    for (String name : names) {
      String expected = Dialogue.read(DialogueTest.class, name);
      Dialogue.with(port, "a> FLUSHALL\na> SCRIPT FLUSH");

      assertThat(Dialogue.with(port, expected)).as(name).isEqualTo(expected);
    }
  }
}
