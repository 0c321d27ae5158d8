package heartwood.tests.rig;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Bytes;
import heartwood.resp.Reply;
import heartwood.tests.chaos.CheckedLoad;
import heartwood.tests.chaos.LoopingClient;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Writers that record what became of each write, to be compared with the data. Half of them follow
 * redirects, and half use proxies.
 *
 * <p>Write {@code n} of a writer sets a key of its own, a field of its own, or counts: by {@code n}
 * alone, so that its outcome is all there is to remember.
 */
public final class Ledger extends CheckedLoad {
  private static final int MAX_DEPTH = 8;
  private static final int COUNTERS = 5;
  private static final int FIELDS_PER_HASH = 300;
  private static final int CHECKS_PER_TRIP = 500;

  private final List<List<Outcome>> writers = new ArrayList<>();

  private final Set<String> seenCounts = ConcurrentHashMap.newKeySet();
  private final Random random;

  /** Writers share it for a round, and a check takes it alone. */
  private final ReadWriteLock rounds = new ReentrantReadWriteLock(true);

  public Ledger(LocalCluster cluster, int writerCount, long seed) {
    super(cluster, 5);
    random = new Random(seed);
    for (int i = 0; i < writerCount; i++) {
      int writer = i;
      List<Outcome> outcomes = new ArrayList<>();
      writers.add(outcomes);
      add(
          nodeOf(i),
          i % 2 == 1,
          client -> {
            rounds.readLock().lock();
            try {
              write(client, writer, outcomes);
            } finally {
              rounds.readLock().unlock();
            }
          });
    }
  }

  private void write(LoopingClient client, int writer, List<Outcome> outcomes) throws IOException {
    RawConnection connection = client.connection();
    int first = outcomes.size();
    for (int left = 1 + random.nextInt(MAX_DEPTH); left > 0; left--) {
      connection.send(command(writer, outcomes.size()));
      outcomes.add(Outcome.UNKNOWN);
    }
    connection.flush();
    List<Reply> replies = new ArrayList<>();
    for (int number = first; number < outcomes.size(); number++) {
      Reply reply = connection.receive();
      replies.add(reply);
      outcomes.set(number, Outcome.ofReply(reply));
      if (outcomes.get(number) == Outcome.ACKNOWLEDGED) {
        client.succeed();
        assertThat(!isCount(number) || seenCounts.add(counter(number) + " " + reply))
            .as("INCR answered %s twice", reply)
            .isTrue();
      }
    }
    client.follow(replies);
  }

  @Override
  protected BooleanSupplier progress() {
    return more(120 + random.nextInt(800));
  }

  /** A later snapshot could hide what a node has lost. */
  @Override
  protected void checkAfterFault() throws IOException {
    rounds.writeLock().lock();
    try {
      compare();
    } finally {
      rounds.writeLock().unlock();
    }
  }

  @Override
  public void check() throws IOException {
    compare();
    cluster.awaitEqualStates();
  }

  /** Compares all writes with the data of each member. */
  private void compare() throws IOException {
    // This settles the uncertain writes.
    long checks =
        Replied.number(cluster.callAgainAfter("UNCERTAIN", cluster.follower(), "INCR", "checks"));
    for (int node : cluster.members()) {
      try (RawConnection connection = cluster.connectRedirect(node)) {
        connection.call("READONLY");
        cluster.awaitServing(connection);
        Await.until(
            "node " + node + " has all writes",
            () ->
                connection.ask("GET", "checks") instanceof Reply.BulkString text
                    && Long.parseLong(text.value().utf8()) >= checks);
        for (int writer = 0; writer < writers.size(); writer++) {
          int count = writers.get(writer).size();
          for (int from = 0; from < count; from += CHECKS_PER_TRIP) {
            checkRange(connection, writer, from, Math.min(count, from + CHECKS_PER_TRIP));
          }
        }
        for (int counter = 0; counter < COUNTERS; counter++) {
          checkCounter(connection, counter);
        }
      }
    }
  }

  private static String[] command(int writer, int number) {
    return switch (number % 3) {
      case 0 -> new String[] {"SET", key(writer, number), value(writer, number)};
      case 1 -> new String[] {"HSET", hash(writer, number), "f" + number, value(writer, number)};
      default -> new String[] {"INCR", "counter:" + counter(number)};
    };
  }

  private static String key(int writer, int number) {
    return "key:" + writer + ":" + number;
  }

  private static String hash(int writer, int number) {
    return "ledger-hash:" + writer + ":" + number / FIELDS_PER_HASH;
  }

  private static String value(int writer, int number) {
    return writer + ":" + number;
  }

  private static int counter(int number) {
    return number / 3 % COUNTERS;
  }

  private static boolean isCount(int number) {
    return number % 3 == 2;
  }

  private void checkRange(RawConnection connection, int writer, int from, int to)
      throws IOException {
    for (int number = from; number < to; number++) {
      if (number % 3 == 0) {
        connection.send("GET", key(writer, number));
      } else if (number % 3 == 1) {
        connection.send("HGET", hash(writer, number), "f" + number);
      }
    }
    connection.flush();
    for (int number = from; number < to; number++) {
      if (!isCount(number)) {
        checkValue(writer, number, connection.receive());
      }
    }
  }

  private void checkValue(int writer, int number, Reply reply) {
    Outcome outcome = writers.get(writer).get(number);
    String what = String.join(" ", command(writer, number)) + ", " + outcome;
    boolean isThere = reply instanceof Reply.BulkString;
    if (isThere) {
      assertThat(((Reply.BulkString) reply).value())
          .as(what)
          .isEqualTo(Bytes.utf8(value(writer, number)));
    } else {
      assertThat(reply).as(what).isInstanceOf(Reply.Null.class);
    }
    if (outcome != Outcome.UNKNOWN) {
      assertThat(isThere).as(what + ", is there").isEqualTo(outcome == Outcome.ACKNOWLEDGED);
    }
  }

  private void checkCounter(RawConnection connection, int counter) throws IOException {
    Reply reply = connection.call("GET", "counter:" + counter);
    long value = reply instanceof Reply.BulkString text ? Long.parseLong(text.value().utf8()) : 0;
    long counted = increments(counter, Outcome.ACKNOWLEDGED);
    assertThat(value)
        .as("counter %s", counter)
        .isBetween(counted, counted + increments(counter, Outcome.UNKNOWN));
  }

  private long increments(int counter, Outcome outcome) {
    return writers.stream()
        .flatMapToInt(
            all -> IntStream.range(0, all.size()).filter(number -> all.get(number) == outcome))
        .filter(number -> isCount(number) && counter(number) == counter)
        .count();
  }
}
