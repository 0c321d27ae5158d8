package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.LocalCluster;
import heartwood.tests.rig.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code heartwood rewind}. The full size is {@code -Drewind.keys=200000 -Drewind.members=2000000}.
 */
@Tag("slow")
class RewindToolTest {
  private static final int KEYS = Integer.getInteger("rewind.keys", 3000);
  private static final int MEMBERS = Integer.getInteger("rewind.members", 20_000);
  private static final int BATCH = 1000;
  private static final List<String> DATABASES = List.of("0", "1", "3");

  @AutoClose private final LocalCluster cluster = LocalCluster.of(3);

  @BeforeEach
  void awaitVersion() {
    cluster.awaitVersion();
  }

  @Test
  void flushIsUndoneWithLaterWritesKeptAlthoughTheLeaderStops() throws IOException {
    int leader = cluster.awaitLeader();
    int follower = cluster.follower();
    try (RawConnection client = cluster.connect(follower)) {
      fill(client);
      String before = now(client);
      client.call("FLUSHALL");
      String after = now(client);
      client.call("SELECT", "0");
      client.call("MSET", "key:0", "later", "new", "later");

      try (ToolRun run = rewind(leader, "--all --yes --to " + before + " --until " + after)) {
        run.awaitOutput("resume it with");
        cluster.stop(leader);
        assertThat(run.expect(0)).contains("to restore", "kept (written after the interval)");
      }

      assertThat(client.call("GET", "key:0")).isEqualTo(client.call("GET", "new"));
      client.call("DEL", "new");
      for (String database : DATABASES) {
        client.call("SELECT", database);
        assertThat(client.call("DBSIZE")).isEqualTo(client.call("AT", before, "DBSIZE"));
        assertThat(client.call("GET", "key:7")).isEqualTo(client.call("ECHO", "old:7"));
      }
      assertThat(client.call("SCARD", "large")).isEqualTo(new Reply.IntegerReply(MEMBERS));
      assertThat(Replied.elements(client.call("TIMELINE", "PINS"))).isEmpty();
    }
  }

  @Test
  void previewChangesNothingAndThePrintedCommandUndoesTheRewind() throws IOException {
    int node = cluster.follower();
    try (RawConnection client = cluster.connect(node)) {
      client.call("MSET", "price:1", "good", "name", "old");
      String options = "--match price:* --to " + now(client);
      client.call("MSET", "price:1", "bad", "price:2", "bad", "name", "new");
      Reply damaged = client.call("MGET", "price:1", "price:2", "name");

      assertThat(rewind(node, options + " --dry-run").expect(0)).contains("would change 2 keys");
      assertThat(client.call("MGET", "price:1", "price:2", "name")).isEqualTo(damaged);

      List<String> lines = rewind(node, options + " --yes").expect(0).lines().toList();
      assertThat(client.call("GET", "price:1")).isEqualTo(client.call("ECHO", "good"));
      assertThat(client.call("EXISTS", "price:2")).isEqualTo(new Reply.IntegerReply(0));

      String undo = lines.get(lines.size() - 1).replaceFirst(".* --match", "--match");
      rewind(node, undo.replace("'", "") + " --yes").expect(0);
      assertThat(client.call("MGET", "price:1", "price:2", "name")).isEqualTo(damaged);
    }
  }

  /** Leaves the last database selected, which also gets the large set. */
  private static void fill(RawConnection client) throws IOException {
    for (String database : DATABASES) {
      client.call("SELECT", database);
      for (int first = 0; first < KEYS / DATABASES.size(); first += BATCH) {
        List<String> words = new ArrayList<>(List.of("MSET"));
        for (int i = first; i < first + BATCH; i++) {
          words.addAll(List.of("key:" + i, "old:" + i));
        }
        client.call(words.toArray(String[]::new));
      }
    }
    for (int first = 0; first < MEMBERS; first += BATCH) {
      List<String> words = new ArrayList<>(List.of("SADD", "large"));
      for (int i = first; i < first + BATCH; i++) {
        words.add("member:" + i);
      }
      client.call(words.toArray(String[]::new));
    }
  }

  private static String now(RawConnection client) throws IOException {
    Reply revision = Replied.elements(client.call("TIMELINE", "NOW")).get(0);
    return "@" + ((Reply.IntegerReply) revision).value();
  }

  private ToolRun rewind(int node, String options) {
    Stream<Object> start = Stream.of("rewind", "-p", cluster.address(node).proxyPort());
    return new ToolRun(Stream.concat(start, Stream.of(options.split(" ", -1))).toArray());
  }
}
