package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SELECT on the redirect port: the database that a client has chosen is not lost on the way. */
@Tag("slow")
class DatabasesTest {
  private static final int NODES = 3;
  private static final Reply OK = new Reply.SimpleString("OK");

  @AutoClose private final LocalCluster cluster = LocalCluster.of(NODES);

  @Test
  void clientKeepsItsSelectedDatabaseOnEveryNode() throws IOException {
    int leader = cluster.awaitLeader();
    for (int node = 1; node <= NODES; node++) {
      String key = "key" + node;
      try (RawConnection client = redirectPort(node);
          RawConnection judge = cluster.connect(leader)) {
        cluster.call(node, "GET", key); // Now the node knows its leader.
        assertThat(client.call("SELECT", "3")).isEqualTo(OK);
        assertThat(client.call("SET", key, "x")).isEqualTo(OK);
        assertThat(client.call("GET", key)).isEqualTo(Reply.BulkString.utf8("x"));
        assertThat(client.call("COPY", key, key, "DB", "4")).isEqualTo(integer(1));
        assertThat(client.call("MOVE", key, "5")).isEqualTo(integer(1));
        assertThat(client.call("SWAPDB", "3", "5")).isEqualTo(OK);
        assertThat(client.call("DBSIZE")).isEqualTo(integer(1));

        assertThat(judge.call("EXISTS", key)).isEqualTo(integer(0));
        judge.call("SELECT", "3");
        assertThat(judge.call("GET", key)).isEqualTo(Reply.BulkString.utf8("x"));
        assertThat(client.call("FLUSHDB")).isEqualTo(OK);
        assertThat(judge.call("DBSIZE")).isEqualTo(integer(0));
        judge.call("SELECT", "4");
        assertThat(judge.call("GET", key)).isEqualTo(Reply.BulkString.utf8("x"));
      }
    }
  }

  private static Reply integer(long value) {
    return new Reply.IntegerReply(value);
  }

  private RawConnection redirectPort(int node) throws IOException {
    return RawConnection.open(cluster.address(node).redirectPort());
  }
}
