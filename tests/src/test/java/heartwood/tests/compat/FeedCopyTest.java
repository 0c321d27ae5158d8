package heartwood.tests.compat;

import static heartwood.tests.chaos.FaultForm.KILL_IN_TURN;
import static heartwood.testsupport.Await.BOUND;
import static heartwood.testsupport.Installed.PYTHON;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.chaos.CheckedLoad;
import heartwood.tests.chaos.FaultLoop;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies that Jedis and redis-py keep from the change feed equal AT, through kills, snapshots,
 * expiry, flushes and swaps. {@code -Drounds=10} runs longer.
 */
@Tag("slow")
@Tag("long")
class FeedCopyTest {

  private static final int WRITES_A_MARK = 60;
  private static final int KEYS = 20;

  @AutoClose
  private final LocalCluster cluster =
      ClusterLayout.of(3, "--log-max-bytes", "1mb").withOwnElections().start();

  private final Random random = new Random(1);
  private int markCount;

  @Test
  void copiesEqualTheHistory(@TempDir Path directory) throws Exception {
    Installed.require(PYTHON);
    cluster.transferTo(1);
    // These two nodes are killed in turn. So the readers lose their node each time, and from the
    // second kill on they move to one that has installed a snapshot.
    List<Integer> ports = List.of(cluster.address(1).proxyPort(), cluster.address(2).proxyPort());
    List<String> command = new ArrayList<>(List.of(PYTHON, "src/test/python/feed_copy.py"));
    ports.forEach(port -> command.add(port.toString()));
    Path output = directory.resolve("python.txt");
    Process python =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    ExecutorService thread = Executors.newSingleThreadExecutor();
    JedisFeedCopy copy = new JedisFeedCopy(ports);
    Readers readers = new Readers(copy, thread.submit(() -> follow(copy)), python, output);
    try {
      FaultLoop.run(List.of(KILL_IN_TURN, KILL_IN_TURN), new Writes(readers));
      call(1, "SELECT 0", "SET short-lived v PX 1");
      Await.until("the expiry", () -> isExpiryInFeed(cluster.awaitLeader()));
      call(1, "SET mark end");
      readers.await("end");
      cluster.awaitEqualStates();
      assertThat(python.waitFor()).isZero();
      assertThat(readers.jedis().get()).containsKeys("set", "del", "expired", "reset");
      System.out.println("Jedis: " + readers.jedis().get() + "\n" + Files.readString(output));
    } finally {
      python.destroyForcibly();
      thread.shutdownNow();
    }
  }

  /** Flushes and swaps around each kill. The node can return only by a snapshot. */
  private final class Writes extends CheckedLoad {
    private final Readers readers;

    Writes(Readers readers) {
      super(FeedCopyTest.this.cluster, 0);
      this.readers = readers;
    }

    @Override
    protected void beforeLossOf(int node) {
      readers.await(write(node, "SWAPDB 0 1"));
      write(node, "PING");
    }

    @Override
    protected BooleanSupplier without(int node) {
      write(3 - node, node == 1 ? "FLUSHDB" : "FLUSHALL");
      outgrowLog(node, 3 - node);
      return () -> true;
    }
  }

  private static Map<String, Integer> follow(JedisFeedCopy copy) {
    try (copy) {
      return copy.follow();
    }
  }

  private record Readers(
      JedisFeedCopy copy, Future<Map<String, Integer>> jedis, Process python, Path output) {
    /** Waits until both have compared their copies at the last mark that was written. */
    void await(String mark) {
      Await.until("Jedis at " + mark, () -> copy.compared.equals(mark) || jedis.isDone());
      if (jedis.isDone()) {
        assertThat(jedis).succeedsWithin(BOUND);
      }
      String line = "compared " + mark + "\n";
      Await.until(this::printed, () -> !python.isAlive() || printed().contains(line));
      assertThat(printed()).contains(line);
    }

    String printed() {
      return Unchecked.get(() -> Files.readString(output));
    }
  }

  /**
   * Writes to two databases around a command, with a mark before and after it. Returns the last.
   */
  private String write(int node, String command) {
    for (String between : List.of(command, "PING")) {
      List<String> commands = new ArrayList<>();
      for (int i = 0; i < WRITES_A_MARK; i++) {
        commands.add("SELECT " + (random.nextInt(4) == 0 ? 1 : 0));
        commands.addAll(someWrite());
      }
      commands.addAll(List.of("SELECT 0", "SET mark m" + ++markCount, between));
      call(node, commands.toArray(String[]::new));
    }
    return "m" + markCount;
  }

  private List<String> someWrite() {
    String key = "k" + random.nextInt(KEYS);
    String hash = "h" + random.nextInt(KEYS / 4);
    int value = random.nextInt(1000);
    return switch (random.nextInt(8)) {
      case 0 -> List.of("DEL " + key + " " + hash);
      case 1 -> List.of("SET " + key + " " + value + " PX " + (1 + value));
      case 2 -> List.of("HSET " + hash + " f" + value % 5 + " " + value);
      case 3 -> List.of("MSET " + key + " " + value + " k0 " + value + " k1 " + value);
      case 4 -> List.of("MULTI", "INCR " + key, "PEXPIRE " + hash + " " + (1 + value), "EXEC");
      default -> List.of("SET " + key + " " + value);
    };
  }

  /** Writes to a third database until a node can return only by a snapshot. */
  private void outgrowLog(int away, int other) {
    long last = cluster.lastLogIndex(cluster.awaitLeader());
    String write = "SET filler " + "v".repeat(256 << 10);
    Await.until(
        "the logs begin after " + last,
        () -> {
          call(other, "SELECT 2", write);
          return cluster.raft(other, "first_log_index") > last + 1
              && cluster.raft(6 - away - other, "first_log_index") > last + 1;
        });
  }

  private boolean isExpiryInFeed(int node) {
    try (RawConnection connection = cluster.connect(node)) {
      Reply reply = connection.call("XRANGE", "__changes__:short-lived", "-", "+");
      return RawConnection.errorOf(reply) == null
          && Replied.elements(reply).stream()
              .map(entry -> Replied.elements(Replied.elements(entry).get(1)).get(1))
              .anyMatch(event -> Replied.text(event).equals("expired"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends the commands until none fails. The copies must follow whatever was executed. */
  private void call(int node, String... commands) {
    Await.until(
        "node " + node + " executes commands",
        () -> {
          try (RawConnection connection = cluster.connect(node)) {
            for (String command : commands) {
              if (RawConnection.errorOf(connection.call(command.split(" ", -1))) != null) {
                return false;
              }
            }
            return true;
          } catch (IOException e) {
            return false;
          }
        });
  }
}
