package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.types.json.path.RandomPaths;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.RespVersion;
import heartwood.testsupport.Seeds;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damaged texts and paths get a result or a client's error, never a crash. */
@Tag("long")
class JsonFuzzTest {
  private static final long SEED = Seeds.of("fuzz.seed");
  private static final Duration DURATION = Duration.ofSeconds(Long.getLong("fuzz.seconds", 1));

  private static final List<String> TEXT_TOKENS =
      words(
          "[ ] { } , : \" \\ \\u \\ud83d \\ude00 \\u0000 - . e E+ 0 9 1e308 5e-324 18446744073709551615"
              + " 9223372036854775808 true null \n é 😀 {\"a\":");
  private static final List<String> PATH_TOKENS =
      words(
          "$ @ . .. * ..* [ ] ( ) [?(@ )] , : - 0 99999999999999999999 ' \" \\\\ && || == < =~ =~' |"
              + " + ? {2,} {999} (?i) (?: [^ [:alpha:] \\\\w \\\\b \\\\pL \\\\x{ ^ é");

  /** P stands for the path, and V for a value. */
  private static final List<String> COMMANDS =
      words(
          "GET,P GET,P,P,INDENT,V GET,FORMAT,EXPAND,P RESP,P TYPE,P OBJKEYS,P ARRINDEX,P,V,-2 SET,P,V"
              + " SET,P,V,FPHA,FP16 MSET,P,V,k,P,V MERGE,P,V DEL,P CLEAR,P TOGGLE,P NUMINCRBY,P,1"
              + " NUMPOWBY,P,V STRAPPEND,P,\"x\" ARRAPPEND,P,V ARRINSERT,P,1,V ARRPOP,P,0"
              + " ARRTRIM,P,1,-2");

  private final Random random = new Random(SEED);
  private final RandomJsonText values = new RandomJsonText(random);

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }

  @Test
  void parserRefusesATextOrPrintsItAsAFixedPoint() {
    repeat(
        "texts",
        () -> {
          byte[] text = damage(RandomJsonText.text(values.value(3)), TEXT_TOKENS);
          JsonValue value;
          try {
            value = JsonParser.literal(text, JsonMeter.NONE);
          } catch (CommandException e) {
            assertThat(e.reply()).matches(".* at line \\d+ column \\d+|.* UTF-8 string");
            return;
          }
          byte[] printed = JsonPrinter.compact(value, JsonMeter.NONE);
          JsonValue again = JsonParser.literal(printed, JsonMeter.NONE);
          assertThat(again.isSameInOrder(value)).as(HexFormat.of().formatHex(text)).isTrue();
        });
  }

  @Test
  void commandsWithAnyPathSucceedOrChangeNothing() {
    RandomPaths paths = new RandomPaths(random);
    repeat(
        "documents",
        () -> {
          JsonRig rig = new JsonRig(values.pick(List.of(RespVersion.values())));
          rig.server.setBudget(1 << 20);
          rig.call("JSON.SET", "k", "$", RandomJsonText.text(values.value(1 + random.nextInt(6))));
          for (int i = 0; i < 20; i++) {
            String before = rig.call("JSON.GET", "k");
            String[] words = values.pick(COMMANDS).replaceFirst(",", ",k,").split(",", -1);
            words[0] = "JSON." + words[0];
            byte[][] command = new byte[words.length][];
            for (int word = 0; word < words.length; word++) {
              command[word] =
                  switch (words[word]) {
                    case "P" -> damage(paths.next().text(), PATH_TOKENS);
                    case "V" -> RandomJsonText.text(values.value(word % 3)).getBytes(UTF_8);
                    default -> words[word].getBytes(UTF_8);
                  };
            }

            String reply = rig.call(Arguments.of(command));

            String request = words[0] + " " + new String(command[2], UTF_8) + " on " + before;
            assertThat(rig.server.executor.internalErrors()).as(request).isZero();
            if (!reply.endsWith(" k)")) {
              assertThat(rig.call("JSON.GET", "k")).as(request).isEqualTo(before);
            }
          }
        });
  }

  /** Makes up to three changes: cuts bytes out, or inserts a byte or some copies of a token. */
  private byte[] damage(String text, List<String> tokens) {
    byte[] bytes = text.getBytes(UTF_8);
    for (int changes = random.nextInt(5) - 1; changes > 0; changes--) {
      int at = random.nextInt(bytes.length + 1);
      int rest = Math.min(bytes.length, at + random.nextInt(3));
      ByteArrayOutputStream damaged = new ByteArrayOutputStream();
      damaged.write(bytes, 0, at);
      if (random.nextInt(8) == 0) {
        damaged.write(random.nextInt(256));
      } else {
        int copies = random.nextInt(50) == 0 ? random.nextInt(2000) : random.nextInt(3);
        damaged.writeBytes(values.pick(tokens).repeat(copies).getBytes(UTF_8));
      }
      damaged.write(bytes, rest, bytes.length - rest);
      bytes = damaged.toByteArray();
    }
    return bytes;
  }

  private static void repeat(String what, Runnable round) {
    long begin = System.nanoTime();
    long rounds = 0;
    for (; rounds == 0 || System.nanoTime() - begin < DURATION.toNanos(); rounds++) {
      round.run();
    }
    long heapMb = Runtime.getRuntime().maxMemory() >> 20;
    System.out.printf("fuzzed %d %s, seed=%d heapMb=%d%n", rounds, what, SEED, heapMb);
  }
}
