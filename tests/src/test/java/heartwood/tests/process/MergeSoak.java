package heartwood.tests.process;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Merges a damaged set while a client of a follower writes it 1,000 times a second. Then every
 * member is compared. {@code -Dmerge.members=…} sets the size, and {@code -Dmerge.nodes=…} the
 * cluster.
 */
@Tag("slow")
class MergeSoak {
  private static final int MEMBERS = Integer.getInteger("merge.members", 2_000_000);
  private static final int NODES = Integer.getInteger("merge.nodes", 3);
  private static final int BATCH = 1000;
  private static final long WRITE_NANOS = MILLISECONDS.toNanos(1);
  private static final Duration BOUND = Duration.ofMinutes(30);

  /** A prime. It spreads the writes over the old members. */
  private static final long STRIDE = 7919;

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "SREM"})
  void mergeOfABusySetLosesNoWrite(String damage) throws Exception {
    try (LocalCluster cluster =
        ClusterLayout.of(NODES, "-XX:TieredStopAtLevel=4")
            .asProcesses()
            .withServerDefaults()
            .start()) {
      cluster.awaitVersion();
      int port =
          cluster.address(NODES > 1 ? cluster.follower() : cluster.awaitLeader()).proxyPort();
      try (RawConnection client = RawConnection.open(port, BOUND);
          RawConnection writes = RawConnection.open(port, BOUND)) {
        for (int first = 0; first < MEMBERS; first += BATCH) {
          assertThat(Replied.number(client.call(batch("SADD", first)))).isEqualTo(BATCH);
        }
        String to = "@" + Replied.lastRevision(client);
        damage(client, damage);
        String until = "@" + Replied.lastRevision(client);
        Writer writer = new Writer(writes);
        FutureTask<Void> writing = new FutureTask<>(writer);
        new Thread(writing, "writer").start();
        try {
          writer.awaitMore(writing);
          long beginNanos = System.nanoTime();
          int countBefore = writer.count;
          Reply reply = client.call("REWIND", "s", "TO", to, "UNTIL", until, "ONCONFLICT", "MERGE");
          System.out.printf(
              "damage=%s members=%d mergeMs=%d writesDuringMerge=%d%n",
              damage,
              MEMBERS,
              NANOSECONDS.toMillis(System.nanoTime() - beginNanos),
              writer.count - countBefore);
          Reply result = Replied.elements(Replied.elements(reply).get(0)).get(1);
          assertThat(Replied.text(result)).isEqualTo("merged");
          writer.awaitMore(writing);
        } finally {
          writer.isOver = true;
        }
        writing.get();
        System.out.printf(
            "writes=%d slowestWriteMs=%d%n",
            writer.count, NANOSECONDS.toMillis(writer.slowestNanos));
        requireMembers(client, writer.expected);
      }
      cluster.awaitEqualStates();
    }
  }

  /** SREM removes a quarter of the members. */
  private static void damage(RawConnection client, String command) throws IOException {
    if (command.equals("FLUSHALL")) {
      assertThat(RawConnection.errorOf(client.call(command))).isNull();
      return;
    }
    for (int first = 0; first < MEMBERS; first += 4 * BATCH) {
      assertThat(Replied.number(client.call(batch(command, first)))).isEqualTo(BATCH);
    }
  }

  private static void requireMembers(RawConnection client, BitSet expected) throws IOException {
    BitSet wrong = (BitSet) expected.clone();
    for (int first = 0; first < expected.length(); first += BATCH) {
      List<Reply> found = Replied.elements(client.call(batch("SMISMEMBER", first)));
      for (int i = 0; i < BATCH; i++) {
        if (Replied.number(found.get(i)) == 1) {
          wrong.flip(first + i);
        }
      }
    }
    assertThat(wrong.stream().limit(20).toArray()).as("the first wrong members").isEmpty();
    assertThat(Replied.number(client.call("SCARD", "s"))).isEqualTo(expected.cardinality());
  }

  private static String[] batch(String command, int first) {
    Stream<String> members = IntStream.range(first, first + BATCH).mapToObj(i -> "m" + i);
    return Stream.concat(Stream.of(command, "s"), members).toArray(String[]::new);
  }

  /**
   * Adds new members and old ones, and removes most of them again. It keeps its rate whatever the
   * replies take, and measures each write from the time at which it was due.
   */
  private static final class Writer implements Callable<Void> {
    final BitSet expected = new BitSet();
    volatile boolean isOver;
    volatile int count;
    long slowestNanos;
    private final RawConnection connection;

    Writer(RawConnection connection) {
      this.connection = connection;
      expected.set(0, MEMBERS);
    }

    @Override
    public Void call() throws IOException {
      long beginNanos = System.nanoTime();
      while (!isOver) {
        LockSupport.parkNanos(WRITE_NANOS);
        int due = (int) Math.min(count + BATCH, (System.nanoTime() - beginNanos) / WRITE_NANOS);
        IntStream.range(count, due).forEach(this::send);
        connection.flush();
        for (int i = count; i < due; i++) {
          assertThat(connection.receive()).isInstanceOf(Reply.IntegerReply.class);
          slowestNanos = Math.max(slowestNanos, System.nanoTime() - beginNanos - i * WRITE_NANOS);
        }
        count = due;
      }
      return null;
    }

    /** A removal follows the addition of its member, because a SREM of nothing leaves no trace. */
    private void send(int number) {
      int round = number / 5;
      int member =
          switch (number % 5) {
            case 0 -> MEMBERS + 2 * round;
            case 1, 3 -> MEMBERS + 2 * round + 1;
            default -> (int) (round * STRIDE % MEMBERS);
          };
      boolean isRemoval = number % 5 >= 3;
      connection.send(isRemoval ? "SREM" : "SADD", "s", "m" + member);
      expected.set(member, !isRemoval);
    }

    void awaitMore(FutureTask<Void> task) {
      int wanted = count + 2 * BATCH;
      Await.until("more writes", BOUND, () -> count >= wanted || task.isDone());
    }
  }
}
