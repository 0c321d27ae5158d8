package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.PipelineClient;
import heartwood.testsupport.Await;
import heartwood.testsupport.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One connection's commands are executed and answered in the order sent, whoever leads. */
@Tag("slow")
@Tag("long")
class PipelineTest {
  private static final int TRANSFERS = Integer.getInteger("transfers", 5);
  private static final int BURST = 500;
  private static final Duration PROGRESS = Duration.ofMinutes(2);
  private static final int CHANGES = Integer.getInteger("changes", 3);
  private static final long SEED = Seeds.of("seed");

  @AutoClose
  private final LocalCluster cluster = ClusterLayout.of(3).asProcesses().withOwnElections().start();

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  @Test
  void deepPipelinesAreAnsweredInOrderWhileLeadersChange() throws InterruptedException {
    int leader = cluster.awaitLeader();
    int follower = cluster.follower();
    List<PipelineClient> clients =
        List.of(
            new PipelineClient(
                cluster, "leader", cluster.address(leader).redirectPort(), false, SEED),
            new PipelineClient(
                cluster, "proxy", cluster.address(follower).proxyPort(), true, SEED + 1));
    List<Thread> threads = start(clients);

    for (int change = 0; change < CHANGES; change++) {
      awaitReplies(clients, 5000);
      changeLeader(change);
      awaitReplies(clients, 1000);
    }

    clients.forEach(PipelineClient::stop);
    for (Thread thread : threads) {
      thread.join(PROGRESS.toMillis());
    }
    requireNoFailure();
    cluster.awaitEqualStates();
    System.out.println(clients + ", leader changes " + CHANGES + ", seed " + SEED);
  }

  /** redisraft#25 to #27: replies went to another client of the proxy's one link to the leader. */
  @Test
  void clientsThatShareAProxyGetOnlyTheirOwnReplies() throws InterruptedException {
    cluster.awaitLeader();
    int proxy = cluster.address(cluster.follower()).proxyPort();
    List<PipelineClient> clients = new ArrayList<>();
    for (int i = 1; i <= 8; i++) {
      clients.add(new PipelineClient(cluster, "sharer" + i, proxy, true, SEED + i));
    }
    List<Thread> threads = start(clients);

    awaitReplies(clients, 500);
    changeLeader(2); // It dies with replies half on their way.
    awaitReplies(clients, 500);

    clients.forEach(PipelineClient::stop);
    for (Thread thread : threads) {
      thread.join(PROGRESS.toMillis());
    }
    requireNoFailure();
    cluster.awaitEqualStates();
  }

  @Test
  void leadershipTransfersCauseNoErrors() throws InterruptedException {
    int leader = cluster.awaitLeader();
    List<PipelineClient> proxied = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      int port = cluster.address(1 + i % cluster.size()).proxyPort();
      proxied.add(new PipelineClient(cluster, "proxied" + i, port, true, SEED + i, BURST));
    }
    PipelineClient redirected =
        new PipelineClient(
            cluster, "redirected", cluster.address(leader).redirectPort(), false, SEED, BURST);
    List<PipelineClient> clients = new ArrayList<>(proxied);
    clients.add(redirected);
    List<Thread> threads = start(clients);

    for (int transfer = 0; transfer < TRANSFERS; transfer++) {
      awaitReplies(clients, 300);
      transfer();
    }
    awaitReplies(clients, 300);

    clients.forEach(PipelineClient::stop);
    for (Thread thread : threads) {
      thread.join(PROGRESS.toMillis());
    }
    requireNoFailure();
    assertThat(proxied).as("seed " + SEED).allMatch(client -> client.errorWords().isEmpty());
    assertThat(redirected.errorWords()).as(redirected + ", seed " + SEED).isSubsetOf("MOVED");
  }

  /** Asks again, because a leader abandons a transfer to a node that is slow. */
  private void transfer() {
    long term = cluster.term(cluster.awaitLeader());
    Await.until(
        "a leader of a later term",
        PROGRESS,
        () -> {
          try (RawConnection connection = cluster.connectRedirect(cluster.awaitLeader())) {
            connection.call("RAFT", "TRANSFER");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return cluster.term(cluster.awaitLeader()) > term;
        });
  }

  private List<Thread> start(List<PipelineClient> clients) {
    List<Thread> threads = new ArrayList<>();
    for (PipelineClient client : clients) {
      Thread thread = new Thread(client, "pipeline");
      thread.setDaemon(true);
      thread.setUncaughtExceptionHandler((t, e) -> failure.compareAndSet(null, e));
      thread.start();
      threads.add(thread);
    }
    return threads;
  }

  /** By death, by silence, by farewell. */
  private void changeLeader(int change) {
    int leader = cluster.awaitLeader();
    long term = cluster.term(leader);
    switch (change % 3) {
      case 0 -> {
        cluster.pause(leader);
        cluster.awaitLeaderAfter(term);
        cluster.resume(leader);
      }
      case 1 -> {
        cluster.stop(leader);
        cluster.awaitLeaderAfter(term);
        cluster.launch(leader);
      }
      default -> {
        cluster.kill(leader);
        cluster.awaitLeaderAfter(term);
        cluster.launch(leader);
      }
    }
    cluster.awaitAllAnswering();
  }

  private void awaitReplies(List<PipelineClient> clients, long more) {
    for (PipelineClient client : clients) {
      long wanted = client.replies() + more;
      Await.until(
          () -> "replies: " + wanted + ", " + client,
          PROGRESS,
          () -> {
            requireNoFailure();
            return client.replies() >= wanted;
          });
    }
  }

  private void requireNoFailure() {
    Throwable cause = failure.get();
    if (cause != null) {
      throw new AssertionError("seed " + SEED + ": " + cause.getMessage(), cause);
    }
  }
}
