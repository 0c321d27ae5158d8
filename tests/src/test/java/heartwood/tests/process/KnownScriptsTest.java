package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.RedisText;
import heartwood.engine.command.script.Sha1;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Seeds;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A script that Redis would still know is known. Random pipelines run against a model of Redis'
 * rule, and mostly use the scripts that it would evict next.
 */
@Tag("slow")
@Tag("long")
class KnownScriptsTest {
  private static final int REDIS_LRU = 500;
  private static final int PIPELINES = Sizes.of("scripts.pipelines", 15, 100);

  /** A command, and a part of its reply. */
  private record Step(String line, String expected) {}

  private final Random random = new Random(Seeds.of("scripts.seed"));

  /** The numbers of the scripts that Redis would know, the least recently used first. */
  private final List<Integer> lru = new ArrayList<>();

  private final List<Integer> loaded = new ArrayList<>();
  private int scriptCount;
  private int tokenCount;

  @Test
  void onOneConnectionWhileTheLeaderChanges() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      cluster.awaitVersion();
      cluster.allowElections();
      int first = cluster.awaitLeader();
      int own = cluster.follower();
      int third = 6 - first - own;
      try (RawConnection client = cluster.connect(own)) {
        runPipelines(client);
        for (int next : List.of(third, own, first)) {
          cluster.call(own, "RAFT", "TRANSFER", "" + next);
          runPipelines(client);
          assertThat(cluster.awaitLeader()).isEqualTo(next);
        }
        cluster.kill(first);
        runPipelines(client);
        cluster.start(first);

        assertThat(Long.parseLong(cluster.info(own, "stats").get("evicted_scripts"))).isPositive();
        cluster.call(first, "SCRIPT", "FLUSH");
        List<Step> steps = new ArrayList<>();
        for (int script : lru) {
          String command = random.nextBoolean() ? "EVALSHA " : "EVALSHA_RO ";
          steps.add(new Step(command + sha1(text(script)) + " 0", "NOSCRIPT"));
        }
        steps.add(new Step("EVAL_RO invalid( 0", "Error compiling"));
        steps.add(new Step("EVALSHA " + sha1("invalid(") + " 0", "NOSCRIPT"));
        steps.add(new Step("SCRIPT EXISTS " + sha1("invalid("), integer(0)));
        run(client, steps);
      }
    }
  }

  private void runPipelines(RawConnection client) throws IOException {
    for (int i = 0; i < PIPELINES; i++) {
      List<Step> steps = new ArrayList<>();
      while (steps.size() < 100 || lru.size() < REDIS_LRU) {
        if (random.nextInt(10) == 0) {
          addTransaction(steps);
        } else {
          steps.add(withPrefix(nextStep(true)));
        }
      }
      run(client, steps);
    }
  }

  private static void run(RawConnection client, List<Step> steps) throws IOException {
    steps.forEach(step -> client.send(step.line.split(" ", -1)));
    client.flush();
    for (Step step : steps) {
      assertThat(client.receive().toString()).as(step.line).contains(step.expected);
    }
  }

  private void addTransaction(List<Step> steps) {
    steps.add(new Step("MULTI", "OK"));
    List<String> replies = new ArrayList<>();
    for (int left = random.nextInt(6); left >= 0; left--) {
      Step step = nextStep(false);
      steps.add(new Step(step.line, "QUEUED"));
      replies.add(step.expected);
    }
    steps.add(withPrefix(new Step("EXEC", String.join(", ", replies))));
  }

  private Step withPrefix(Step step) {
    if (step.line.startsWith("SCRIPT") || random.nextInt(5) != 0) {
      return step;
    }
    String once = "ONCE " + System.currentTimeMillis() + "-" + tokenCount++ + " ";
    return new Step((step.line.contains("_RO ") ? "AT now " : once) + step.line, step.expected);
  }

  private Step nextStep(boolean mayFail) {
    boolean isNew = lru.size() < REDIS_LRU || random.nextInt(3) == 0;
    int script = isNew ? scriptCount++ : knownScript();
    String sha1 = sha1(text(script));
    if (random.nextInt(100) == 0) {
      loaded.add(script);
      lru.remove((Object) script);
      return new Step("SCRIPT LOAD " + text(script), Reply.BulkString.utf8(sha1).toString());
    }
    if (!isNew && random.nextInt(8) == 0) {
      Reply known = new Reply.Array(List.of(new Reply.IntegerReply(1)));
      return new Step("SCRIPT EXISTS " + sha1, known.toString());
    }
    renew(script);
    String suffix = random.nextInt(3) == 0 ? "_RO " : " ";
    boolean sendsText = isNew || random.nextInt(10) == 0;
    String line = (sendsText ? "EVAL" + suffix + text(script) : "EVALSHA" + suffix + sha1) + " 0";
    return switch (mayFail ? random.nextInt(30) : -1) {
      case 0 -> new Step(line + " text", "bad argument");
      case 1 -> new Step(line + " 2000000000", "budget"); // The revision is discarded.
      default -> new Step(line + " 1", integer(script));
    };
  }

  private int knownScript() {
    int choice = random.nextInt(10);
    if (choice == 0 && !loaded.isEmpty()) {
      return loaded.get(random.nextInt(loaded.size()));
    }
    return lru.get(choice < 4 ? lru.size() - 1 - random.nextInt(3) : random.nextInt(2));
  }

  private void renew(int script) {
    if (!loaded.contains(script)) {
      lru.remove((Object) script);
      lru.add(script);
      if (lru.size() > REDIS_LRU) {
        lru.remove(0);
      }
    }
  }

  private static String text(int script) {
    String shebang = script % 4 == 0 ? "#!lua\tflags=no-writes\n" : "";
    return shebang + "string.rep('x',ARGV[1])return(" + script + ")";
  }

  private static String sha1(String text) {
    return HexFormat.of().formatHex(Sha1.of(RedisText.ascii(text), 0, text.length()));
  }

  private static String integer(int value) {
    return new Reply.IntegerReply(value).toString();
  }
}
