package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Clients that ask for far more than their nodes have memory: every reply comes, whole and in
 * order, and no node ends.
 */
@Tag("slow")
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LargeRepliesTest {
  /** Several times the heap of a node. */
  private static final int GETS = 150;

  private static final int VALUE_BYTES = 1 << 20;
  private static final int KEYS = 3;

  @AutoClose
  private static final LocalCluster cluster =
      LocalCluster.of(3, "-Xmx96m", "-XX:+ExitOnOutOfMemoryError");

  private static String value(int number) {
    return ("" + (char) ('a' + number % KEYS)).repeat(VALUE_BYTES + number % KEYS);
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

  @Test
  void aPipelineOfLargeReadsIsAnsweredByTheLeader() throws IOException {
    writeValues();
    try (RawConnection connection = toLeader()) {
      ask(connection, GETS);
      requireAll(connection, GETS);
    }
  }

  @Test
  void aPipelineOfLargeReadsIsAnsweredByTheProxyOfAFollower() throws IOException {
    writeValues();
    try (RawConnection connection = toFollowersProxy()) {
      ask(connection, GETS);
      requireAll(connection, GETS);
    }
  }

  @Test
  void pausedReaderDelaysNoOtherClientAndMissesNoReplies() throws IOException {
    writeValues();
    List<RawConnection> slow = new ArrayList<>();
    int gets = GETS / 6;
    try (RawConnection quick = toLeader()) {
      for (int i = 0; i < 6; i++) {
        slow.add(i % 2 == 0 ? toLeader() : toFollowersProxy());
        ask(slow.get(i), gets);
      }
      for (int i = 0; i < 20; i++) {
        assertThat(quick.call("SET", "small", "" + i)).isEqualTo(new Reply.SimpleString("OK"));
        assertThat(Replied.text(quick.call("GET", "big0"))).hasSize(VALUE_BYTES);
      }
      for (RawConnection connection : slow) {
        requireAll(connection, gets);
      }
    } finally {
      slow.forEach(RawConnection::close);
    }
  }

  /** A read must not see what its own client wrote after it, however late it runs. */
  @Test
  @Order(Integer.MAX_VALUE) // Its values would take heap from the other tests.
  void largeReadsSeeEarlierWritesOfTheirPipeline() throws IOException {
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
    try {
      connection.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
