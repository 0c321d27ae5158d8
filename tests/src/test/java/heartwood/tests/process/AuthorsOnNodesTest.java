package heartwood.tests.process;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.AuthorTable;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Authors of writes that a follower forwards. {@code -Dauthors.connections=1000000} is full size.
 */
@Tag("slow")
@Tag("long")
class AuthorsOnNodesTest {
  private static final int CONNECTIONS = Integer.getInteger("authors.connections", 200);
  private static final int ROUNDS = CONNECTIONS < 100_000 ? 1 : 5;
  private static final int AT_ONCE = 200;

  @AutoClose private final LocalCluster cluster = LocalCluster.of(3);

  @Test
  void namesPassThroughAFollowerAndLeaveWithTheirHistory() throws IOException {
    cluster.awaitVersion();
    int follower = cluster.follower();
    eachWriteHasItsName(follower);

    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < CONNECTIONS / ROUNDS; i += AT_ONCE) {
        writeWithNewNames(follower, "round-" + round + "-" + i + "-");
      }
      int least = Math.min(CONNECTIONS / ROUNDS, AuthorTable.MAX_NAMES / 2);
      Await.until("the follower has applied", () -> info(follower, "history_authors") >= least);
      assertThat(info(follower, "history_authors")).isBetween(least, AuthorTable.MAX_NAMES);
      report(follower, "after " + (round + 1L) * CONNECTIONS / ROUNDS + " connections");

      IntStream.rangeClosed(1, 3).forEach(node -> cluster.clock(node).advance(Duration.ofDays(2)));
      cluster.callAgainAfter("ERR no clock jump", follower, "RAFT", "CONFIRMTIME");
      Await.until(
          "no node has an author",
          () -> IntStream.rangeClosed(1, 3).allMatch(node -> info(node, "history_authors") == 0));
      report(follower, "behind the horizon");
    }
  }

  private void eachWriteHasItsName(int follower) throws IOException {
    cluster.call(follower, "ACL", "SETUSER", "billing", "on", ">pw", "~*", "+@all");
    String longest = "n".repeat(Author.MAX_CLIENT_BYTES);
    try (RawConnection client = cluster.connect(follower)) {
      Replied.pipelined(
          client,
          List.of(
              new String[] {"RPUSH", "k", "1", "2"},
              new String[] {"HELLO", "2", "AUTH", "billing", "pw", "SETNAME", "v2"},
              new String[] {"BLPOP", "k", "0"},
              new String[] {"CLIENT", "SETNAME", longest.repeat(3)},
              new String[] {"EVAL", "redis.call('del', 'k')", "0"},
              new String[] {"RESET"},
              new String[] {"SET", "k", "v"}));
    }

    for (int node = 1; node <= 3; node++) {
      Reply history = cluster.call(node, "HISTORY", "k", "REV", "NOVALUES", "WITHAUTHOR");
      assertThat(Replied.elements(history))
          .map(Replied::elements)
          .map(event -> Replied.text(event.get(5)) + " " + Replied.text(event.get(6)))
          .containsExactly("default ", "billing v2", "billing " + longest, "default ");
    }
  }

  private void writeWithNewNames(int node, String prefix) throws IOException {
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < AT_ONCE; i++) {
        Socket socket =
            new Socket(InetAddress.getLoopbackAddress(), cluster.address(node).proxyPort());
        sockets.add(socket);
        socket.setSoLinger(true, 0); // Closed connections must not use up the machine's ports.
        socket.setSoTimeout((int) BOUND.toMillis());
        String commands = "CLIENT SETNAME " + prefix + i + "\r\nSET k" + i + " v\r\n";
        socket.getOutputStream().write(commands.getBytes(US_ASCII));
      }
      for (Socket socket : sockets) {
        assertThat(socket.getInputStream().readNBytes(10))
            .asString(US_ASCII)
            .isEqualTo("+OK\r\n+OK\r\n");
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private int info(int node, String field) {
    return Integer.parseInt(cluster.info(node, "history").getOrDefault(field, ""));
  }

  /** At full size, prints what a leak would show in. The heap is that of all three nodes. */
  private void report(int node, String when) {
    if (ROUNDS > 1) {
      System.gc();
      long heap = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
      System.out.printf(
          "%s: authors=%d dataKb=%d heapMb=%d%n",
          when, info(node, "history_authors"), info(node, "data_bytes") >> 10, heap >> 20);
    }
  }
}
