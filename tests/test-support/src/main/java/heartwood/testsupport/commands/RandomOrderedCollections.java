package heartwood.testsupport.commands;

import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Commands on hashes, sets and sorted sets that stay small enough for Redis and Heartwood to keep
 * their order, so that replies can be compared without sorting.
 */
final class RandomOrderedCollections extends RandomFamily {
  private final String[] types;

  /**
   * @param features see {@link CommandFamily#commands}. Redis 7.0 keeps no order in a set of words
   */
  RandomOrderedCollections(RandomCommands commands, Predicate<String> features) {
    super(commands);
    types = (features.test("WAITAOF") ? "h i z s" : "h i z").split(" ", -1);
  }

  byte[][] next() {
    String type = oneOf(types);
    String key = key(type);
    String line =
        switch (random.nextInt(40)) {
          case 0 -> "DEL" + key;
          case 1 -> "COPY" + key + key(type) + " REPLACE";
          case 2 -> "RENAME" + key + key(type);
          default -> type.equals("h") ? hash(key) : type.equals("z") ? sorted(key) : set(key, type);
        };
    return RandomCommands.bytes(line.split(" ", -1));
  }

  private String hash(String key) {
    return oneOf(
        "HSET" + key + name() + number() + name() + number(),
        "HSETNX" + key + name() + name(),
        "HINCRBY" + key + name() + " 1",
        "HDEL" + key + name() + name() + name(),
        oneOf("HGETALL", "HKEYS", "HVALS") + key,
        "HSCAN" + key + " 0");
  }

  private String sorted(String key) {
    return oneOf(
        "ZADD" + key + number() + name() + number() + name(),
        "ZINCRBY" + key + number() + name(),
        "ZREM" + key + name() + name(),
        "ZSCAN" + key + " 0");
  }

  private String set(String key, String type) {
    Supplier<String> member = type.equals("i") ? this::number : () -> " m" + name().strip();
    return oneOf(
        "SADD" + key + member.get() + member.get() + member.get(),
        "SREM" + key + member.get() + member.get(),
        "SMOVE" + key + key(type) + member.get(),
        "SMEMBERS" + key,
        "SSCAN" + key + " 0");
  }

  /** The first letter of a key is its type: hash, set of integers, sorted set or set of words. */
  private String key(String type) {
    return " " + type + random.nextInt(2);
  }

  private String name() {
    return random.nextInt(4) == 0 ? number() : " n" + random.nextInt(20);
  }

  private String number() {
    return " " + (random.nextInt(20) * 37 - 300);
  }
}
