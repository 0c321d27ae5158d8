package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.script.Sha1;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import heartwood.testsupport.ProcessRun;
import heartwood.tools.Main;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What real nodes say while and after an application cannot use them. */
@Tag("slow")
class OutageTest {
  /** 50,000 of these take many minutes, and each stays within its budget. */
  private static final String LONG = "for i = 1, 1e7 do end";

  /** An empty list gives false, not nil. */
  private static final String ENDLESS = "while redis.call('RPOP',KEYS[1]) ~= nil do end";

  @Test
  @Tag("long")
  void nodeAloneWithoutAnAdminPortSaysThatItIsBlockedAlsoAfterAKill() throws IOException {
    try (LocalCluster cluster = ClusterLayout.of(1).asProcesses().start()) {
      cluster.awaitVersion();
      assertThat(killError(cluster, 1, "SCRIPT")).startsWith("NOTBUSY");
      try (RawConnection client = cluster.connect(1)) {
        client.call("CLIENT", "SETNAME", "cleanup");
        client.send("WATCH", "k"); // So the transaction has no trial.
        client.send("MULTI");
        for (int i = 0; i < 50_000; i++) {
          client.send("EVAL", LONG, "0");
        }
        client.send("EXEC");
        client.flush();

        assertThat(awaitBlockedStatus(cluster))
            .contains("degraded: 1 of 1", "by EXEC in script " + sha1(LONG), "client cleanup at");
        assertThat(killError(cluster, 1, "SCRIPT")).startsWith("UNKILLABLE");
        assertThat(killError(cluster, 1, "FUNCTION")).startsWith("UNKILLABLE");
      }
      cluster.awaitLog(1, "name=\"cleanup\" user=default script=" + sha1(LONG));

      cluster.kill(1);
      cluster.launch(1);

      cluster.awaitLog(1, "user=none script=" + sha1(LONG));
      assertThat(awaitBlockedStatus(cluster)).contains("by EXEC in script " + sha1(LONG) + ". ");
      cluster.killAll();
    }
  }

  @Test
  @Tag("long")
  void threeNodesStayReadyButEachNamesTheScriptThatARetryingClientSends() throws IOException {
    try (LocalCluster cluster = ClusterLayout.of(3).withAdminPorts().asProcesses().start()) {
      cluster.awaitVersion();
      cluster.members().forEach(node -> cluster.call(node, "CONFIG", "SET", "script-trials", "no"));
      try (RawConnection client = cluster.connect(cluster.follower())) {
        for (int i = 0; i < 100; i++) {
          client.send("EVAL", ENDLESS, "1", "jobs");
        }
        client.flush();

        assertThat(awaitBlockedStatus(cluster))
            .contains("degraded: 3 of 3", "by EVAL in script " + sha1(ENDLESS));
        for (int node : cluster.members()) {
          int port = cluster.address(node).adminPort();
          assertThat(HttpCall.to(port, "/readyz").get().statusCode()).isEqualTo(200);
          assertThat(HttpCall.to(port, "/v1/status").get().body())
              .contains("A command blocks n" + node);
          assertThat(HttpCall.to(port, "/metrics").get().body())
              .containsPattern("\nheartwood_node_blocked_seconds [1-9]");
          cluster.awaitLog(node, "script=" + sha1(ENDLESS));
          Await.until(
              "UNKILLABLE", () -> killError(cluster, node, "SCRIPT").startsWith("UNKILLABLE"));
        }
      }
      cluster.killAll();
    }
  }

  @Test
  @Tag("long")
  void stopOfAllNodesIsDatedOnEach() {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      long before = cluster.clock(1).millis();
      cluster.members().forEach(cluster::stop);
      long stopped = cluster.clock(1).millis();
      cluster.members().forEach(node -> cluster.clock(node).advance(Duration.ofHours(3)));
      cluster.members().forEach(cluster::start);

      for (int node : cluster.members()) {
        Matcher down = find(cluster, node, "n. was down from (\\S+) to (\\S+) \\(3 h \\d+ min\\)");
        assertThat(millisOf(down.group(1))).isBetween(before - 1000, stopped);
        assertThat(millisOf(down.group(2)))
            .isBetween(stopped + 3 * 3_600_000 - 1000, cluster.clock(node).millis());
        Await.until(
            "a leader", () -> texts(cluster, node).contains(" s after n" + node + " started"));
      }
    }
  }

  @Test
  void crashIsDatedAtTheLastWrite() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      cluster.clock(1).advance(Duration.ofSeconds(30));
      long before = cluster.clock(1).millis();
      cluster.call(1, "SET", "k", "v");
      cluster.kill(1);
      long killed = cluster.clock(1).millis();
      cluster.clock(1).advance(Duration.ofHours(3));
      cluster.start(1);

      Matcher down = find(cluster, 1, "It was down from (\\S+) or later to \\S+ \\(at most 3 h");
      assertThat(millisOf(down.group(1))).isBetween(before - 1000, killed);
      assertThat(events(cluster, 1))
          .filteredOn(event -> event.getString("text").startsWith("n1 crashed"))
          .singleElement()
          .satisfies(event -> assertThat(event.getLong("atMillis")).isBetween(before, killed));
    }
  }

  @Test
  @Tag("long")
  void lockedOutApplicationLeavesFewEventsAndNoSecret() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      try (RawConnection admin = cluster.connect(1)) {
        admin.call("ACL", "SETUSER", "app", "on", ">MARKER", "+get", "~app:*");
        admin.call("CONFIG", "SET", "client-output-buffer-limit", "pubsub 1mb 0 0");
        dropSubscriber(cluster, admin);
        admin.call("CONFIG", "SET", "requirepass", "MARKER");
        try (RawConnection app = cluster.connect(1)) {
          app.call("PING");
          for (int i = 0; i < 300; i++) {
            app.call("AUTH", "MARKER", "app");
            app.call("GET", "MARKER");
          }
          app.call("AUTH", "app", "MARKER");
          app.call("GET", "MARKER");
        }
        try (RawConnection withTls = cluster.connect(1)) {
          withTls.sendBytes("\026MARKER");
          withTls.flush();
          cluster.awaitLog(1, "refusing clients node=n1 cause=tls client=127.0.0.1");
        }
        admin.call("CONFIG", "SET", "maxclients", "1");
        for (int i = 0; i < 300; i++) {
          try (RawConnection refused = cluster.connect(1)) {
            assertThat(RawConnection.errorOf(refused.receive())).contains("max number of clients");
          }
        }
        cluster.clock(1).advance(Duration.ofMinutes(1));
        cluster.awaitLog(1, "cause=maxclients count=300");

        String days =
            Await.value(
                "the end",
                Client.BOUND,
                () -> Words.text(admin.ask("RAFT", "REPORT", "days")),
                text -> text.contains("refused 300 connections at maxclients"));
        assertThat(days)
            .containsOnlyOnce("began to refuse connections at maxclients")
            .containsOnlyOnce("began to refuse logins with WRONGPASS")
            .containsOnlyOnce("began to refuse commands with NOAUTH")
            .containsPattern("NOPERM: [^\"]*\\(user app, client 127.0.0.1:")
            .contains("began to drop subscribers at client-output-buffer-limit")
            .doesNotContain("MARKER");
      }
      cluster.awaitLog(1, "cause=wrongpass count=300");
      cluster.awaitLog(1, "cause=noauth count=300");
      cluster.awaitLog(1, "cause=slow-subscriber count=1");
      assertThat(cluster.log(1)).doesNotContain("MARKER");
    }
  }

  private static void dropSubscriber(LocalCluster cluster, RawConnection admin) throws IOException {
    try (RawConnection subscriber = cluster.connect(1)) {
      subscriber.call("SUBSCRIBE", "MARKER");
      Await.until(
          "the drop",
          () -> Words.number(admin.ask("PUBLISH", "MARKER", "MARKER".repeat(100_000))) == 0);
    }
  }

  /** On a busy machine a node may reply later than the command waits, so this asks again. */
  private static String awaitBlockedStatus(LocalCluster cluster) {
    for (int node : cluster.members()) {
      Await.until(
          "the warning",
          Client.BOUND,
          () -> cluster.tryInfo(node, "server").containsKey("warning_NodeBlocked"));
    }
    String port = String.valueOf(cluster.address(1).proxyPort());
    ProcessBuilder status =
        ProcessRun.java(List.of("-XX:TieredStopAtLevel=1"), Main.class, "status", "-p", port);
    ProcessRun run =
        Await.value(
            "all warnings",
            Duration.ofMinutes(1),
            () -> ProcessRun.of(status),
            each -> each.output().split("Warning: n. is blocked ", -1).length > cluster.size());
    assertThat(run.output().split("Warning: n. is blocked ", -1)).hasSize(cluster.size() + 1);
    assertThat(run.exitCode()).as(run.output()).isEqualTo(3);
    return run.output();
  }

  private static String killError(LocalCluster cluster, int node, String command) {
    return String.valueOf(
        RawConnection.errorOf(
            RawConnection.askAt(cluster.address(node).proxyPort(), command, "KILL")));
  }

  private static List<JSONObject> events(LocalCluster cluster, int node) {
    String days = Words.text(cluster.call(node, "RAFT", "REPORT", "days"));
    JSONArray events = new JSONObject(days).getJSONArray("events");
    return IntStream.range(0, events.length()).mapToObj(events::getJSONObject).toList();
  }

  /** The events of the last hour. */
  private static String texts(LocalCluster cluster, int node) {
    return events(cluster, node).stream()
        .filter(event -> event.getLong("atMillis") > cluster.clock(node).millis() - 3_600_000)
        .map(event -> event.getString("text"))
        .toList()
        .toString();
  }

  private static Matcher find(LocalCluster cluster, int node, String regex) {
    String texts = texts(cluster, node);
    Matcher found = Pattern.compile(regex).matcher(texts);
    assertThat(found.find()).as(texts).isTrue();
    return found;
  }

  private static long millisOf(String time) {
    return Instant.parse(time).toEpochMilli();
  }

  private static String sha1(String script) {
    return HexFormat.of().formatHex(Sha1.of(script.getBytes(UTF_8), 0, script.length()));
  }
}
