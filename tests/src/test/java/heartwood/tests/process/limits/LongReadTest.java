package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.WaitProbe;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A read of very many rows takes its time, and nobody else's. {@code -Dlong.rows=1000000}. */
@Tag("slow")
@Tag("long")
class LongReadTest {
  private static final int ROWS = Integer.getInteger("long.rows", 100_000);
  private static final int ROWS_A_COMMAND = 200;
  private static final int COMMANDS_AT_ONCE = 50;

  /**
   * So many commands of another, sent one by one, are answered before the read is: if that ran on
   * the apply thread, there would be none but those that had come before it, one or two.
   */
  private static final int SERVED = 4;

  private static final int ATTEMPTS = 50;

  @AutoClose private final LocalCluster cluster = LocalCluster.of(3);

  private static void fill(RawConnection connection) throws IOException {
    List<String[]> commands = new ArrayList<>();
    for (int row = 0; row < ROWS; row += ROWS_A_COMMAND) {
      List<String> hset = new ArrayList<>(List.of("HSET", "{k}hash"));
      List<String> mset = new ArrayList<>(List.of("MSET"));
      for (int i = row; i < row + ROWS_A_COMMAND; i++) {
        hset.addAll(List.of("field:" + i, "value:" + i));
        mset.addAll(List.of("{k}key:" + i, "value:" + i));
      }
      commands.add(hset.toArray(String[]::new));
      commands.add(mset.toArray(String[]::new));
      if (commands.size() >= COMMANDS_AT_ONCE) {
        Replied.pipelined(connection, commands);
        commands.clear();
      }
    }
    Replied.pipelined(connection, commands);
  }

  @Test
  void othersAreServedWhileVeryManyRowsAreRead() throws IOException {
    int leader = cluster.awaitLeader();
    try (RawConnection connection = cluster.connectRedirect(leader);
        WaitProbe probe = new WaitProbe(cluster, leader)) {
      fill(connection);
      long revision = Replied.lastRevision(connection);
      connection.call("HSET", "{k}hash", "field:0", "changed");
      long beforeReads = longReads(leader);
      // Nothing matches: what is measured is the reading, not a reply on its way.
      List<String[]> reads =
          List.of(
              new String[] {"KEYS", "nothing"},
              new String[] {"SCAN", "0", "COUNT", "10000000", "MATCH", "nothing"},
              new String[] {"HSCAN", "{k}hash", "0", "COUNT", "10000000", "MATCH", "nothing"},
              new String[] {"AT", "@" + revision, "KEYS", "nothing"});
      int asked = 0;
      int askedKeys = 0;
      for (String[] read : reads) {
        int times = readsUntilOthersAreServed(connection, probe, read);
        asked += times;
        askedKeys += List.of(read).contains("KEYS") ? times : 0;
      }
      assertThat(longReads(leader) - beforeReads).isEqualTo(asked);
      assertThat(cluster.tryInfo(leader, "commandstats").get("cmdstat_keys"))
          .startsWith("calls=" + askedKeys + ",");
      requireOrder(connection);
    }
    cluster.awaitEqualStates();
  }

  /** A busy machine may give the others no time during one read, but not during all. */
  private static int readsUntilOthersAreServed(
      RawConnection connection, WaitProbe probe, String[] read) throws IOException {
    for (int asked = 1; asked <= ATTEMPTS; asked++) {
      long before = probe.successes();
      Reply reply = connection.call(read);
      long served = probe.successes() - before;
      assertThat(RawConnection.errorOf(reply)).as(String.join(" ", read)).isNull();
      if (served >= SERVED) {
        return asked;
      }
    }
    throw new AssertionError("others are not served beside " + String.join(" ", read));
  }

  private long longReads(int node) {
    return Long.parseLong(cluster.tryInfo(node, "stats").get("total_long_reads"));
  }

  /** A pipeline is answered in its order, each command with what was at its place. */
  private static void requireOrder(RawConnection connection) throws IOException {
    List<Reply> replies =
        Replied.pipelined(
            connection,
            List.of(
                new String[] {"HSET", "{k}hash", "field:1", "first"},
                new String[] {"HGETALL", "{k}hash"},
                new String[] {"HSET", "{k}hash", "field:1", "second"},
                new String[] {"HGET", "{k}hash", "field:1"},
                new String[] {"HVALS", "{k}hash"},
                new String[] {"PING"},
                new String[] {"DEL", "{k}hash"},
                new String[] {"HLEN", "{k}hash"}));
    assertThat(Replied.texts(replies.get(1))).hasSize(2 * ROWS).contains("first");
    assertThat(Replied.text(replies.get(3))).isEqualTo("second");
    assertThat(Replied.texts(replies.get(4))).hasSize(ROWS).contains("second");
    assertThat(replies.get(5)).isEqualTo(new Reply.SimpleString("PONG"));
    assertThat(Replied.number(replies.get(6))).isEqualTo(1);
    assertThat(Replied.number(replies.get(7))).isZero();
  }

  /** A store that is closed under its reader would take the process with it. */
  @Test
  void aNodeStopsWhileVeryManyRowsAreRead() throws IOException {
    int leader = cluster.awaitLeader();
    long term = cluster.term(leader);
    List<RawConnection> readers = new ArrayList<>();
    try (RawConnection connection = cluster.connectRedirect(leader)) {
      fill(connection);
      for (int i = 0; i < 20; i++) {
        RawConnection reader = cluster.connectRedirect(leader);
        readers.add(reader);
        for (int j = 0; j < 20; j++) { // A minute's work, for a test that waits for it to notice.
          reader.send("HSCAN", "{k}hash", "0", "COUNT", "10000000", "MATCH", "nothing");
        }
        reader.flush();
      }
      Await.until(
          "some run and some wait",
          () -> !cluster.tryInfo(leader, "stats").get("long_reads_waiting").equals("0"));

      cluster.stop(leader);
      cluster.awaitLeaderAfter(term);
      cluster.start(leader);
    } finally {
      readers.forEach(RawConnection::close);
    }
    cluster.awaitEqualStates();
  }
}
