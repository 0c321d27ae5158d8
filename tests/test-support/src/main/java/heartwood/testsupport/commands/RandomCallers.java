package heartwood.testsupport.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Simple commands inside transactions and scripts, and on hash fields that expire. */
final class RandomCallers extends RandomFamily {
  private final Predicate<String> features;
  private final Deque<byte[][]> planned = new ArrayDeque<>();

  /**
   * @param features see {@link CommandFamily#commands}
   */
  RandomCallers(RandomCommands commands, Predicate<String> features) {
    super(commands);
    this.features = features;
  }

  byte[][] next() {
    if (planned.isEmpty()) {
      switch (random.nextInt(3)) {
        case 0 -> planTransaction();
        case 1 -> planned.add(inScript(ordered()));
        default -> planned.add(features.test("HGETEX") ? fieldExpiry() : ordered());
      }
    }
    return planned.remove();
  }

  private void planTransaction() {
    planned.add(words("MULTI"));
    for (int left = random.nextInt(5); left > 0; left--) {
      planned.add(random.nextInt(20) == 0 ? words("GET") : ordered());
    }
    planned.add(words(random.nextInt(8) == 0 ? "DISCARD" : "EXEC"));
  }

  private byte[][] inScript(byte[][] command) {
    String script = "return redis." + oneOf("call", "pcall") + "(unpack(ARGV))";
    return Stream.concat(Stream.of(words("EVAL", script, "0")), Stream.of(command))
        .toArray(byte[][]::new);
  }

  /** A reply inside another is not sorted before it is compared, so it must have an order. */
  private byte[][] ordered() {
    byte[][] command = commands.timeless();
    return new String(command[0], ISO_8859_1).matches("KEYS|H?SCAN|HGETALL") ? ordered() : command;
  }

  /** Times are far in the past or in the future, so no reply depends on a clock. */
  private byte[][] fieldExpiry() {
    String key = commands.key();
    String time = oneOf("1000", "33177117420000", "33177117420001", "33177117429999");
    String field = "f" + random.nextInt(6);
    String line =
        oneOf(
            "HPEXPIREAT KEY " + time + oneOf("", " NX", " XX", " GT", " LT") + " FIELDS 2 f0 F",
            oneOf("HPEXPIRETIME", "HEXPIRETIME", "HPERSIST", "HGETDEL") + " KEY FIELDS 2 F f1",
            "HGETEX KEY " + oneOf("PERSIST", "PXAT " + time) + " FIELDS 1 F",
            "HSETEX KEY "
                + oneOf("", "FNX ", "FXX ")
                + oneOf("KEEPTTL", "PXAT " + time)
                + " FIELDS 2 F 1 f2 v");
    return words(
        Stream.of(line.split(" ", -1))
            .map(word -> word.equals("KEY") ? key : word.equals("F") ? field : word)
            .toArray(String[]::new));
  }

  private static byte[][] words(String... words) {
    return RandomCommands.bytes(words);
  }
}
