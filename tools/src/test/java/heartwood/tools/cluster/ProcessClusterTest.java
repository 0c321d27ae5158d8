package heartwood.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.storage.Directories;
import heartwood.testsupport.Await;
import heartwood.testsupport.NewThread;
import heartwood.tools.Main;
import heartwood.tools.client.Member;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real processes. A node that a test neither signals nor starts by a command runs in this JVM. */
@Tag("slow")
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class ProcessClusterTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final ClusterFiles files;
  private final ProcessCluster cluster;
  @AutoClose private final NodesInJvm inJvm;

  ProcessClusterTest(@TempDir Path directory) {
    files = ClusterFiles.create(directory, 3, FreeBasePort.find(3));
    cluster = new ProcessCluster(files);
    inJvm = new NodesInJvm(directory);
  }

  @AfterEach
  void killAll() {
    ClusterFiles.open(files.directory())
        .nodes()
        .forEach(node -> NodeProcess.of(node).ifPresent(ProcessHandle::destroyForcibly));
  }

  @Test
  void acknowledgedWritesSurviveAKillAndARestart() throws IOException {
    MemberStatus leader = cluster.start();
    assertThat(files.isFormed()).isTrue();
    assertThat(call("SET", "key", "one")).isEqualTo(new Reply.SimpleString("OK"));

    int killed = Objects.requireNonNull(files.numbers().get(leader.address()));
    cluster.kill(killed);

    assertThat(call("SET", "key", "two")).isEqualTo(new Reply.SimpleString("OK"));
    assertThat(ClusterStatus.of(files).isHealthy()).isFalse();

    cluster.restart(killed);

    NodesInJvm.awaitHealth(files);
    assertThat(cluster.stop()).isEqualTo(3);
    assertThat(files.nodes()).allMatch(node -> NodeProcess.of(node).isEmpty());

    cluster.start();

    assertThat(call("GET", "key")).isEqualTo(Reply.BulkString.utf8("two"));
    cluster.pause(1);
    assertThat(cluster.stop()).isEqualTo(3);
  }

  @Test
  void aWarmUpLeavesNoKeysAndNoLogLinesOfItsOwnNodes(@TempDir Path directory) throws IOException {
    ClusterFiles single = ClusterFiles.create(directory, 1, FreeBasePort.find(1));
    ProcessCluster warm = new ProcessCluster(single, 1);
    try (RedisClient client = new RedisClient(single.clients().get(0))) {
      warm.start();

      assertThat(client.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(0));
      // A node answers clients before this line is in its log.
      String ready = "ready to accept connections node=n1";
      Await.until(ready, () -> NodeProcess.lastLines(single.node(1), 100).contains(ready));
      assertThat(single.node(1).log())
          .content()
          .containsSubsequence("warm-up has finished", ready)
          .doesNotContain("node=n2", "ERROR");
    } finally {
      warm.stop();
    }
  }

  @Test
  void theLeaderIsReplacedByANodeOfANewNumber() throws IOException {
    inJvm.startAll();
    inJvm.crash(1);
    cluster.restart(1);
    assertThat(call("SET", "key", "one")).isEqualTo(new Reply.SimpleString("OK"));
    Await.until("node 1 leads", this::tryFirstNodeAsLeader);
    ProcessHandle leader = NodeProcess.of(files.node(1)).orElseThrow();

    // The removal waits: there is a majority without the leader only when the third node is back.
    inJvm.crash(3);
    CompletableFuture<Void> removal = NewThread.run(() -> cluster.remove(1));
    inJvm.start(3);
    removal.join();

    ClusterFiles two = ClusterFiles.open(files.directory());
    assertThat(leader.isAlive()).isFalse();
    assertThat(two.nodes()).extracting(NodeFiles::number).containsExactly(2, 3);
    assertThat(votersOf(two)).doesNotContain("n1");

    // An addition waits for an election, but not for a stopped cluster.
    inJvm.stopAll();
    assertThat(failureOf(new ProcessCluster(two)::add))
        .hasMessage("there is no leader, so the members cannot be changed now.");
    inJvm.start(3);
    NodeProcess.start(two, two.node(2), false);
    assertThat(new ProcessCluster(two).add()).isEqualTo(4);

    ClusterFiles three = ClusterFiles.open(files.directory());
    assertThat(votersOf(three)).hasSize(3).contains("n4").doesNotContain("n1");
    assertThat(three.nodes()).extracting(NodeFiles::number).hasSize(3).contains(4);
    Failure failure = failureOf(() -> new ProcessCluster(three).remove(1));
    assertThat(failure).hasMessageContaining("there is no node 1");
    assertThat(new ProcessCluster(three).stop()).as("the processes of nodes 2 and 4").isEqualTo(2);
  }

  @Test
  void aNodeThatDoesNotAnswerDoesNotCountAsHavingTheData() throws IOException {
    inJvm.startAll();
    inJvm.crash(3);
    assertThat(call("SET", "key", "one")).isEqualTo(new Reply.SimpleString("OK"));
    long index = Objects.requireNonNull(ClusterStatus.of(files).leader()).commitIndex();

    CompletableFuture<Long> applied =
        NewThread.supply(
            () -> {
              cluster.awaitData(files.node(3), List.of());
              return MemberStatus.ask(files.client(files.node(3))).appliedIndex();
            });
    inJvm.start(3);

    assertThat(applied.join()).isGreaterThanOrEqualTo(index);
  }

  @Test
  void aNodeThatLostItsDataCannotReturnUnderItsOldNumber() throws IOException {
    inJvm.startAll();
    inJvm.stopAll();
    deleteData(files.node(1));

    Failure failure = failureOf(() -> cluster.restart(1));

    assertThat(failure)
        .hasMessageContaining("node 1 has stopped")
        .hasMessageContaining("lost its disk");
  }

  /** Asks the leader to transfer its leadership to node 1. Returns whether that node leads. */
  private boolean tryFirstNodeAsLeader() {
    MemberStatus leader = ClusterStatus.of(files).leader();
    return leader != null && cluster.settle(leader).port() == files.client(files.node(1)).port();
  }

  /** The voters in the leader's first answer. */
  static List<String> votersOf(ClusterFiles files) {
    Membership membership = new Membership(files);
    return Await.value("the members", membership::members, all -> !all.isEmpty()).stream()
        .filter(Member::isVoter)
        .map(Member::node)
        .toList();
  }

  private static Failure failureOf(Runnable action) {
    try {
      action.run();
    } catch (Failure e) {
      return e;
    }
    throw new AssertionError("no failure");
  }

  private static void deleteData(NodeFiles node) throws IOException {
    Directories.delete(node.data());
  }

  /**
   * Sends a command to any node that replies. A node without a leader refuses without executing it.
   */
  private Reply call(String... words) throws IOException {
    IOException last = new IOException("never asked");
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() < deadline) {
      for (NodeFiles node : files.nodes()) {
        try (RedisClient client =
            new RedisClient(files.client(node).following().withTimeout(PATIENCE))) {
          Reply reply = client.call(words);
          if (!(reply instanceof Reply.SimpleError)) {
            return reply;
          }
          last = new IOException(reply.toString());
        } catch (IOException e) {
          last = e;
        }
      }
    }
    throw last;
  }

  @Test
  void subcommandsReachAClusterThatWasStartedWithTls(@TempDir Path parent) throws IOException {
    Path directory = parent.resolve("a cluster");
    int base = FreeBasePort.find(1);
    String authority = " --cacert DIR/tls/ca.crt";
    String user = " --user ops --pass sesame -p " + (base + 1);
    try {
      assertThat(run(directory, "cluster start --dir DIR --tls --nodes 1 --base-port " + base))
          .isZero();
      try (RedisClient client = new RedisClient(ClusterFiles.open(directory).clients().get(0))) {
        client.call("ACL", "SETUSER", "ops", "on", ">sesame", "~*", "&*", "+@all");
        assertThat(client.call("CONFIG", "SET", "requirepass", "other"))
            .isEqualTo(new Reply.SimpleString("OK"));
      }

      assertThat(run(directory, "cli -e" + authority + user + " SET a 1")).isZero();
      assertThat(run(directory, "backup --to DIR/one.backup" + authority + user)).isZero();
      assertThat(run(directory, "cli -e" + user + " PING")).isEqualTo(ExitCode.FAILED);
      assertThat(run(directory, "cli -e --tls" + user + " PING")).isEqualTo(ExitCode.FAILED);
      assertThat(run(directory, "cli -e --sni other" + authority + user + " PING"))
          .isEqualTo(ExitCode.FAILED);
      assertThat(run(directory, "cli -e --insecure" + user + " PING")).isZero();
    } finally {
      ClusterFiles.open(directory)
          .nodes()
          .forEach(node -> NodeProcess.of(node).ifPresent(ProcessClusterTest::kill));
    }
  }

  private static void kill(ProcessHandle process) {
    process.destroyForcibly();
    process.onExit().join();
  }

  private static int run(Path directory, String line) {
    return Main.execute(
        List.of(line.split(" ", -1)).stream()
            .map(word -> word.replace("DIR", directory.toString()))
            .toArray(String[]::new));
  }
}
