package heartwood.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Clients count in one key with TIMELINE WATCH. Each read and each write has a new connection to
 * any node. Every number must be written by exactly one client.
 */
final class RevisionCounter extends CheckedLoad {
  private static final int CLIENTS = 20;
  private static final String ERRORS =
      "(CLUSTERDOWN|LOADING|EXECABORT|UNCERTAIN) .*|.*not executed.*";

  /** The numbers that clients were told they have written. */
  private final Queue<Long> written = new ConcurrentLinkedQueue<>();

  RevisionCounter(LocalCluster cluster) {
    super(cluster, 150);
    for (int i = 0; i < CLIENTS; i++) {
      String command = i % 2 == 0 ? "TIMELINE NOW" : "TIMELINE REVISION count";
      add(nodeOf(i), true, client -> increment(client, command));
    }
  }

  private void increment(LoopingClient client, String revisionCommand) {
    List<Reply> read = Replied.elements(ask(client, "MULTI", "GET count", revisionCommand, "EXEC"));
    long next = count(read.get(0)) + 1;
    String watch =
        "TIMELINE WATCH @" + Replied.number(Replied.elements(read.get(1)).get(0)) + " count";
    String exec = "ONCE " + System.currentTimeMillis() + "-" + UUID.randomUUID() + " EXEC";
    if (ask(client, watch, "MULTI", "SET count " + next, exec) instanceof Reply.Array) {
      written.add(next);
      client.succeed();
    }
  }

  private static Reply ask(LoopingClient client, String... lines) {
    List<String[]> commands = Stream.of(lines).map(line -> line.split(" ", -1)).toList();
    client.moveOn();
    return client.untilAnswered(
        ERRORS, node -> Replied.pipelined(node, commands).get(lines.length - 1));
  }

  @Override
  protected BooleanSupplier progress() {
    return more(30);
  }

  @Override
  public void check() {
    assertThat(written.stream().sorted().toList())
        .isEqualTo(LongStream.rangeClosed(1, countOf("count")).boxed().toList());
  }
}
