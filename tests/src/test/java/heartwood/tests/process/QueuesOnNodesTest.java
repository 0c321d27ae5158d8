package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Workers that wait for jobs, while the leader is killed. Half of the jobs are in a list, the
 * others in a sorted set.
 */
@Tag("slow")
@Tag("long")
class QueuesOnNodesTest {
  private static final int JOBS = 400;
  private static final int WORKERS = 4;

  @AutoClose private final LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start();

  private final Set<String> pushed = new HashSet<>();
  private final Set<String> maybePushed = new HashSet<>();
  private final ConcurrentLinkedQueue<String> done = new ConcurrentLinkedQueue<>();

  /** No job comes any more, so a worker that finds none may end. */
  private volatile boolean isOver;

  @Test
  void everyJobGoesToOneWorkerWhenTheLeaderIsKilled() throws Exception {
    cluster.awaitVersion();
    int leader = cluster.awaitLeader();
    int[] others = IntStream.rangeClosed(1, 3).filter(node -> node != leader).toArray();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 0; i < WORKERS; i++) {
        int port = cluster.address(others[i % 2]).proxyPort();
        String pop = i < WORKERS / 2 ? "BRPOP" : "BZPOPMIN";
        workers.add(threads.submit(() -> work(port, pop)));
      }
      try (RawConnection boss = cluster.connect(others[0])) {
        for (int i = 0; i < JOBS; i++) {
          if (i == JOBS / 2) {
            cluster.kill(leader);
          }
          String job = "job" + i;
          if (i % 2 == 0) {
            push(boss, job, "LPUSH", "BRPOP", job);
          } else {
            push(boss, job, "ZADD", "BZPOPMIN", "0", job);
          }
        }
      }
      isOver = true;
      for (Future<?> worker : workers) {
        worker.get();
      }
    } finally {
      threads.shutdownNow();
    }

    Set<String> received = new HashSet<>(done);
    assertThat(done).doesNotHaveDuplicates();
    assertThat(received).containsAll(pushed);
    received.removeAll(pushed);
    received.removeAll(maybePushed);
    assertThat(received).isEmpty();
  }

  @Test
  void blockedClientsOnAFollowerSurviveATransferAndAKill() throws Exception {
    cluster.awaitVersion();
    int first = cluster.awaitLeader();
    int home = first % 3 + 1;
    int second = home % 3 + 1;
    try (RawConnection worker = cluster.connect(home);
        RawConnection reader = cluster.connectRedirect(home);
        RawConnection boss = cluster.connect(home)) {
      worker.send("BLPOP", "jobs", "0");
      worker.send("INCR", "done");
      worker.flush();
      reader.call("READONLY");
      reader.send("XREAD", "BLOCK", "0", "STREAMS", "news", "$");
      reader.flush();
      cluster.awaitInfo(first, "clients", "blocked_clients", 2);

      cluster.transferTo(second);
      cluster.awaitInfo(second, "clients", "blocked_clients", 2);
      cluster.kill(second);
      cluster.awaitInfo(cluster.awaitLeader(), "clients", "blocked_clients", 2);
      boss.call("RPUSH", "jobs", "a");
      boss.call("XADD", "news", "1", "f", "v");

      assertThat(Replied.texts(worker.receive())).containsExactly("jobs", "a");
      assertThat(Replied.number(worker.receive())).isEqualTo(1);
      assertThat(Replied.elements(reader.receive())).hasSize(1);
    }
  }

  /** Tries a job until it is accepted, or may have been. */
  private void push(RawConnection boss, String job, String... command) throws IOException {
    while (true) {
      String error = RawConnection.errorOf(boss.call(command));
      if (error == null) {
        pushed.add(job);
        return;
      } else if (error.startsWith("UNCERTAIN")) {
        maybePushed.add(job);
        return;
      }
    }
  }

  /** Each way to take jobs has a queue of its name. */
  private Void work(int port, String pop) throws IOException {
    try (RawConnection worker = RawConnection.open(port)) {
      while (true) {
        boolean isLast = isOver;
        Reply reply = worker.call(pop, pop, "0.5");
        assertThat(RawConnection.errorOf(reply)).isNull();
        if (reply instanceof Reply.Array pair) {
          done.add(Replied.text(pair.elements().get(1)));
        } else if (isLast) {
          return null;
        }
      }
    }
  }
}
