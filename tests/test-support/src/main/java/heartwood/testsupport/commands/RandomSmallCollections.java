package heartwood.testsupport.commands;

import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commands on hashes, sets and sorted sets, drawn from a seed. The collections grow and shrink
 * around the limits of packed values, in elements and in bytes.
 */
public final class RandomSmallCollections extends RandomFamily {

  public RandomSmallCollections(long seed) {
    super(new RandomCommands(seed));
  }

  /** A write. Its first argument is the key that it changes. */
  public byte[][] next() {
    String type = oneOf("h", "i", "s", "z");
    String key = key(type);
    String line =
        switch (random.nextInt(16)) {
          case 0, 1 -> "DEL " + key;
          case 2 -> "COPY " + key + " " + key(type) + " REPLACE";
          case 3 -> "RENAME " + key + " " + key(type);
          case 4, 5, 6, 7 -> add(type, key, 1 + random.nextInt(random.nextBoolean() ? 3 : 130));
          case 8, 9, 10 -> add(type, key, 1);
          case 11, 12 -> change(type, key);
          default -> remove(type) + key + many(1 + random.nextInt(20), () -> name(type));
        };
    return RandomCommands.bytes(line.split(" ", -1));
  }

  private String add(String type, String key, int count) {
    return switch (type) {
      case "h" -> "HSET " + key + many(count, () -> name(type) + " " + value());
      case "z" -> "ZADD " + key + many(count, () -> random.nextInt(9) + " " + name(type));
      default -> "SADD " + key + many(count, () -> name(type));
    };
  }

  private String change(String type, String key) {
    return switch (type) {
      case "h" -> "HINCRBY " + key + " " + name(type) + " 1";
      case "z" ->
          oneOf(
              "ZREMRANGEBYRANK " + key + " " + random.nextInt(9) + " " + random.nextInt(60),
              "ZPOPMAX " + key + " 3",
              "ZUNIONSTORE " + key + " 2 " + key(type) + " " + key("s"),
              "ZDIFFSTORE " + key + " 2 " + key(type) + " " + key("s"));
      case "i" ->
          oneOf("SUNION", "SINTER", "SDIFF") + "STORE " + key + " " + key(type) + " " + key(type);
      default -> "SMOVE " + key + " " + key(type) + " " + name(type);
    };
  }

  private static String remove(String type) {
    return type.equals("h") ? "HDEL " : type.equals("z") ? "ZREM " : "SREM ";
  }

  /** A key, whose first letter is its type: hash, set of integers, set or sorted set. */
  public String key() {
    return key(oneOf("h", "i", "s", "z"));
  }

  private String key(String type) {
    return type + random.nextInt(2);
  }

  /** A field or member for a key. */
  public String name(String key) {
    int number = random.nextInt(random.nextBoolean() ? 10 : 400);
    if (key.startsWith("i") || number % 3 == 0) {
      return Integer.toString(number * 7 - 300);
    }
    return number == 100 ? "n".repeat(64 + random.nextInt(2)) : "n" + number;
  }

  private String value() {
    return random.nextInt(30) == 0 ? "v".repeat(55 + random.nextInt(11)) : "" + random.nextInt(3);
  }

  private static String many(int count, Supplier<String> word) {
    return Stream.generate(word).limit(count).collect(Collectors.joining(" ", " ", ""));
  }
}
