package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.RealRedis;
import heartwood.engine.command.Server;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomJsonCommands;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same random JSON commands here and in Kvrocks, where that agrees with RedisJSON. {@code
 * -Dseed=…} replays a run, and {@code -Dcommands=…} makes it longer.
 *
 * <p>Kvrocks has its own errors, another syntax for {@code =~}, and no NUMPOWBY, legacy paths or
 * RESP3 forms. The class names its other differences where it leaves them out.
 */
@Tag("long")
class JsonDifferentialTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int COMMANDS = Integer.getInteger("commands", 10_000);

  /** Commands that are left out. The comments say what Kvrocks does. */
  private static final Pattern DIFFERENT =
      Pattern.compile(
          """
          (?x)
          # It crashes at an empty array.
            JSON.ARRINDEX .*
          # It replies null to an index beyond the ends, and goes on.
          | JSON.ARRINSERT \\s\\S+ \\s\\S+ \\s[^0] .*
          # It sorts the paths.
          | JSON.GET (\\s\\S+){3}
          # It edits nested matches in another order.
          | JSON.(?!M?GET|TYPE|RESP|OBJ|...LEN) .* \\.\\. .*
          # Its filters do not test the members of an object, most of which pass this one.
          | .* != .*
          # It finds nothing before the first element.
          | .* \\[-2] .*
          """);

  @Test
  void randomCommandsReplyAsInKvrocks() {
    RandomCommands random = new RandomCommands(SEED);
    RandomJsonCommands commands = new RandomJsonCommands(random);
    Set<String> names = new TreeSet<>();
    int comparedCount = 0;
    try (DataServer ours = new DataServer();
        RealRedis theirs = RealRedis.start(RealServer.KVROCKS)) {
      while (comparedCount < COMMANDS) {
        boolean isWrite = random.random.nextBoolean();
        String[] words = isWrite ? commands.write() : commands.read();
        String before = text(theirs, words[1]);
        if (DIFFERENT.matcher(String.join(" ", words)).matches() || lacksParent(theirs, words)) {
          continue;
        }
        String shown = "-Dseed=" + SEED + ": " + String.join(" ", words) + " on " + before;

        assertThat(reply(ours, words, isWrite)).as(shown).isEqualTo(reply(theirs, words, isWrite));
        String after = text(theirs, words[1]);
        String own = text(ours, words[1]);
        assertThat(valueOf(own).isSame(valueOf(after)))
            .as("%s: %s (expected: %s)", shown, own, after)
            .isTrue();

        call(ours, "JSON.SET", words[1], "$", after); // Kvrocks has sorted the members.
        names.add(words[0]);
        comparedCount++;
      }
      assertThat(ours.executor.internalErrors()).isZero();
    }
    assertThat(names).hasSize(22);
  }

  /** Kvrocks creates missing parents, and has other replies for a missing key. */
  private static boolean lacksParent(RealRedis theirs, String[] words) {
    if (words[0].matches("JSON.M?SET") && words[2].equals("$")) {
      return false;
    }
    boolean creates = words[0].matches("JSON.(SET|MERGE)") && !words[2].matches("\\$\\.\\w");
    return call(theirs, "EXISTS", words[1]).equals("0")
        || (creates && call(theirs, "JSON.GET", words[1], words[2]).equals("\"[]\""));
  }

  /** Kvrocks lists the matches of a write in another order. */
  private static String reply(Server server, String[] words, boolean isWrite) {
    String reply = withoutZeroFractions(call(server, words));
    if (reply.startsWith("-")) {
      return "an error";
    }
    return isWrite
        ? Pattern.compile("[\\[\\], \"]+").splitAsStream(reply).sorted().toList().toString()
        : reply;
  }

  /** Kvrocks keeps a document whose last member was deleted. */
  private static String text(Server server, String key) {
    String reply = call(server, "JSON.GET", key);
    return reply.equals("nil") ? "{}" : new String(CommandLine.parse(reply)[0], UTF_8);
  }

  private static JsonValue valueOf(String text) {
    return JsonParser.literal(withoutZeroFractions(text).getBytes(UTF_8), JsonMeter.NONE);
  }

  /** Kvrocks turns a whole result of arithmetic into an integer. */
  private static String withoutZeroFractions(String text) {
    return text.replaceAll("-?\\b0\\.0\\b", "0").replaceAll("\\.0\\b", "");
  }

  private static String call(Server server, String... words) {
    return server.call(RandomCommands.bytes(words)).toString();
  }
}
