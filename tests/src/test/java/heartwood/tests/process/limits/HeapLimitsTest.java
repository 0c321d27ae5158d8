package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes whose heaps are small for their work, or differ. */
@Tag("slow")
@Tag("long")
class HeapLimitsTest {

  private static final String EXIT = "-XX:+ExitOnOutOfMemoryError";
  private static final Reply OK = new Reply.SimpleString("OK");
  private static final int MEGABYTE = 1 << 20;
  private static final int KEYS = 3;

  /** Their replies have several times the heap of a node. */
  private static final int GETS = 150;

  @SuppressWarnings("NullAway.Init") // Each test starts its own.
  @AutoClose
  private LocalCluster cluster;

  @Test
  void smallestHeapSetsTheBudgetAndTooSmallAHeapIsReported() throws IOException {
    cluster = LocalCluster.of(3, "-Xmx256m", EXIT);
    int leader = cluster.awaitLeader();
    int small = cluster.follower();
    try (RawConnection client = cluster.connect(leader)) {
      client.call("SET", "t", "x".repeat(1_000));
      cluster.kill(small);
      assertThat(Replied.elements(copy(client, 30_000))).hasSize(30_000);
      cluster.launch(small, "-Xmx96m");
      cluster.awaitLog(leader, "Start n" + small + " once with a larger heap");
      cluster.stop(small);

      cluster.launch(small, "-Xmx200m");
      Await.until("a budget for 200 MB", () -> budgetMb(leader) >= 40 && budgetMb(leader) <= 50);
      assertThat(Replied.text(copy(client, 75_000))).contains("command-budget");
      cluster.awaitEqualStates();

      client.call("CONFIG", "SET", "command-budget", "2mb");
      Await.until("a budget of 2 MB", () -> budgetMb(small) == 2);
      assertThat(Replied.text(copy(client, 3_000))).contains("more than 2 MB");
      cluster.awaitEqualStates();
    }
  }

  @Test
  void nodeThatCannotReplayItsLogNamesTheHeapThatItNeeds() throws IOException {
    TestLog.current()
        .allowErrors(
            "node failed, stopping", "node stopped after a failure", "node stopped at an entry");
    cluster = LocalCluster.of(1, "-Xmx256m", EXIT);
    try (RawConnection client = cluster.connect(cluster.awaitLeader())) {
      client.call("SET", "t", "x".repeat(1_000));
      assertThat(Replied.elements(copy(client, 30_000))).hasSize(30_000);
    }
    cluster.kill(1);

    cluster.launch(1, "-Xmx96m");

    cluster.awaitExit(1);
    assertThat(cluster.log(1)).contains("Start the node with a heap of at least");
  }

  private long budgetMb(int node) {
    return Long.parseLong(cluster.tryInfo(node, "raft").getOrDefault("raft_command_budget", "0"))
        >> 20;
  }

  /** Copies one key many times in one transaction, and returns the reply to EXEC. */
  private static Reply copy(RawConnection client, int times) throws IOException {
    client.call("MULTI");
    for (int done = 0; done < times; done += 1_000) {
      List<String[]> copies = new ArrayList<>();
      for (int i = done; i < done + 1_000; i++) {
        copies.add(new String[] {"COPY", "t", times + ":" + i});
      }
      Replied.pipelined(client, copies);
    }
    return client.call("EXEC");
  }

  @Test
  void aNodeStoresMoreThanItsHeapHolds() throws IOException {
    cluster = LocalCluster.of(1, "-Xmx96m", EXIT);
    String value = "x".repeat(1 << 20);
    int port = cluster.address(cluster.awaitLeader()).redirectPort();
    try (RawConnection connection = RawConnection.open(port)) {
      for (int i = 0; i < 150; i++) {
        assertThat(connection.call("SET", "key" + i, value))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
      assertThat(Replied.text(connection.call("GET", "key0")).equals(value)).isTrue();
    }
  }

  @Test
  void theLeaderStaysWhileHugeValuesAreSetAndAFollowerFetchesThem() throws IOException {
    // A command may have a sixteenth of the heap.
    cluster = LocalCluster.of(3, "-Xmx1g", "--election-timeout-ms", "8000");

    int follower = cluster.follower();
    try (RawConnection connection = cluster.connectRedirect(cluster.awaitLeader())) {
      assertThat(connection.call("SET", "a", "a".repeat(30 * MEGABYTE))).isEqualTo(OK);
      cluster.kill(follower);
      assertThat(connection.call("SET", "b", "b".repeat(45 * MEGABYTE))).isEqualTo(OK);
      assertThat(connection.call("SET", "c", "c".repeat(60 * MEGABYTE))).isEqualTo(OK);
      cluster.start(follower);

      assertThat(connection.call("STRLEN", "c")).isEqualTo(new Reply.IntegerReply(60 * MEGABYTE));
    }
    cluster.awaitEqualStates();
  }

  @Test
  void repliesOfMoreThanTheHeapArriveWholeAndInOrder() throws IOException {
    cluster = LocalCluster.of(3, "-Xmx96m", EXIT);
    writeValues();

    for (RawConnection connection : List.of(toLeader(), toFollowersProxy())) {
      try (connection) {
        ask(connection, GETS);
        requireAll(connection, GETS);
      }
    }
    pausedReaderDelaysNoOtherClientAndMissesNoReplies();
    largeReadsSeeEarlierWritesOfTheirPipeline();
  }

  private static String value(int number) {
    return ("" + (char) ('a' + number % KEYS)).repeat(MEGABYTE + number % KEYS);
  }

  private void writeValues() throws IOException {
    try (RawConnection connection = toLeader()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(connection.call("SET", "big" + i, value(i)))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
    }
  }

  private RawConnection toLeader() throws IOException {
    return cluster.connectRedirect(cluster.awaitLeader());
  }

  private RawConnection toFollowersProxy() throws IOException {
    return cluster.connect(cluster.follower());
  }

  /** Between the large replies are small ones, which are made elsewhere. */
  private static void ask(RawConnection connection, int gets) throws IOException {
    for (int i = 0; i < gets; i++) {
      connection.send("GET", "big" + i % KEYS);
      connection.send("ECHO", "after " + i);
    }
    connection.flush();
  }

  private static void requireAll(RawConnection connection, int gets) throws IOException {
    for (int i = 0; i < gets; i++) {
      assertThat(Replied.text(connection.receive()).equals(value(i))).as("reply " + i).isTrue();
      assertThat(Replied.text(connection.receive())).isEqualTo("after " + i);
    }
  }

  private void pausedReaderDelaysNoOtherClientAndMissesNoReplies() throws IOException {
    List<RawConnection> slow = new ArrayList<>();
    int gets = GETS / 6;
    try (RawConnection quick = toLeader()) {
      for (int i = 0; i < 6; i++) {
        slow.add(i % 2 == 0 ? toLeader() : toFollowersProxy());
        ask(slow.get(i), gets);
      }
      for (int i = 0; i < 20; i++) {
        assertThat(quick.call("SET", "small", "" + i)).isEqualTo(new Reply.SimpleString("OK"));
        assertThat(Replied.text(quick.call("GET", "big0"))).hasSize(MEGABYTE);
      }
      for (RawConnection connection : slow) {
        requireAll(connection, gets);
      }
    } finally {
      slow.forEach(RawConnection::close);
    }
  }

  /** A read must not see what its own client wrote after it, however late it runs. */
  private void largeReadsSeeEarlierWritesOfTheirPipeline() throws IOException {
    try (RawConnection connection = toLeader()) {
      int rounds = 60;
      for (int i = 0; i < rounds; i++) {
        connection.send("SET", "key", value(i));
        connection.send("GET", "key");
        connection.send("GETSET", "key", "short " + i);
      }
      Thread sender = new Thread(() -> flush(connection), "sender");
      sender.start();
      for (int i = 0; i < rounds; i++) {
        assertThat(connection.receive()).isEqualTo(new Reply.SimpleString("OK"));
        assertThat(Replied.text(connection.receive()).equals(value(i))).as("GET " + i).isTrue();
        assertThat(Replied.text(connection.receive()).equals(value(i))).as("GETSET " + i).isTrue();
      }
    }
  }

  private static void flush(RawConnection connection) {
    Unchecked.run(connection::flush);
  }
}
