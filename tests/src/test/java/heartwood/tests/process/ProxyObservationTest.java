package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.ClusterPerClass;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MONITOR, INFO, CLIENT LIST and SLOWLOG on the proxy ports of a leader and a follower. */
@Tag("slow")
class ProxyObservationTest extends ClusterPerClass {
  private static final Reply OK = new Reply.SimpleString("OK");

  @BeforeAll
  void start() {
    cluster = LocalCluster.of(2);
    cluster.awaitVersion();
  }

  private int node(boolean isLeader) {
    int leader = cluster.awaitLeader();
    return isLeader ? leader : 3 - leader;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void monitorShowsTheCommandsOfItsNodesClients(boolean isLeader) throws IOException {
    int node = node(isLeader);
    try (RawConnection monitor = cluster.connect(node);
        RawConnection client = cluster.connect(node)) {
      assertThat(monitor.call("MONITOR")).isEqualTo(OK);

      client.call("AUTH", "hunter2");
      client.call("SET", "k", "v");
      client.call("SELECT", "2");
      client.call("BLPOP", "none", "0.01");
      client.call("MULTI");
      client.call("GET", "k");
      client.call("EXEC");
      client.call("ECHO", "end");

      assertThat(linesUpToEcho(monitor))
          .containsExactly(
              "[0 client] \"AUTH\" \"(redacted)\"",
              "[0 client] \"SET\" \"k\" \"v\"",
              "[2 client] \"SELECT\" \"2\"",
              "[2 client] \"BLPOP\" \"none\" \"0.01\"",
              "[2 client] \"MULTI\"",
              "[2 client] \"GET\" \"k\"",
              "[2 client] \"exec\"");
    }
  }

  @Test
  void monitorOfTheLeaderShowsAScriptBeforeItsCalls() throws IOException {
    int leader = node(true);
    try (RawConnection monitor = cluster.connect(leader);
        RawConnection client = cluster.connect(leader)) {
      monitor.call("MONITOR");

      client.call("EVAL", "redis.call('INCR','c')", "0");
      client.call("ECHO", "end");

      assertThat(linesUpToEcho(monitor))
          .containsExactly(
              "[0 client] \"EVAL\" \"redis.call('INCR','c')\" \"0\"", "[0 lua] \"INCR\" \"c\"");
    }
  }

  private static List<String> linesUpToEcho(RawConnection monitor) throws IOException {
    List<String> lines = new ArrayList<>();
    while (true) {
      String line = ((Reply.SimpleString) monitor.receive()).text();
      if (line.contains("\"ECHO\"")) {
        return lines;
      }
      lines.add(line.replaceFirst("^\\d+\\.\\d{6} ", "").replaceFirst("127.0.0.1:\\d+", "client"));
    }
  }

  @Test
  void resetEndsMonitor() throws IOException {
    try (RawConnection monitor = cluster.connect(node(false))) {
      monitor.call("MONITOR");
      assertThat(RawConnection.errorOf(monitor.call("GET", "k"))).contains("keyspace");

      assertThat(monitor.call("RESET")).isEqualTo(new Reply.SimpleString("RESET"));

      assertThat(monitor.call("SET", "k", "v")).isEqualTo(OK);
      assertThat(monitor.call("PING")).isEqualTo(new Reply.SimpleString("PONG"));
    }
  }

  @Test
  @Tag("long")
  void monitorThatNeverReadsIsDisconnectedWhileOthersAreServed() throws IOException {
    int node = node(true);
    String key = "\0".repeat(60_000); // A line shows each of these bytes as four.
    long maxCalls = Runtime.getRuntime().maxMemory() / 32 / (4L * key.length()) + 1000;
    try (RawConnection monitor = cluster.connect(node);
        RawConnection client = cluster.connect(node)) {
      monitor.call("MONITOR");
      assertThat(clientList(client)).contains("flags=O");

      for (int i = 0; i < maxCalls && clientList(client).contains("flags=O"); i++) {
        assertThat(Replied.text(client.call("ECHO", key))).hasSameSizeAs(key);
      }

      assertThat(clientList(client)).doesNotContain("flags=O");
    }
  }

  private static String clientList(RawConnection connection) throws IOException {
    return Replied.text(connection.call("CLIENT", "LIST"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void statisticsCountTheNodesOwnClients(boolean isLeader) throws IOException {
    int node = node(isLeader);
    try (RawConnection client = cluster.connect(node)) {
      client.call("CLIENT", "SETNAME", "me");
      client.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
      client.call("SLOWLOG", "RESET");
      client.call("CONFIG", "RESETSTAT");

      List<String> pipeline =
          List.of("SET word text", "INCR word", "GET word", "MULTI", "LLEN word", "EXEC");
      pipeline.forEach(command -> client.send(command.split(" ")));
      client.flush();
      for (int i = 0; i < pipeline.size(); i++) {
        client.receive();
      }

      assertThat(Replied.text(client.call("INFO", "commandstats", "errorstats")))
          .contains("cmdstat_set:calls=1,", "cmdstat_get:calls=1,", "cmdstat_exec:calls=1,")
          .containsPattern("cmdstat_incr:calls=1,.*failed_calls=1")
          .containsPattern("cmdstat_llen:calls=1,.*failed_calls=1")
          .contains("errorstat_ERR:count=1", "errorstat_WRONGTYPE:count=1");
      assertThat(client.call("LATENCY", "HISTOGRAM", "set").toString()).contains("calls");
      assertThat(client.call("SLOWLOG", "GET", "-1").toString()).contains("INCR");
    }
  }

  @Test
  void followerCountsNoTimeForTheCommandsThatItForwards() throws IOException {
    try (RawConnection client = cluster.connect(node(false))) {
      client.call("CONFIG", "SET", "slowlog-log-slower-than", "1");
      client.call("CONFIG", "RESETSTAT");
      client.call("HOTKEYS", "START", "METRICS", "2", "CPU", "NET");

      client.call("APPEND", "forwarded-key", "x");

      client.call("HOTKEYS", "STOP");
      assertThat(client.call("HOTKEYS", "GET").toString())
          .doesNotContainPattern("(?s)by-cpu-time-us.*forwarded-key.*by-net-bytes")
          .containsPattern("(?s)by-cpu-time-us.*by-net-bytes.*forwarded-key");
      assertThat(client.call("SLOWLOG", "GET", "-1").toString()).doesNotContain("APPEND");
      assertThat(Replied.text(client.call("INFO", "commandstats")))
          .contains("cmdstat_append:calls=1,usec=0,");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void blockedClientsAndTheirKeysAreCounted(boolean isLeader) throws IOException {
    int node = node(isLeader);
    try (RawConnection popping = cluster.connect(node);
        RawConnection reading = cluster.connect(node);
        RawConnection client = cluster.connect(node)) {
      popping.send("BLPOP", "a", "b", "0");
      popping.flush();
      reading.send("XREAD", "BLOCK", "0", "STREAMS", "b", "s", "0", "0");
      reading.flush();
      awaitBlocked(node, "2", "3");
      assertThat(clientList(client).lines().filter(line -> line.contains("flags=b"))).hasSize(2);

      client.call("RPUSH", "a", "job");
      client.call("XADD", "s", "*", "f", "v");
      popping.receive();
      reading.receive();

      awaitBlocked(node, "0", "0");
      client.call("DEL", "s");
    }
  }

  private void awaitBlocked(int node, String clients, String keys) {
    Await.until(
        () -> "clients: " + cluster.info(node, "clients"),
        () -> {
          Map<String, String> info = cluster.info(node, "clients");
          return clients.equals(info.get("blocked_clients"))
              && keys.equals(info.get("total_blocking_keys"));
        });
  }
}
