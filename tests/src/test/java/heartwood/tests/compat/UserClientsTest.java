package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static heartwood.testsupport.Installed.PYTHON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.ClusterPerClass;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisAccessControlException;

/** Clients with users of their own, on a cluster of three nodes. */
@Tag("slow")
class UserClientsTest extends ClusterPerClass {
  private static final Reply OK = new Reply.SimpleString("OK");

  @BeforeAll
  void start() {
    cluster = LocalCluster.of(3, "--slowlog-log-slower-than", "0");
    cluster.awaitVersion();
  }

  /** Creates a user at the leader, and returns a follower that has it. */
  private int create(String name, String rules) {
    String command = "ACL SETUSER " + name + " on >pw-of-" + name + " " + rules;
    cluster.call(cluster.awaitLeader(), command.split(" ", -1));
    for (int node = 1; node <= 3; node++) {
      cluster.call(node, "AUTH", name, "pw-of-" + name);
    }
    return cluster.follower();
  }

  private RawConnection connect(int node, String user) throws IOException {
    RawConnection connection = cluster.connect(node);
    assertThat(connection.call("AUTH", user, "pw-of-" + user)).isEqualTo(OK);
    return connection;
  }

  @Test
  void jedisLogsInAndReadsTheAclCommands() {
    int port = cluster.address(create("jedis", "~j:* (%R~shared +get) +@all")).proxyPort();
    var config =
        DefaultJedisClientConfig.builder()
            .user("jedis")
            .password("pw-of-jedis")
            .timeoutMillis((int) BOUND.toMillis());

    try (Jedis jedis = new Jedis(new HostAndPort("127.0.0.1", port), config.build())) {
      assertThat(jedis.set("j:1", "v")).isEqualTo("OK");
      assertThat(jedis.get("shared")).isNull();
      assertThatThrownBy(() -> jedis.set("shared", "v"))
          .isInstanceOf(JedisAccessControlException.class);
      assertThat(jedis.aclWhoAmI()).isEqualTo("jedis");
      assertThat(jedis.aclGetUser("jedis").getFlags()).contains("on");
      assertThat(jedis.aclLog(1).get(0).getObject()).isEqualTo("shared");
    }
  }

  @Test
  void lettuceLogsInWithHello() {
    int port = cluster.address(create("lettuce", "~l:* +@read +@write +@connection")).proxyPort();
    RedisClient client =
        RedisClient.create(
            RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(port)
                .withAuthentication("lettuce", "pw-of-lettuce")
                .withTimeout(BOUND)
                .build());

    try (var connection = client.connect()) {
      assertThat(connection.sync().incr("l:1")).isEqualTo(1);
      assertThatThrownBy(() -> connection.sync().get("other")).hasMessageStartingWith("NOPERM");
    } finally {
      client.shutdown(Duration.ZERO, BOUND);
    }
  }

  @Test
  void redisPyLogsInAndReadsTheAclCommands() throws Exception {
    Installed.require(PYTHON);
    int port = cluster.address(create("py", "~p:* +@all")).proxyPort();
    String program =
        """
        import redis, sys
        r = redis.Redis('127.0.0.1', int(sys.argv[1]), username='py', password='pw-of-py')
        r.set('p:1', 'v')
        try:
            r.get('other')
        except redis.exceptions.NoPermissionError:
            print(r.acl_whoami(), r.acl_getuser('py')['keys'], r.acl_log(1)[0]['client-info']['user'])
        """;

    assertThat(ProcessRun.of(PYTHON, "-c", program, "" + port).output())
        .isEqualTo("py ['~p:*'] py\n");
  }

  @Test
  void scriptOfAFollowersClientIsCheckedAlikeOnAllNodes() throws IOException {
    int follower = create("scripter", "~s:* +@all +@history");
    String script = "redis.pcall('set', 'outside', 1) return redis.call('incr', 's:1')";

    try (RawConnection client = connect(follower, "scripter")) {
      assertThat(Replied.number(client.call("EVAL", script, "0"))).isEqualTo(1);
      String moment = "@" + Replied.lastRevision(client);

      for (int node = 1; node <= 3; node++) { // Each node reads history from its own state.
        assertThat(cluster.integer(node, "AT", moment, "EXISTS", "outside", "s:1")).isEqualTo(1);
      }
    }
  }

  @Test
  void revocationDisconnectsSubscribersBlockedClientsAndDeletedUsers() throws IOException {
    create("gone", "+@all");
    int follower = create("worker", "~jobs &news &kept +@all");
    try (RawConnection deleted = connect(follower, "gone");
        RawConnection subscriber = connect(follower, "worker");
        RawConnection blocked = connect(follower, "worker");
        RawConnection unaffected = connect(follower, "worker")) {
      subscriber.call("SUBSCRIBE", "news");
      unaffected.call("SUBSCRIBE", "kept");
      blocked.send("BLPOP", "jobs", "0");
      blocked.flush();
      Await.until(
          "the client is blocked",
          () -> Replied.text(cluster.call(follower, "CLIENT", "LIST")).contains("flags=b"));

      cluster.call(cluster.awaitLeader(), "ACL", "DELUSER", "gone");
      cluster.call(
          cluster.awaitLeader(), "ACL", "SETUSER", "worker", "resetkeys", "resetchannels", "&kept");

      for (RawConnection revoked : List.of(deleted, subscriber, blocked)) {
        assertThatThrownBy(revoked::receive)
            .isInstanceOf(IOException.class)
            .isNotInstanceOf(java.net.SocketTimeoutException.class);
      }
      assertThat(Replied.texts(unaffected.call("PING"))).contains("pong");
    }
  }

  @Test
  void slowLogAndMonitorShowNoPassword() throws IOException {
    int follower = cluster.follower();
    StringBuilder shown = new StringBuilder();
    try (RawConnection monitor = cluster.connect(follower)) {
      monitor.call("MONITOR");
      cluster.call(follower, "ACL", "SETUSER", "hidden", "on", ">hunter2");
      cluster.call(follower, "ACL", "DRYRUN", "hidden", "AUTH", "hunter2");
      cluster.call(follower, "HELLO", "2", "AUTH", "hidden", "hunter2");
      cluster.call(follower, "ECHO", "the end");
      while (!shown.toString().contains("the end")) {
        shown.append(monitor.receive());
      }
    }
    String hash =
        Replied.texts(Replied.elements(cluster.call(follower, "ACL", "GETUSER", "hidden")).get(3))
            .get(0);
    for (int node = 1; node <= 3; node++) {
      slowLog(node).forEach(entry -> shown.append(Replied.texts(entry.get(3))));
    }

    assertThat(shown).contains("setuser, hidden").doesNotContain("hunter2", hash);
  }

  @Test
  void slowLogOfTheLeaderNamesTheClientOfAFollower() throws IOException {
    int follower = create("named", "~* +@all");
    try (RawConnection client = connect(follower, "named")) {
      client.call("INCR", "before");
      client.call("CLIENT", "SETNAME", "billing");
      client.call("INCR", "by-billing");
      String line = Replied.text(client.call("CLIENT", "INFO"));

      List<Reply> entry =
          slowLog(cluster.awaitLeader())
              .filter(each -> Replied.texts(each.get(3)).contains("by-billing"))
              .findFirst()
              .orElseThrow();
      assertThat(line).contains(" addr=" + Replied.text(entry.get(4)) + " ");
      assertThat(Replied.text(entry.get(5))).isEqualTo("billing user=named");
    }
  }

  @Test
  void slowLogShowsNoValuesToAUserWithoutAllKeys() throws IOException {
    int follower = create("exporter", "+@all");
    cluster.call(follower, "SET", "k", "private");

    try (RawConnection exporter = connect(follower, "exporter")) {
      assertThat(Replied.elements(exporter.call("SLOWLOG", "GET", "-1")))
          .isNotEmpty()
          .allSatisfy(
              entry -> assertThat(Replied.texts(Replied.elements(entry).get(3))).hasSize(1));
      assertThat(RawConnection.errorOf(exporter.call("MONITOR"))).startsWith("NOPERM");
    }
  }

  private Stream<List<Reply>> slowLog(int node) {
    return Replied.elements(cluster.call(node, "SLOWLOG", "GET", "-1")).stream()
        .map(Replied::elements);
  }
}
