package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.process.PipelineCase.Mark;
import heartwood.tests.replay.Workload;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A pipeline has the same replies and effects as its commands one by one. Each command of the table
 * runs behind and before writes, reads and messages. {@code -Dpipeline.only=REGEX} selects
 * commands.
 */
@Tag("slow")
class PipelineEquivalenceTest {
  private static final Duration BOUND = Duration.ofMinutes(1);

  /** Here a pipeline waits for all its replies. */
  private static final String DRAIN = "|";

  private static final String READ_ALL_KEYS =
      """
      EVAL_RO "local all = {}
      for _, k in ipairs(redis.call('KEYS', '*')) do
        local reads = {string = {'GET', k}, hash = {'HGETALL', k}, list = {'LRANGE', k, 0, -1},
          set = {'SMEMBERS', k}, zset = {'ZRANGE', k, 0, -1, 'WITHSCORES'},
          stream = {'XINFO', 'STREAM', k, 'FULL'}, ['ReJSON-RL'] = {'JSON.GET', k}}
        local roughTtl = math.min(3, math.ceil(redis.call('TTL', k) / 500))
        table.insert(all, {k, roughTtl, redis.call(unpack(reads[redis.call('TYPE', k).ok]))})
      end
      return all" 0""";

  private final List<String> differences = new ArrayList<>();

  @Test
  void everyCommandHasACase() throws IOException {
    Set<String> missing = new TreeSet<>(PipelineCase.commandNames());
    PipelineCase.all().forEach(each -> missing.remove(each.name()));

    assertThat(missing).as("commands without a line in pipeline-cases.txt").isEmpty();
  }

  @Test
  @Tag("long")
  void pipelineEqualsSingleCommandsAtTheLeader() throws IOException {
    compareAllAt(LocalCluster::awaitLeader, Set.of(Mark.SKIPPED));
  }

  @Test
  @Tag("long")
  void pipelineEqualsSingleCommandsAtAFollower() throws IOException {
    compareAllAt(LocalCluster::follower, Set.of(Mark.SKIPPED, Mark.LEADER));
  }

  private void compareAllAt(Function<LocalCluster, Integer> choice, Set<Mark> leftOut)
      throws IOException {
    try (LocalCluster cluster =
        LocalCluster.of(2, "--cluster-primaries", "all", "--cluster-allow-cross-slot", "yes")) {
      cluster.awaitVersion();
      MemberAddress node = cluster.address(choice.apply(cluster));
      for (PipelineCase each : PipelineCase.all()) {
        if (!leftOut.contains(each.mark())
            && each.name().matches(System.getProperty("pipeline.only", ".*"))) {
          compare(node, each, List.of(), List.of(READ_ALL_KEYS));
          compare(node, each, List.of(DRAIN, READ_ALL_KEYS), List.of("FLUSHALL", "DBSIZE"));
          compare(node, each, List.of(DRAIN, "PUBLISH news before"), List.of("PUBLISH news after"));
        }
      }
    }
    assertThat(String.join("\n", differences)).isEmpty();
  }

  private void compare(
      MemberAddress node, PipelineCase each, List<String> before, List<String> after)
      throws IOException {
    List<String> commands =
        Stream.of(List.of("SET pending write"), each.given(), before, each.commands(), after)
            .flatMap(List::stream)
            .toList();
    List<String> single =
        run(node, each, commands.stream().flatMap(command -> Stream.of(command, DRAIN)).toList());
    List<String> pipelined = run(node, each, commands);

    String shown = String.join("; ", commands).replace(READ_ALL_KEYS, "EVAL_RO …");
    IntStream.range(0, single.size())
        .filter(i -> !single.get(i).equals(pipelined.get(i)))
        .findFirst()
        .ifPresent(
            i ->
                differences.add(
                    "%s%n  one by one: %s%n  pipelined:  %s"
                        .formatted(shown, single.get(i), pipelined.get(i))));
    // A mistyped case would fail alike in both runs.
    List<String> errors = single.stream().filter(reply -> reply.contains("SimpleError")).toList();
    if (before.isEmpty() && errors.isEmpty() == (each.mark() == Mark.REFUSED)) {
      differences.add(shown + " is marked as " + each.mark() + ", and has the errors " + errors);
    }
  }

  /** Returns each reply, then the data that another client finds, and a subscriber's messages. */
  private static List<String> run(MemberAddress node, PipelineCase each, List<String> commands)
      throws IOException {
    boolean needsCluster = each.name().matches("cluster.*|asking|readonly|readwrite");
    try (RawConnection other = RawConnection.open(node.proxyPort(), BOUND);
        RawConnection subscriber = RawConnection.open(node.proxyPort(), BOUND);
        RawConnection client =
            RawConnection.open(needsCluster ? node.redirectPort() : node.proxyPort(), BOUND)) {
      // These replies also widen the window of commands that a new connection may have in flight.
      exchange(
          client,
          each,
          List.of("IMPORT END", "FLUSHALL", "FUNCTION FLUSH", "SCRIPT FLUSH", "DBSIZE"));
      awaitLoggedSubscribers(other, each, 0);
      subscriber.call("SUBSCRIBE", "news");
      awaitLoggedSubscribers(other, each, 1);
      List<String> results = new ArrayList<>();
      int from = 0;
      for (int to = 0; to <= commands.size(); to++) {
        if (to == commands.size() || commands.get(to).equals(DRAIN)) {
          results.addAll(exchange(client, each, commands.subList(from, to)));
          from = to + 1;
        }
      }
      results.addAll(exchange(other, each, List.of(READ_ALL_KEYS)));
      other.call("PUBLISH", "news", "end");
      results.add(messagesOf(subscriber));
      return results;
    }
  }

  /** A transaction or script counts the subscribers in the log, which may lack a recent one. */
  private static void awaitLoggedSubscribers(RawConnection other, PipelineCase each, long count) {
    if (each.commands().stream().anyMatch(command -> command.matches(".*PUBLISH.*inside.*"))) {
      String script = "return redis.call('PUBSUB', 'NUMSUB', 'news')[2]";
      Await.until(
          count + " subscribers in the log",
          () -> other.ask("EVAL", script, "0").equals(new Reply.IntegerReply(count)));
    }
  }

  private static List<String> exchange(
      RawConnection client, PipelineCase each, List<String> commands) throws IOException {
    for (String command : commands) {
      List<String> words =
          Workload.words(
              command.replace("$TOKEN", System.currentTimeMillis() + "-" + System.nanoTime()));
      client.sendBytes("*" + words.size() + "\r\n");
      words.forEach(word -> client.sendBytes("$" + word.length() + "\r\n" + word + "\r\n"));
    }
    List<String> replies = new ArrayList<>();
    try {
      client.flush();
      for (String command : commands) {
        replies.add(command.split(" ", -1)[0] + " → " + each.comparable(command, client.receive()));
      }
    } catch (SocketTimeoutException e) {
      throw new IOException(commands + " got only " + replies, e);
    } catch (IOException e) {
      replies.addAll(Collections.nCopies(commands.size() - replies.size(), "closed"));
    }
    return replies;
  }

  private static String messagesOf(RawConnection subscriber) throws SocketTimeoutException {
    List<String> messages = new ArrayList<>();
    try {
      while (!messages.contains("end")) {
        messages.add(Replied.texts(subscriber.receive()).get(2));
      }
      subscriber.call("UNSUBSCRIBE"); // The next run must not count it.
      return "messages " + messages;
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return "the subscriber is closed";
    }
  }
}
