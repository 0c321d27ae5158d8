package heartwood.engine.command.data.history;

import heartwood.engine.command.CommandLine;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Draws writes that let streams and groups grow fast, and removes much of them. Not thread-safe.
 */
public final class RandomTrims {
  public static final List<String> KEYS = List.of("k0", "k1");

  private final Random random;

  /** The time in the newest ids. */
  private int millis = 1;

  public RandomTrims(Random random) {
    this.random = random;
  }

  public byte[][] next() {
    return CommandLine.parse(line());
  }

  public String line() {
    String template =
        switch (random.nextInt(20)) {
          case 0, 1, 2, 3, 4 -> script(addMany());
          case 5 -> script(addMany() + " redis.call('XTRIM', KEYS[1], 'MAXLEN', 2)");
          case 6, 7, 8 -> "XTRIM K " + threshold() + pick("", "", "", " DELREF", " ACKED");
          case 9 ->
              "XTRIM K " + pick("MAXLEN ~ N", "MINID ~ E") + pick("", " LIMIT 25", " LIMIT 0");
          case 10 -> "XADD K " + threshold() + " " + ++millis + "-* f v";
          case 11 -> pick("XDEL K E E", "XDELEX K ACKED IDS 1 E", "XACKDEL K G IDS 1 E");
          case 12, 13 -> "XGROUP CREATE K G 0";
          case 14, 15 -> "XREADGROUP GROUP G C COUNT N " + pick("", "CLAIM 0 ") + "STREAMS K >";
          case 16 -> pick("XAUTOCLAIM K G C 0 0 COUNT 9", "XCLAIM K G C 0 E", "XACK K G E");
          case 17 ->
              pick(
                  "XGROUP DESTROY K G",
                  script(
                      "redis.call('XGROUP', 'DESTROY', KEYS[1], 'g0')"
                          + " redis.call('XGROUP', 'CREATE', KEYS[1], 'g0', 0)"));
          case 18 ->
              pick(
                  "XREADGROUP GROUP G C STREAMS K 0", "COPY K K REPLACE", "XNACK K G FAIL IDS 1 E");
          default -> reuseIds();
        };
    return Arrays.stream(template.split(" ", -1)).map(this::fill).collect(Collectors.joining(" "));
  }

  private String addMany() {
    return "for i=1,%d do redis.call('XADD', KEYS[1], '%d-*', 'f', i) end"
        .formatted(5 + random.nextInt(30), ++millis);
  }

  private String threshold() {
    return pick("MAXLEN 0", "MAXLEN N", "MAXLEN N", "MINID E", "MINID E");
  }

  /** Lowers the last id of an emptied stream, and adds an entry with an id that it has had. */
  private String reuseIds() {
    return script(
        ("redis.call('XTRIM', KEYS[1], 'MAXLEN', 0) redis.pcall('XSETID', KEYS[1], '%1$d-0')"
                + " redis.pcall('XADD', KEYS[1], '%1$d-1', 'again', 1)")
            .formatted(Math.max(1, millis - 2)));
  }

  private static String script(String text) {
    return "EVAL \"" + text + "\" 1 K";
  }

  private String fill(String word) {
    return switch (word) {
      case "K" -> KEYS.get(random.nextInt(4) / 3);
      case "G" -> "g" + random.nextInt(2);
      case "C" -> "c" + random.nextInt(2);
      case "N" -> "" + (1 + random.nextInt(40));
      case "E" -> Math.max(1, millis - random.nextInt(4)) + "-" + random.nextInt(12);
      default -> word;
    };
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
