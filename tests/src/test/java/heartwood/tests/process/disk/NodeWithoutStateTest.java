package heartwood.tests.process.disk;

import static heartwood.tests.cluster.Replied.elements;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.storage.Directories;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node without a state answers every command as a healthy one does, or asks for a retry. */
@Tag("slow")
@Tag("long")
class NodeWithoutStateTest {
  private static final String TEMPORARY = "(LOADING|CLUSTERDOWN|TRYAGAIN) .*";

  /** These end the node, move leadership, or begin long work or a stream. */
  private static final String LEFT_OUT =
      "shutdown|failover|monitor|p?sync|export|flush.*|raft\\|(defrag|copy|transfer)";

  @Test
  void eachCommandGetsItsReplyOrAnErrorThatClientsRetry() throws IOException {
    TestLog.current().allowErrors("damaged state moved aside");
    try (LocalCluster cluster = LocalCluster.of(3, "--snapshot-max-rate", "1")) {
      cluster.awaitVersion();
      int lost = cluster.follower();
      int healthy = 6 - lost - cluster.awaitLeader();
      List<List<String>> requests = requests(cluster, healthy);
      call(cluster, healthy, List.of("SET", "filler", "x".repeat(8 << 20)));
      long filled = cluster.raft(cluster.awaitLeader(), "applied_index");
      Await.until(
          "the leader's snapshot is too large to arrive",
          () ->
              Long.parseLong(
                      cluster.tryInfo(cluster.awaitLeader(), "raft").get("raft_snapshot_index"))
                  >= filled);
      cluster.kill(lost);
      Directories.delete(cluster.directory(lost).resolve("state"));
      cluster.launch(lost, "--leader-wait-ms", "0");
      cluster.awaitAllAnswering();

      compare(cluster, lost, healthy, requests);
      assertThat(cluster.tryInfo(lost, "raft")).containsEntry("raft_state_lost", "1");

      int joining = cluster.startJoining();
      cluster.awaitAllAnswering();
      cluster.kill(joining);
      cluster.launch(joining, "--leader-wait-ms", "0");
      cluster.awaitAllAnswering();
      for (int node : List.of(lost, joining)) {
        try (RawConnection client = cluster.connect(node)) {
          client.call("MULTI");
          assertThat(client.call("RPUSH", "jobs", "1")).isEqualTo(new Reply.SimpleString("QUEUED"));
          for (String request : List.of("EXEC", "RPUSH jobs 1", "GET filler")) {
            assertThat(RawConnection.errorOf(client.call(request.split(" ", -1))))
                .matches(TEMPORARY);
          }
          assertThat(client.call("PING")).isEqualTo(new Reply.SimpleString("PONG"));
        }
      }
      cluster.retire(joining);

      call(cluster, healthy, List.of("ACL", "SETUSER", "default", "resetpass", ">secret"));
      cluster.kill(lost);
      CompletableFuture<Void> probe =
          CompletableFuture.runAsync(
              () -> requireNoEntry(cluster, lost), task -> new Thread(task).start());
      cluster.launch(lost, "--leader-wait-ms", "0");
      probe.join();
    }
  }

  /** The first request comes as soon as the port is open. */
  private static void requireNoEntry(LocalCluster cluster, int node) {
    Await.until(
        "the node opens its port",
        () -> {
          try {
            for (String request :
                List.of(
                    "SET key value",
                    "GET filler",
                    "CONFIG SET maxclients 99",
                    "CLIENT LIST",
                    "SUBSCRIBE news",
                    "MONITOR",
                    "SHUTDOWN",
                    "DBSIZE")) {
              assertThat(
                      RawConnection.errorOf(call(cluster, node, List.of(request.split(" ", -1)))))
                  .as(request)
                  .matches(TEMPORARY + "|NOAUTH .*");
            }
            return true;
          } catch (IOException notOpenYet) {
            return false;
          }
        });
  }

  private static void compare(
      LocalCluster cluster, int node, int healthy, List<List<String>> requests) throws IOException {
    assertThat(requests).hasSizeGreaterThan(400);
    for (List<String> request : requests) {
      String error = RawConnection.errorOf(call(cluster, node, request));
      if (error != null && !error.matches(TEMPORARY)) {
        assertThat(error)
            .as("%s", request)
            .isEqualTo(RawConnection.errorOf(call(cluster, healthy, request)));
      }
    }
  }

  /** Each command and subcommand of the table, with as many arguments as it needs. */
  private static List<List<String>> requests(LocalCluster cluster, int node) throws IOException {
    List<List<String>> requests = new ArrayList<>();
    for (Reply each : elements(call(cluster, node, List.of("COMMAND", "LIST")))) {
      String name = ((Reply.BulkString) each).value().utf8();
      Reply info = elements(call(cluster, node, List.of("COMMAND", "INFO", name))).get(0);
      int arity = (int) Math.abs(Replied.number(elements(info).get(1)));
      List<String> words = new ArrayList<>(List.of(name.split("\\|", -1)));
      words.addAll(Collections.nCopies(arity - words.size(), "x"));
      if (!name.matches(LEFT_OUT)) {
        requests.add(words);
      }
    }
    return requests;
  }

  private static Reply call(LocalCluster cluster, int node, List<String> request)
      throws IOException {
    try (RawConnection client = cluster.connect(node)) {
      return client.call(request.toArray(String[]::new));
    }
  }
}
