package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.RedisProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Published limiters and locks admit exactly their limit, however many requests share an entry. */
@Tag("slow")
@Tag("long")
class LimitersTest {
  private static final int LIMIT = 100;
  private static final int LIBRARIES = 6;

  @Test
  void onRedis() {
    try (RedisProcess redis = RedisProcess.start()) {
      requireExactLimits(redis.socket());
    }
  }

  @Test
  void onOneNode() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      requireExactLimits(cluster.address(1).proxyPort());
    }
  }

  @Test
  void atAFollower() {
    try (LocalCluster cluster = LocalCluster.of(2)) {
      cluster.awaitVersion();
      requireExactLimits(cluster.address(cluster.follower()).proxyPort());
      cluster.awaitEqualStates();
    }
  }

  private static void requireExactLimits(Object address) {
    assertThat(NodeScript.run("limiters.mjs", address, LIMIT, 1, 20, 1000).lines())
        .hasSize(3 * LIBRARIES)
        .allMatch(line -> line.endsWith(" admitted=" + LIMIT));
  }
}
