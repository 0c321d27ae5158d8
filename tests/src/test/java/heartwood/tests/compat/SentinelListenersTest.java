package heartwood.tests.compat;

import static heartwood.tests.cluster.RawConnection.askAt;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.NewThread;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Libraries that never poll a Sentinel follow its events, and SENTINEL FAILOVER causes them. */
@Tag("slow")
@Tag("long")
class SentinelListenersTest {
  private static final Duration BOUND = Duration.ofSeconds(40);
  private static final String NAME = "mymaster";
  private static final Reply OK = new Reply.SimpleString("OK");

  private static ClusterLayout layout() {
    return ClusterLayout.of(3).withSentinelPorts();
  }

  @Test
  void aSubscriberOfNodeRedisMovesWhenTheMasterIsKilled() {
    try (LocalCluster cluster = layout().start()) {
      int master = awaitMaster(cluster, cluster.members());
      CompletableFuture<String> output = startNodeRedis(cluster, "subscriber", master);

      cluster.kill(master);

      awaitResumed(output, () -> cluster.call(master % 3 + 1, "PUBLISH", "go", "1"));
    }
  }

  @Test
  void commandsOfNodeRedisResumeWhileTheMasterIsFrozen() {
    try (LocalCluster cluster = layout().onJava25().withOwnElections().start()) {
      int master = awaitMaster(cluster, cluster.members());
      CompletableFuture<String> output = startNodeRedis(cluster, "commands", master);

      cluster.pause(master);

      int next = awaitMaster(cluster, othersThan(master));
      Await.until(
          "no client is sent to the frozen node", BOUND, () -> hasDownReplica(cluster, next));
      awaitResumed(output, () -> cluster.call(next, "SET", "go", "1"));
    }
  }

  /** node-redis listens at the first Sentinel only, which must not fail with the master here. */
  private static CompletableFuture<String> startNodeRedis(
      LocalCluster cluster, String mode, int master) {
    NodeScript.requireInstalled();
    Stream<Integer> ports =
        Stream.concat(othersThan(master).stream(), Stream.of(master))
            .map(cluster.layout()::sentinelPort);
    Object[] arguments = Stream.concat(Stream.of(mode), ports).toArray();
    CompletableFuture<String> output =
        NewThread.supply(() -> NodeScript.run("node-redis-sentinel.mjs", arguments));
    Await.until(
        "node-redis is connected", BOUND, () -> cluster.integer(master, "EXISTS", "ready") == 1);
    return output;
  }

  private static void awaitResumed(CompletableFuture<String> output, Runnable signal) {
    Await.until(
        "node-redis has resumed",
        BOUND,
        () -> {
          signal.run();
          return output.isDone();
        });
    assertThat(output.join()).contains("resumed");
  }

  @Test
  void lettuceReadsFromAFormerMasterThatHasReturned() {
    try (LocalCluster cluster = layout().start()) {
      int first = awaitMaster(cluster, cluster.members());
      cluster.call(first, "SET", "k", "v");
      RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(NAME);
      cluster
          .members()
          .forEach(node -> uri.withSentinel("127.0.0.1", cluster.layout().sentinelPort(node)));
      RedisClient client = RedisClient.create();
      try (var connection = MasterReplica.connect(client, StringCodec.UTF8, uri.build())) {
        connection.setTimeout(Duration.ofSeconds(1));
        connection.setReadFrom(ReadFrom.REPLICA);
        cluster.kill(first);
        int second = awaitMaster(cluster, othersThan(first));
        awaitReply("Lettuce knows the new master", () -> connection.sync().set("k", "v"));

        cluster.start(first);
        othersThan(first).stream().filter(node -> node != second).forEach(cluster::kill);

        awaitReply("Lettuce reads from the only replica", () -> connection.sync().get("k"));
      } finally {
        client.shutdown(Duration.ZERO, BOUND);
      }
    }
  }

  private static void awaitReply(String what, Supplier<String> command) {
    Await.until(
        what,
        BOUND,
        () -> {
          try {
            return command.get() != null;
          } catch (RedisException e) {
            return false;
          }
        });
  }

  @Test
  void failoverMovesTheMasterWhicheverNodeIsAskedOrLeads() throws IOException {
    try (LocalCluster cluster = layout().start()) {
      cluster.allowElections();
      for (int round = 0; round < 6; round++) {
        int master = awaitMaster(cluster, cluster.members());
        cluster.transferTo(round < 3 ? master : master % 3 + 1);
        int asked = (master + round) % 3 + 1;
        try (RawConnection subscriber = RawConnection.open(cluster.layout().sentinelPort(master))) {
          cluster.awaitTicks(master, 2); // The events of the last round are out then.
          subscriber.call("SUBSCRIBE", "+switch-master");

          assertThat(ask(cluster, asked, "FAILOVER")).isEqualTo(OK);

          String event = Replied.texts(subscriber.receive()).get(2);
          int next = awaitMaster(cluster, othersThan(master));
          assertThat(event)
              .isEqualTo(
                  "%s 127.0.0.1 %d 127.0.0.1 %d"
                      .formatted(
                          NAME,
                          cluster.address(master).proxyPort(),
                          cluster.address(next).proxyPort()));
          assertThat(cluster.awaitLeader()).as("the master forwards nothing").isEqualTo(next);
        }
      }
    }
  }

  @Test
  void failoverChoosesTheLivingVoter() {
    try (LocalCluster cluster = layout().start()) {
      cluster.allowElections();
      int master = awaitMaster(cluster, cluster.members());
      int dead = othersThan(master).get(0);
      cluster.kill(dead);
      Await.until("the master misses node " + dead, BOUND, () -> hasDownReplica(cluster, master));

      assertThat(ask(cluster, master, "FAILOVER")).isEqualTo(OK);

      awaitMaster(cluster, othersThan(master).subList(1, 2));
    }
  }

  @Test
  void failoverIsRefusedWithoutAnotherVoter() {
    try (LocalCluster cluster = ClusterLayout.of(1).withSentinelPorts().start()) {
      awaitMaster(cluster, List.of(1));

      assertThat(RawConnection.errorOf(ask(cluster, 1, "FAILOVER"))).startsWith("NOGOODSLAVE");
    }
  }

  private static boolean hasDownReplica(LocalCluster cluster, int node) {
    return Replied.elements(ask(cluster, node, "REPLICAS")).stream()
        .anyMatch(replica -> Replied.texts(replica).contains("s_down,slave,disconnected"));
  }

  private static List<Integer> othersThan(int node) {
    return Stream.of(1, 2, 3).filter(other -> other != node).toList();
  }

  private static Reply ask(LocalCluster cluster, int node, String subcommand) {
    return askAt(cluster.layout().sentinelPort(node), "SENTINEL", subcommand, NAME);
  }

  /** Waits until these nodes all name the same one of them. */
  private static int awaitMaster(LocalCluster cluster, List<Integer> nodes) {
    int[] master = new int[1];
    Await.until(
        "nodes " + nodes + " name one of them",
        BOUND,
        () -> {
          List<Integer> named =
              nodes.stream().map(node -> masterAt(cluster, node)).distinct().toList();
          master[0] = named.get(0);
          return named.size() == 1 && nodes.contains(master[0]);
        });
    return master[0];
  }

  /** 0 if the node names none. */
  private static int masterAt(LocalCluster cluster, int node) {
    Reply address = ask(cluster, node, "GET-MASTER-ADDR-BY-NAME");
    int port = address instanceof Reply.Array ? Integer.parseInt(Replied.texts(address).get(1)) : 0;
    return cluster.members().stream()
        .filter(member -> cluster.address(member).proxyPort() == port)
        .findFirst()
        .orElse(0);
  }
}
