package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.Certificates;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports from replicas, Sentinels, servers with TLS, and Kvrocks. */
@Tag("slow")
class ServerSourcesTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @Test
  @Tag("long")
  void copyKeepsTheIdempotentIdsOfASmallStreamAndNamesALargeOne() throws IOException {
    try (Redis redis = new Redis(RealServer.REDIS_8_8, directory)) {
      redis.client.run("XADD small * f v", "XCFGSET small IDMP-DURATION 3600");
      String[] add = {"XADD", "small", "IDMP", "p", "i", "*", "f", "v"};
      String id = Replied.text(redis.client.call(add));
      redis.client.run("XADD large * f v", "XCFGSET large IDMP-DURATION 3600");
      redis.client.call("XADD", "large", "IDMP", "p", "i", "*", "f", "x".repeat(2 << 20));

      String report =
          new ToolRun("copy", redis.url(), "-p", heartwood.port, "--match", "*", "--yes").expect(0);

      assertThat(Replied.text(heartwood.call(add))).isEqualTo(id);
      assertThat(report).contains("ids of XADD IDMP: 1 key, namely \"large\"");
    }
  }

  @Test
  @Tag("long")
  void aReplicaWhoseLinkIsSilentCannotCompleteAnImport() throws IOException {
    try (Redis master = new Redis(folder());
        Redis replica = replicaOf(master)) {
      try (ToolRun follower = importing(replica.url(), "--follow")) {
        follower.awaitOutput("Caught up");
      }
      replica.client.run("CLIENT PAUSE 600000 WRITE"); // It stops applying its master's writes.
      master.client.run("SET late 1");

      assertThat(importing(replica.url()).expect(1))
          .contains("lacks writes of its master 127.0.0.1:" + master.client.port, "--abort");

      replica.client.run("CLIENT UNPAUSE");
      importing(replica.url()).expect(0);
      assertSameAs(master);
    }
  }

  @Test
  @Tag("long")
  void aChainOfReplicasIsCheckedUpToItsMaster() throws IOException {
    try (Redis master = new Redis(folder());
        Redis middle = replicaOf(master);
        Redis last = replicaOf(middle)) {
      master.client.run("SET early 1");
      importing(last.url(), "--scan").expect(0);
      assertSameAs(master);
      heartwood.run("FLUSHALL");

      middle.client.run("CLIENT PAUSE 600000 WRITE");
      master.client.run("SET late 1");

      assertThat(importing(last.url(), "--scan").expect(1))
          .contains("lacks writes of its master 127.0.0.1:" + master.client.port);
      assertNoImportIsRunning();
    }
  }

  @Test
  void aReplicaWithoutItsLinkIsRefusedUntilItIsPromoted() throws IOException {
    try (Redis master = new Redis(folder(), "--requirepass", "unknown to the replica");
        Redis replica = new Redis(folder(), "--replicaof", "127.0.0.1", "" + master.client.port)) {
      assertThat(importing(replica.url(), "--scan").expect(1))
          .contains("has no link to its master", "REPLICAOF NO ONE");
      importing(replica.url(), "--check").expect(1);
      assertNoImportIsRunning();

      replica.client.run("REPLICAOF NO ONE");
      importing(replica.url(), "--scan").expect(0);
    }
  }

  @Test
  @Tag("long")
  void theLagIsUnknownWhileTheReplicaHasNoLink() throws IOException {
    try (Redis master = new Redis(folder());
        Redis replica = replicaOf(master);
        ToolRun follower = importing(replica.url(), "--follow")) {
      follower.awaitOutput("Caught up");

      master.client.run("ACL SETUSER default -psync -sync", "CLIENT KILL TYPE replica");

      follower.awaitOutput("Lag: unknown, because the replica");
    }
  }

  @Test
  void aSentinelLeadsToItsMaster() throws IOException {
    try (Redis master = new Redis(folder(), "--requirepass", "secret");
        Redis sentinel = new Redis(folder(), "--sentinel")) {
      master.client.run("AUTH secret", "SET k v");
      assertThat(importing(sentinel.url()).expect(1)).contains("monitors no master");
      sentinel.client.run("SENTINEL MONITOR shop 127.0.0.1 " + master.client.port + " 1");

      assertThat(importing(sentinel.url().replace("//", "//:secret@")).expect(0))
          .contains("Imported 1 key from 127.0.0.1:" + master.client.port);

      assertSameAs(master);
    }
  }

  @Test
  @Tag("long")
  void aSentinelMayHaveItsOwnPassword() throws IOException {
    try (Redis master = new Redis(folder(), "--requirepass", "secret");
        Redis sentinel = new Redis(folder(), "--sentinel")) {
      master.client.run("AUTH secret", "SET k v");
      sentinel.client.run(
          "SENTINEL MONITOR shop 127.0.0.1 " + master.client.port + " 1",
          "ACL SETUSER default resetpass >other");
      assertThat(importing(sentinel.url().replace("//", "//:other@")).expect(1))
          .contains("WRONGPASS", "--sentinel-pass");

      importing(sentinel.url().replace("//", "//:secret@"), "--sentinel-pass", "other").expect(0);

      assertSameAs(master);
    }
  }

  @Test
  void aSentinelWithoutAQuorumIsRefused() throws IOException {
    try (Redis old = new Redis(folder());
        Redis sentinel = new Redis(folder(), "--sentinel")) {
      sentinel.client.run("SENTINEL MONITOR shop 127.0.0.1 " + old.client.port + " 2");

      assertThat(importing(sentinel.url()).expect(1)).contains("may have replaced");
      assertNoImportIsRunning();
    }
  }

  @Test
  @Tag("long")
  void aFailoverStopsAnImportThroughASentinel() throws IOException {
    try (Redis old = new Redis(folder());
        Redis next = replicaOf(old);
        Redis sentinel = new Redis(folder(), "--sentinel")) {
      old.client.run("INCR n", "WAIT 1 0");
      sentinel.client.run(
          "SENTINEL MONITOR shop 127.0.0.1 " + old.client.port + " 1",
          "SENTINEL MONITOR other 127.0.0.1 " + old.client.port + " 1");
      assertThat(importing(sentinel.url()).expect(1)).contains("other, shop", "--source-master");
      sentinel.client.run("SENTINEL REMOVE other");

      try (ToolRun follower = importing(sentinel.url(), "--source-master", "shop", "--follow")) {
        follower.awaitOutput("Caught up");
        Await.until(
            "the Sentinel begins a failover",
            Client.BOUND,
            () ->
                sentinel.client.tryCall("SENTINEL", "FAILOVER", "shop").toString().contains("OK"));
        assertThat(follower.expect(1)).contains("has another master now");
      }
      try (Client again = new Client(next.client.port)) { // A failover closes all connections.
        again.run("INCR n");
      }

      importing(sentinel.url(), "--restart").expect(0);
      assertThat(Replied.text(heartwood.call("GET", "n"))).isEqualTo("2");
    }
  }

  @Test
  void aClusterNodeThatKnowsNoSlotsIsRefused() throws IOException {
    String busPort = "" + FreePorts.find(1).get(0);
    try (Redis node = new Redis(folder(), "--cluster-enabled", "yes", "--cluster-port", busPort)) {
      assertThat(importing(node.url()).expect(1)).contains("0 of the 16384 slots");
    }
  }

  @Test
  @Tag("long")
  void aSourceWithTlsGetsAClientCertificateAndErrorsNameTheRightOption() throws IOException {
    Certificates files = new Certificates(folder());
    String port = "" + FreePorts.find(1).get(0);
    try (Redis redis = new Redis(folder(), files.flags("--tls-port", port))) {
      redis.client.run("SET k v");
      String url = "rediss://localhost:" + port;

      assertThat(importing(url.replace("rediss", "redis")).expect(1)).contains("rediss://");
      assertThat(importing(url).expect(1)).contains("Name its CA with --source-cacert");
      assertThat(importing(url, "--source-cacert", files.authority()).expect(1))
          .contains("--source-cert and --source-key");
      assertThat(importingWith(files, url, "--source-sni", "wrong").expect(1)).contains("wrong");
      importingWith(files, redis.url()).expect(2);
      importingWith(files, url).expect(0);

      assertSameAs(redis);
    }
  }

  @Test
  @Tag("long")
  void aShardIsVerifiedByTheHostNameThatItAnnounces() throws IOException {
    Installed.requireLoopback("127.0.0.2");
    Certificates files = new Certificates(folder());
    List<Integer> ports = FreePorts.find(2);
    String flags =
        "--tls-port %d --cluster-port %d --cluster-enabled yes --tls-cluster yes"
            + " --cluster-announce-ip 127.0.0.2 --cluster-announce-hostname localhost"
            + " --bind 127.0.0.1 127.0.0.2"; // The certificate does not name the second address.
    try (Redis shard =
        new Redis(folder(), files.flags(flags.formatted(ports.toArray()).split(" ", -1)))) {
      shard.client.run("CLUSTER ADDSLOTSRANGE 0 16383");
      Await.until(
          "the cluster is up",
          Client.BOUND,
          () -> Replied.text(shard.client.call("CLUSTER", "INFO")).contains("cluster_state:ok"));
      shard.client.run("SET k v");

      importingWith(files, "rediss://localhost:" + ports.get(0)).expect(0);

      assertThat(heartwood.contents()).containsOnlyKeys("0/k");
    }
  }

  @Test
  @Tag("long")
  void kvrocksIsScannedAlthoughItCountsNoKeys() throws IOException {
    String[] writes = {
      "SET string v PXAT 4000000000001",
      "SETBIT bits 100 1",
      "RPUSH list c a b",
      "SADD set x y",
      "HSET hash a 1 b 2",
      "ZADD scores 1.5 a inf b",
      "XADD events 1-1 f v",
      "XGROUP CREATE events workers 0",
      "XREADGROUP GROUP workers ann STREAMS events >"
    };
    try (Redis kvrocks = new Redis(RealServer.KVROCKS, folder());
        Redis twin = new Redis(folder())) {
      kvrocks.client.run(writes);
      twin.client.run(writes);
      for (Client each : List.of(kvrocks.client, twin.client)) {
        List<String[]> more = new ArrayList<>();
        for (int i = 0; i < 1100; i++) { // More than a page of SCAN.
          more.add(new String[] {"SET", "k" + i, "v"});
          more.add(new String[] {"HSET", "wide", "f" + i, "v"});
        }
        each.callAll(more);
      }
      assertThat(importing(kvrocks.url(), "--scan").expect(0)).contains("Compared 1,108 keys");
      assertSameAs(twin);

      heartwood.run("FLUSHALL");
      kvrocks.client.run("FLUSHALL", "SET k v", "PFADD visitors a");
      assertThat(importing(kvrocks.url(), "--skip-unsupported").expect(0))
          .contains("Using SCAN", "\"visitors\": a value of the type hyperloglog");
      assertThat(heartwood.contents()).containsOnlyKeys("0/k");
    }
  }

  private ToolRun importingWith(Certificates files, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(List.of("--source-cacert", files.authority()));
    words.addAll(List.of("--source-cert", files.certificate("client")));
    words.addAll(List.of("--source-key", files.key("client")));
    return importing(words.toArray());
  }

  private Redis replicaOf(Redis master) throws IOException {
    Redis replica = new Redis(folder(), "--replicaof", "127.0.0.1", "" + master.client.port);
    Await.until(
        "the replica is linked",
        Client.BOUND,
        () -> replica.client.info("replication").contains("master_link_status:up"));
    return replica;
  }

  private Path folder() throws IOException {
    return Files.createTempDirectory(directory, "server");
  }
}
