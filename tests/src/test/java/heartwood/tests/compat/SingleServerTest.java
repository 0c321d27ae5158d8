package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.Transaction;

/**
 * A server without cluster-members serves plain clients on its one port, and cluster clients on
 * request.
 */
@Tag("slow")
class SingleServerTest {
  private static final int BOUND_MILLIS = (int) BOUND.toMillis();
  private static final String HOST = "127.0.0.1";

  private final Path directory;

  SingleServerTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void plainClientsMayUseKeysOfSeveralSlots() throws ConfigException {
    try (ServerNode node = start(1, "--port 0");
        Jedis jedis = plainClient(node)) {
      requireKeysOfSeveralSlots(jedis);
    }
  }

  @Test
  @Tag("long")
  void bullMqCompletesAndDrainsJobs() throws ConfigException {
    try (ServerNode node = start(1, "--port 0")) {
      assertThat(NodeScript.run("bullmq.js", "work", node.port(), 20)).contains("completed=20");
      assertThat(NodeScript.run("bullmq.js", "drain", node.port(), 200))
          .contains("added waiting=200", "drained waiting=0");
    }
  }

  @Test
  @SuppressWarnings("deprecation") // Applications still use this API of the client.
  @Tag("long")
  void clusterClientsWorkOnTheSamePort() throws ConfigException {
    try (ServerNode node = start(1, "--port 0 --cluster-enabled yes");
        JedisCluster jedis = new JedisCluster(new HostAndPort(HOST, node.port()), BOUND_MILLIS);
        RedisClusterClient lettuce = RedisClusterClient.create(RedisURI.create(HOST, node.port()));
        var connection = lettuce.connect()) {
      jedis.set("a", "1");
      connection.sync().mset(Map.of("b", "2", "c", "3"));

      assertThat(jedis.get("c")).isEqualTo("3");
      assertThat(
              RedisTool.require("redis-cli").run("-c", "-h", HOST, "-p", node.port(), "GET", "a"))
          .isEqualToIgnoringNewLines("1");
    }
  }

  @Test
  void slotsAreEnforcedOnRequest() throws ConfigException, IOException {
    try (ServerNode node = start(1, "--port 0 --cluster-allow-cross-slot no");
        RawConnection client = RawConnection.open(node.port())) {
      assertThat(RawConnection.errorOf(client.call("DEL", "a", "b"))).startsWith("CROSSSLOT");
    }
  }

  /** Earlier manuals gave these steps, so they must keep working. */
  @Test
  @Tag("long")
  void plainClientsKeepTheirPortAfterGrowthIfClusterModeIsDisabled() throws ConfigException {
    List<Integer> ports = FreePorts.find(4);
    MemberAddress one = new MemberAddress(1, HOST, ports.get(0), 0, ports.get(1), 0);
    MemberAddress two = new MemberAddress(2, HOST, ports.get(2), 0, ports.get(3), 0);
    try (ServerNode alone = start(1, "--cluster-id shop --port " + one.redirectPort());
        Jedis jedis = plainClient(alone)) {
      jedis.set("old", "kept");
    }

    String flags = "--cluster-id shop --leader-wait-ms 60000 --cluster-enabled no";
    try (ServerNode first = start(1, flags + " --cluster-members " + one);
        ServerNode second = start(2, flags + " --cluster-join yes --cluster-members " + two);
        Jedis atFirst = plainClient(first);
        Jedis atSecond = plainClient(second)) {
      change(first, "MOVE", one);
      change(first, "ADD", two);
      // Until the new node has applied the cluster version, it refuses newer commands with LOADING.
      Await.until(
          "node 2 has the cluster version",
          () -> atSecond.info("raft").contains("cluster_version:" + ClusterVersion.LATEST));

      for (Jedis jedis : List.of(atFirst, atSecond)) { // One of the two is a follower.
        assertThat(jedis.get("old")).isEqualTo("kept");
        requireKeysOfSeveralSlots(jedis);
        assertThat(jedis.info())
            .contains("redis_mode:standalone", "cluster_enabled:0", "role:master");
      }
      assertThat(atSecond.info("server")).contains("tcp_port:" + second.port());
    }
  }

  private static void requireKeysOfSeveralSlots(Jedis jedis) {
    assertThat(jedis.mset("a", "1", "b", "2")).isEqualTo("OK");
    jedis.watch("a", "b");
    try (Transaction multi = jedis.multi()) {
      multi.decr("a");
      multi.incr("b");
      assertThat(multi.exec()).containsExactly(0L, 3L);
    }
    assertThat(jedis.eval("return redis.call('MGET', KEYS[1], KEYS[2])", 2, "a", "b"))
        .isEqualTo(List.of("0", "3"));
    assertThat(jedis.del("a", "b")).isEqualTo(2);
  }

  private static void change(ServerNode node, String subcommand, MemberAddress member) {
    String[] error = new String[1];
    Await.until(
        "RAFT " + subcommand + " is accepted",
        () -> {
          error[0] =
              RawConnection.errorOf(
                  RawConnection.askAt(node.port(), "RAFT", subcommand, member.toString()));
          return error[0] == null || !error[0].startsWith("TRYAGAIN");
        });
    assertThat(error[0]).isNull();
  }

  private static Jedis plainClient(ServerNode node) {
    return new Jedis(HOST, node.port(), BOUND_MILLIS);
  }

  private ServerNode start(int number, String flags) throws ConfigException {
    List<String> words = new ArrayList<>(List.of(flags.split(" ", -1)));
    words.addAll(List.of("--node-id", "" + number));
    words.addAll(List.of("--dir", directory.resolve("node-" + number).toString()));
    return ServerNode.start(ConfigReader.read(words), null);
  }
}
