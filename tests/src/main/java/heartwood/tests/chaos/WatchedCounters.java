package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;

/**
 * Clients count with WATCH, GET, MULTI, SET and EXEC. The counters are exact, apart from uncertain
 * increments.
 */
final class WatchedCounters extends CheckedLoad {
  private static final int COUNTERS = 5;

  private final AtomicLongArray done = new AtomicLongArray(COUNTERS);
  private final AtomicLongArray unknown = new AtomicLongArray(COUNTERS);

  WatchedCounters(LocalCluster cluster, int clientCount) {
    super(cluster, 1);
    for (int i = 0; i < clientCount; i++) {
      Random random = new Random(i);
      add(nodeOf(i), true, client -> increment(client, random.nextInt(COUNTERS)));
    }
  }

  private void increment(LoopingClient client, int number) throws IOException {
    RawConnection node = client.connection();
    String key = "watched:" + number;
    Reply watched = node.call("WATCH", key);
    Reply present = node.call("GET", key);
    if (RawConnection.errorOf(watched) != null || RawConnection.errorOf(present) != null) {
      node.call("UNWATCH");
      return;
    }
    node.call("MULTI");
    node.call("SET", key, Long.toString(count(present) + 1));
    unknown.incrementAndGet(number);
    Reply result = node.call("EXEC");
    if (!String.valueOf(RawConnection.errorOf(result)).startsWith("UNCERTAIN")) {
      unknown.decrementAndGet(number);
    }
    if (result instanceof Reply.Array) {
      done.incrementAndGet(number);
      client.succeed();
    }
  }

  @Override
  protected BooleanSupplier progress() {
    return more(100);
  }

  @Override
  public void check() {
    for (int i = 0; i < COUNTERS; i++) {
      long extra = countOf("watched:" + i) - done.get(i);
      require(
          extra >= 0 && extra <= unknown.get(i),
          "watched:" + i + " is off by " + extra + " (expected: 0.." + unknown.get(i) + ")");
    }
  }
}
