package heartwood.tests.migration;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.commands.SessionOracle;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows the commands that {@code heartwood rewind} prints for keys whose old value has expired.
 * {@code -Doracle.seeds=…} and {@code -Doracle.firstSeed=…} choose the seeds.
 */
@Tag("slow")
@NullMarked
class ExpiredAdviceTest extends MigrationRig {
  private static final Pattern ADVICE =
      Pattern.compile("(?m)^  (heartwood .* --on-expired (\\w+))$");

  /** The lines of {@code --list} for keys that are possibly wrong, or not restored. */
  private static final Pattern NAMED =
      Pattern.compile("(?m)^0 (?=expired|skipped|.* possibly wrong)\\w+ \"(session:\\d+)\"");

  @AutoClose private final LocalCluster cluster = LocalCluster.of(1);
  private final Node node = new Node();
  private String output = "";

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  @Tag("long")
  void undoSaysWhyItLeavesAKeyAndPrintsBothCommands() {
    heartwood.run("SET price good EX 300", "SET gone good EX 300");
    long to = node.revision();
    heartwood.run("CLIENT SETNAME bad", "SET price BAD", "SET gone BAD EX 300");
    node.pass(600);

    run("heartwood rewind -p " + heartwood.port + " --client bad --to @" + to);

    assertThat(output)
        .contains("expired, 1 key: \"price\"", "reviving a lock")
        .contains("restored           0 keys", "to check           1 key\nexpired, 1 key");
    assertThat(advice()).containsOnlyKeys("delete", "renew");

    run(requireNonNull(advice().get("renew")));

    assertThat(output).contains("Changed 1 key");
    assertThat(node.call("good", "GET price")).isEqualTo("good");
    assertThat(node.call("good", "GET gone")).isEqualTo(SessionOracle.NIL);
  }

  @Test
  @Tag("long")
  void printedCommandsRenewOrDeleteTheSessions() {
    Map<String, Integer> outcomes = new TreeMap<>();
    long firstSeed = Long.getLong("oracle.firstSeed", 1);
    for (long seed = firstSeed; seed < firstSeed + Sizes.of("oracle.seeds", 8, 8); seed++) {
      heartwood.run("FLUSHALL", "SET unrelated 1");
      SessionOracle oracle = new SessionOracle(node, seed, 10);
      String options =
          oracle
              .options()
              .toLowerCase(Locale.ROOT)
              .replace("onconflict", "on-conflict")
              .replaceAll("to|until|on-conflict|client", "--$0");
      oracle.judge(
          "keep",
          () -> run("heartwood rewind -p " + heartwood.port + " --match session:* " + options));
      for (String choice : seed % 2 == 0 ? List.of("renew", "delete") : List.of("delete")) {
        String command = advice().get(choice);
        if (command != null) {
          oracle
              .judge(choice, () -> run(command))
              .forEach(each -> outcomes.merge(each, 1, Integer::sum));
        }
      }
    }

    System.out.println("sessions after a printed command: " + outcomes);
    assertThat(outcomes).containsKeys("renewed", "deleted");
  }

  /** The commands of the last output, by their choice. */
  private Map<String, String> advice() {
    return ADVICE
        .matcher(output)
        .results()
        .collect(
            Collectors.toMap(each -> each.group(2), each -> each.group(1), (first, last) -> last));
  }

  /** Returns the keys that the command names as not repaired. */
  private Set<String> run(String command) {
    output = run(command, "--dry-run --list");
    Set<String> named =
        NAMED.matcher(output).results().map(each -> each.group(1)).collect(Collectors.toSet());
    output = run(command, "--yes");
    return named;
  }

  private static String run(String command, String options) {
    String line = command.replace("'", "") + " " + options;
    return new ToolRun(Stream.of(line.split(" ", -1)).skip(1).toArray()).expectVerdict();
  }

  private final class Node implements SessionOracle.Server {
    @Override
    public String call(String client, String line) {
      heartwood.run("CLIENT SETNAME " + client);
      return textOf(heartwood.call(line.split(" ", -1)));
    }

    private static String textOf(Reply reply) {
      if (reply instanceof Reply.Array array) {
        return textOf(array.elements().get(0));
      } else if (reply instanceof Reply.IntegerReply number) {
        return Long.toString(number.value());
      }
      return reply instanceof Reply.Null ? SessionOracle.NIL : Replied.text(reply);
    }

    @Override
    public void pass(int seconds) {
      cluster.clock(1).advance(Duration.ofSeconds(seconds));
      call("good", "INCR steps"); // The log learns the new time.
    }

    @Override
    public long revision() {
      return Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
    }
  }
}
