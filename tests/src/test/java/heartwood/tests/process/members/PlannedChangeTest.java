package heartwood.tests.process.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import heartwood.resp.Reply;
import heartwood.tests.chaos.RigMembers;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.NewThread;
import heartwood.testsupport.Unchecked;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients notice of a transfer, of a leader's stop, and of the removal of their node. */
@NullMarked
@Tag("slow")
@Tag("long")
class PlannedChangeTest {
  /** Longer than an election, so that messages are in flight when the leader changes. */
  private static final int DELAY_MILLIS = 100;

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.of(3, "--dev", "yes", "--publish-uncertain", "error");

  @Test
  void transferAndStopFailNoMessageAndLoseNone() throws IOException {
    cluster.allowElections();
    cluster.transferTo(1);
    try (RawConnection subscriber = cluster.connect(3)) {
      subscriber.call("SUBSCRIBE", "news");
      Await.until("a link", this::isSubscribed);
      List<Publisher> publishers = List.of(new Publisher(1), new Publisher(3));

      cluster.control(1).delayPeers(DELAY_MILLIS);
      publishers.forEach(Publisher::awaitMore);
      cluster.transferTo(2);
      cluster.control(1).delayPeers(0);
      cluster.control(3).delayPeers(DELAY_MILLIS);
      publishers.forEach(Publisher::awaitMore);
      cluster.stop(2);
      cluster.control(3).delayPeers(0);
      publishers.forEach(Publisher::awaitMore);

      int total = publishers.stream().mapToInt(Publisher::stop).sum();
      int[] lastByNode = new int[4];
      for (int i = 0; i < total; i++) {
        String[] words = Replied.text(Replied.elements(subscriber.receive()).get(2)).split(" ", 2);
        assertThat(Integer.parseInt(words[1])).isEqualTo(++lastByNode[Integer.parseInt(words[0])]);
      }
    }
  }

  private boolean isSubscribed() {
    return Replied.elements(cluster.call(1, "PUBSUB", "CHANNELS")).size() == 1;
  }

  @Test
  void removedNodeClosesItsClientsConnections() throws IOException {
    int node = cluster.follower();
    try (RawConnection idle = cluster.connect(node);
        RawConnection subscriber = cluster.connect(node);
        RawConnection worker = cluster.connect(node)) {
      idle.call("SET", "k", "v");
      subscriber.call("SUBSCRIBE", "news");
      worker.send("BRPOP", "jobs", "0");
      worker.flush();
      cluster.awaitInfo(cluster.awaitLeader(), "clients", "blocked_clients", 1);

      RigMembers members = new RigMembers(cluster);
      Await.until("the removal", () -> members.change("RAFT", "REMOVE", "" + node).equals("OK"));

      for (RawConnection client : List.of(idle, subscriber, worker)) {
        assertThatIOException().isThrownBy(client::receive).isInstanceOf(EOFException.class);
      }
    }
    try (RawConnection operator = cluster.connect(node);
        RawConnection subscriber = cluster.connect(node)) {
      subscriber.send("SUBSCRIBE", "news");
      subscriber.flush();
      assertThatIOException()
          .isThrownBy(() -> List.of(subscriber.receive(), subscriber.receive()))
          .isInstanceOf(EOFException.class);

      assertThat(Replied.text(operator.call("RAFT", "EXPLAIN"))).contains("member");
      assertThatIOException().isThrownBy(() -> operator.call("GET", "k"));
    }
    cluster.retire(node);
  }

  /** Sends pipelines of writes and numbered messages to one node, and accepts no error. */
  private final class Publisher {
    private static final int MESSAGES = 5;

    private final AtomicInteger count = new AtomicInteger();
    private final CompletableFuture<Void> done;
    private volatile boolean isStopped;

    Publisher(int node) {
      done = NewThread.run(() -> Unchecked.run(() -> publishAt(node)));
    }

    private void publishAt(int node) throws IOException {
      try (RawConnection connection = cluster.connect(node)) {
        while (!isStopped) {
          int[] numbers = IntStream.rangeClosed(count.get() + 1, count.get() + MESSAGES).toArray();
          for (int number : numbers) {
            connection.send("INCR", "n" + node);
            connection.send("PUBLISH", "news", node + " " + number);
          }
          connection.flush();
          for (int number : numbers) {
            assertThat(connection.receive()).isEqualTo(new Reply.IntegerReply(number));
            assertThat(connection.receive()).isEqualTo(new Reply.IntegerReply(1));
          }
          count.addAndGet(MESSAGES);
        }
      }
    }

    void awaitMore() {
      int wanted = count.get() + 2 * MESSAGES;
      Await.until("more messages", () -> count.get() >= wanted || done.isDone());
    }

    /** Returns the number of messages. */
    int stop() {
      isStopped = true;
      done.join();
      return count.get();
    }
  }
}
