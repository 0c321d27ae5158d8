package heartwood.tests.process;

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
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients count with WATCH, GET, MULTI, SET and EXEC while leaders are killed. {@code -Dkills=50}
 * for a long run.
 */
@Tag("slow")
@Tag("long")
class WatchedCountersTest {
  private static final int CLIENTS = 20;
  private static final int COUNTERS = 5;
  private static final int KILLS = Integer.getInteger("kills", 1);
  private static final int COUNTED_BETWEEN_KILLS = 200;
  private static final Duration BOUND = Duration.ofMinutes(2);

  @AutoClose private final LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start();

  private final AtomicBoolean isStopped = new AtomicBoolean();

  /** What the clients have been told about one counter. */
  private static final class Told {
    final AtomicLong done = new AtomicLong();
    final AtomicLong unknown = new AtomicLong();
  }

  private final List<Told> counters = new ArrayList<>();

  @Test
  void countersAreExactApartFromUncertainIncrements() throws Exception {
    cluster.awaitVersion();
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < COUNTERS; i++) {
      counters.add(new Told());
    }
    try {
      for (int i = 0; i < CLIENTS; i++) {
        Random random = new Random(i);
        Thread client = new Thread(() -> count(random), "counter-" + i);
        client.setDaemon(true);
        client.start();
        clients.add(client);
      }
      for (int kill = 0; kill < KILLS; kill++) {
        awaitMore();
        int leader = cluster.awaitLeader();
        long term = cluster.term(leader);
        cluster.kill(leader);
        cluster.awaitLeaderAfter(term);
        awaitMore();
        cluster.start(leader);
      }
    } finally {
      isStopped.set(true);
      for (Thread client : clients) {
        client.join(BOUND.toMillis());
      }
    }
    try (RawConnection connection = cluster.connect(1)) {
      cluster.awaitServing(connection);
      for (int i = 0; i < COUNTERS; i++) {
        long value = Long.parseLong(Replied.text(connection.call("GET", "counter" + i)));
        Told told = counters.get(i);
        System.out.println(
            "counter" + i + " " + value + " done " + told.done + " unknown " + told.unknown);
        assertThat(value).isBetween(told.done.get(), told.done.get() + told.unknown.get());
      }
    }
  }

  private long doneCount() {
    return counters.stream().mapToLong(told -> told.done.get()).sum();
  }

  private void awaitMore() {
    long enough = doneCount() + COUNTED_BETWEEN_KILLS;
    Await.until("clients go on counting", BOUND, () -> doneCount() >= enough);
  }

  private void count(Random random) {
    while (!isStopped.get()) {
      int node = 1 + random.nextInt(3);
      try (RawConnection connection = cluster.connect(node)) {
        while (!isStopped.get()) {
          countOnce(connection, random.nextInt(COUNTERS));
        }
      } catch (IOException e) {
        LockSupport.parkNanos(20_000_000); // The node is down.
      }
    }
  }

  private void countOnce(RawConnection connection, int number) throws IOException {
    String key = "counter" + number;
    Reply watched = connection.call("WATCH", key);
    Reply present = connection.call("GET", key);
    if (RawConnection.errorOf(watched) != null || RawConnection.errorOf(present) != null) {
      connection.call("UNWATCH");
      return;
    }
    long value = present instanceof Reply.Null ? 0 : Long.parseLong(Replied.text(present));
    Told told = counters.get(number);
    connection.call("MULTI");
    connection.call("SET", key, Long.toString(value + 1));
    told.unknown.incrementAndGet();
    Reply done = connection.call("EXEC");
    String error = RawConnection.errorOf(done);
    if (error == null || !error.startsWith("UNCERTAIN")) {
      told.unknown.decrementAndGet();
    }
    if (done instanceof Reply.Array) {
      told.done.incrementAndGet();
    }
  }
}
