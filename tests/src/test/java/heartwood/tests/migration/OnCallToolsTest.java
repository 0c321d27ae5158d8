package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.tools.client.AllNodes;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/operate/on-call.md, on nodes without admin ports. */
@Tag("slow")
class OnCallToolsTest {
  @Test
  @Tag("long")
  void bugReportHasACrashAndARefusalButNoMarker(@TempDir Path directory) throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1, "--slowlog-log-slower-than", "0")) {
      cluster.awaitVersion();
      assertThat(cluster.log(1)).doesNotContain("after a crash");
      cluster.kill(1);
      cluster.start(1);
      cluster.awaitLeader();
      int port = cluster.address(1).proxyPort();
      try (Client client = new Client(port)) {
        client.run(
            "CLIENT SETNAME <b>\"{}",
            "ACL SETUSER viewer on >MARKER +info",
            "SCRIPT FLUSH",
            "CONFIG SET history-exclude-pattern MARKER-x*",
            "CONFIG SET admin-token MARKER-0123456789",
            "SET MARKER:key " + "MARKER".repeat(20_000));
        client.call(
            "FUNCTION",
            "LOAD",
            "#!lua name=f\nredis.register_function('f', function() return 'MARKER' end)");
        client.run("RAFT ERASE 1", "RAFT ERASE 1", "RAFT ERASE 2");
        client.tryCall("CONFIG", "SET", "trace-otlp-endpoint", "http://127.0.0.1:1/MARKER");
        client.tryCall("EVAL", "return redis.error_reply('ERR\"MARKER x')", "0");
        client.run("CONFIG SET disk-min-free 1000000gb");
        Await.until(
            "a refusal",
            Client.BOUND,
            () -> client.tryCall("SET", "MARKER", "1").toString().contains("MISCONF"));
        client.run("CONFIG SET requirepass MARKER");
      }
      Path file = directory.resolve("report");

      assertThat(
              new ToolRun(
                      "bug-report", "-p", port, "--to", file, "--user", "viewer", "-a", "MARKER")
                  .expect(1))
          .contains("lacks rights");
      assertThat(new ToolRun("bug-report", "-p", port, "--to", file, "-a", "MARKER").expect(0))
          .doesNotContain("Missing");

      String report = Files.readString(file);
      assertThat(report.substring(0, report.indexOf("==== n1")))
          .contains(
              "n1 on 127.0.0.1: leader, version ",
              "Z, n1 started after a crash",
              "Z n1 ran SCRIPT FLUSH");
      assertThat(report.lines()).noneMatch(line -> line.matches(".*(MARKER|marker-).*"));
      assertThat(report)
          .contains(
              "\tat ",
              "redis_version:",
              "requirepass (redacted)",
              "us EVAL 127.0.0.1",
              "errorstat_MISCONF:",
              "heartwood_started_after_crash 1.0",
              "n1 started after a crash",
              "n1 ran SCRIPT FLUSH (user default, client <b>",
              "n1 ran CONFIG SET requirepass (",
              "n1 began to refuse writes with MISCONF");
      assertThat(cluster.log(1).replace("MARKER-x*", ""))
          .contains("after a crash", "refusing writes node=n1", "FUNCTION LOAD (redacted)")
          .containsOnlyOnce("audit command=\"RAFT ERASE 1\"")
          .contains("RAFT ERASE 2")
          .doesNotContain("MARKER");
    }
  }

  @Test
  void crashOutlastsARefusedStartAndARestart() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      cluster.kill(1);
      assertThatThrownBy(() -> cluster.start(1, "--user", "app", "no-such-rule"))
          .hasMessageContaining("no-such-rule");

      cluster.start(1);
      cluster.stop(1);
      cluster.start(1);

      assertThat(Words.text(cluster.call(1, "RAFT", "REPORT", "status")))
          .contains("n1 started after a crash");
    }
  }

  @Test
  @Tag("long")
  void toolsReachAllNodesAndNameADeadOne(@TempDir Path directory) throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      int leader = cluster.awaitLeader();
      int port = cluster.address(leader).proxyPort();
      Object[] throttle = {
        "cli", "-p", port, "--all-nodes", "CONFIG", "SET", "user-rate-limit", "reports 200 0"
      };

      new ToolRun(throttle).expect(0);
      for (String refused :
          List.of(
              "INCR n",
              "ACL LOAD",
              "ACL SETUSER a",
              "ACL DELUSER a",
              "CLIENT UNBLOCK 7",
              "client kill user a id 7")) {
        new ToolRun((Object[]) ("cli -p " + port + " --all-nodes " + refused).split(" ")).expect(2);
      }
      assertOnlyTheNamedNodeIsAccepted(cluster);

      for (int node : cluster.members()) {
        assertThat(Replied.texts(cluster.call(node, "CONFIG", "GET", "user-rate-limit")))
            .contains("reports 200 0");
      }

      int dead = cluster.follower();
      try (Client client = new Client(cluster.address(dead).proxyPort())) {
        client.tryCall("EVAL", "return redis.error_reply('CLUSTERDOWN of a script')", "0");
      }
      assertThat(cluster.log(dead)).doesNotContain("refusing writes");
      cluster.kill(dead);
      Path file = directory.resolve("report");

      assertThat(new ToolRun(throttle).expect(1)).contains("no reply, on n" + dead);
      assertThat(new ToolRun("bug-report", "-p", port, "--to", file).expect(0))
          .containsOnlyOnce("Missing")
          .contains("Missing: n" + dead);
      assertThat(Files.readAllLines(file))
          .filteredOn(line -> line.matches("==== n. threads"))
          .hasSize(2);
    }
  }

  private static void assertOnlyTheNamedNodeIsAccepted(LocalCluster cluster) throws IOException {
    ClientOptions first = ClientOptions.of("127.0.0.1", cluster.address(1).proxyPort());
    ClientOptions second = first.at("127.0.0.1", cluster.address(2).proxyPort());
    String id = AllNodes.find(List.of(first)).values().iterator().next().cluster();
    assertThat(id).isNotEmpty();

    try (RedisClient client =
        new AllNodes.Node("n2", id, List.of(first, second)).logIn(Client.BOUND)) {
      assertThat(client.options().address()).isEqualTo(second.address());
    }
    assertThatThrownBy(() -> new AllNodes.Node("n2", id, List.of(first)).logIn(Client.BOUND))
        .hasMessageContaining("n1 answers there");
    assertThatThrownBy(() -> new AllNodes.Node("n1", "other", List.of(first)).logIn(Client.BOUND))
        .hasMessageContaining("same cluster");
  }

  @Test
  void changesEndAtTheGivenMoment() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      try (Client client = new Client(cluster.address(1).proxyPort())) {
        client.run(
            "SET before 1",
            "TIMELINE PIN a now",
            "SET within 1",
            "TIMELINE PIN b now",
            "SET later 1");

        assertThat(
                new ToolRun("changes", "-p", client.port, "--from", "#a", "--until", "#b")
                    .expect(0))
            .hasLineCount(1)
            .contains("within");
        new ToolRun("changes", "-p", client.port, "--from", "#b", "--until", "#a").expect(2);
      }
    }
  }
}
