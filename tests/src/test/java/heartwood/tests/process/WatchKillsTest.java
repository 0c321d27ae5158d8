package heartwood.tests.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients count in one key with TIMELINE WATCH, while leaders are killed. Each read and each write
 * has a new connection to any node. Every number must be written by exactly one client.
 */
@Tag("slow")
@Tag("long")
class WatchKillsTest {
  private static final int COUNT = Integer.getInteger("watch.count", 300);
  private static final int KILLS = Integer.getInteger("watch.kills", 2);
  private static final int CLIENTS = 20;
  private static final int NODES = 3;
  private static final Duration BOUND = Duration.ofMinutes(5);
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** A long run pauses longer after a failed attempt, or those use up the CPU time. */
  private static final long MAX_BACKOFF_NANOS = 300_000L * COUNT;

  /** The numbers that clients were told they have written. */
  private final Queue<Integer> written = new ConcurrentLinkedQueue<>();

  private final LongAdder conflicts = new LongAdder();
  private final LongAdder repeats = new LongAdder();

  @Test
  void twentyClientsCountExactly() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (LocalCluster cluster = ClusterLayout.of(NODES).withOwnElections().start()) {
      cluster.awaitVersion();
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        boolean usesHistory = i % 2 == 0;
        clients.add(threads.submit(() -> count(cluster, usesHistory)));
      }

      for (int kill = 1; kill <= KILLS; kill++) {
        int due = COUNT * kill / (KILLS + 1);
        Await.until(
            "the count is " + due,
            BOUND,
            () -> written.size() >= due || clients.stream().anyMatch(Future::isDone));
        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        cluster.start(leader);
      }
      for (Future<?> client : clients) {
        client.get();
      }

      assertThat(written.stream().sorted().toList())
          .isEqualTo(IntStream.rangeClosed(1, COUNT).boxed().toList());
      assertThat(Replied.text(ask(cluster, "GET count"))).isEqualTo("" + COUNT);
      cluster.awaitEqualStates();
      System.out.println("count=" + COUNT + " conflicts=" + conflicts + " repeats=" + repeats);
    } finally {
      threads.shutdownNow();
    }
  }

  /** Each client adds its share, so a lost increment shows in the sum. */
  private void count(LocalCluster cluster, boolean usesHistory) {
    for (int left = COUNT / CLIENTS; left > 0; ) {
      String revisionCommand = usesHistory ? "TIMELINE NOW" : "TIMELINE REVISION count";
      List<Reply> read =
          Replied.elements(ask(cluster, "MULTI", "GET count", revisionCommand, "EXEC"));
      int next =
          read.get(0) instanceof Reply.Null ? 1 : Integer.parseInt(Replied.text(read.get(0))) + 1;
      long revision = Replied.number(Replied.elements(read.get(1)).get(0));
      String token = System.currentTimeMillis() + "-" + UUID.randomUUID();
      Reply result =
          ask(
              cluster,
              "TIMELINE WATCH @" + revision + " count",
              "MULTI",
              "SET count " + next,
              "ONCE " + token + " EXEC");
      if (result instanceof Reply.Array) {
        written.add(next);
        left--;
      } else {
        conflicts.increment();
        backOff();
      }
    }
  }

  /** Sends a pipeline on new connections until its last reply is no error, and returns that. */
  private Reply ask(LocalCluster cluster, String... commands) {
    while (!Thread.currentThread().isInterrupted()) {
      int port = cluster.address(1 + ThreadLocalRandom.current().nextInt(NODES)).proxyPort();
      try (RawConnection connection = RawConnection.open(port, PATIENCE)) {
        for (String command : commands) {
          connection.send(command.split(" ", -1));
        }
        connection.flush();
        Reply last = null;
        for (int i = 0; i < commands.length; i++) {
          last = connection.receive();
        }
        String error = RawConnection.errorOf(requireNonNull(last));
        if (error == null) {
          return last;
        }
        assertThat(error).matches("(CLUSTERDOWN|LOADING|EXECABORT|UNCERTAIN) .*|.*not executed.*");
      } catch (IOException e) {
        // The node was killed.
      }
      repeats.increment();
      backOff();
    }
    throw new AssertionError("interrupted");
  }

  private static void backOff() {
    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MAX_BACKOFF_NANOS));
  }
}
