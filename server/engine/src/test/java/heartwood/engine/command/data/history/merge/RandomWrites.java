package heartwood.engine.command.data.history.merge;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws writes over a few keys and names, so that they often meet. Not thread-safe. */
final class RandomWrites {
  static final List<String> KEYS = List.of("k0", "k1", "k2");

  /** How the values are stored. */
  enum Form {
    PACKED,
    /** Some names are too long to be packed, and streams have several blocks. */
    ROWS,
    /** So many elements that a trim replaces the object. */
    LARGE,
    /** Streams that grow fast and are trimmed often. With tiny blocks, that unlinks entries. */
    TRIMMED
  }

  private static final int NAME_COUNT = 8;
  private static final int LARGE_COUNT = 1100;
  private static final long DAY_MILLIS = 86_400_000;

  private final SplittableRandom random;
  private final String type;
  private final Form form;
  private final boolean expiresSoon;

  /** The next database to swap with. */
  private int spareDatabase = 1;

  /**
   * @param type of most writes
   * @param expiresSoon whether keys and fields expire within the run
   */
  RandomWrites(SplittableRandom random, String type, Form form, boolean expiresSoon) {
    this.random = random;
    this.type = type;
    this.form = form;
    this.expiresSoon = expiresSoon;
  }

  /** Writes that give a key many elements. */
  List<String> fill(String key) {
    int few = form == Form.TRIMMED ? 30 : NAME_COUNT - 2;
    int count = form == Form.LARGE && key.equals("k0") ? LARGE_COUNT : few;
    return switch (type) {
      case "hash" -> List.of("HSET " + key + many(count, i -> name(i) + " " + value()));
      case "set" -> List.of("SADD " + key + many(count, this::name));
      case "zset" -> List.of("ZADD " + key + many(count, i -> i + " " + name(i)));
      case "list" -> List.of("RPUSH " + key + many(count, i -> value()));
      case "stream" ->
          IntStream.range(0, count).mapToObj(i -> "XADD " + key + " 1-* f " + value()).toList();
      case "json" ->
          List.of(
              "JSON.SET "
                  + key
                  + " $ {"
                  + many(count, i -> "\"n" + i + "\":" + document(2) + ",").replace(" ", "")
                  + "\"z\":0}");
      default -> List.of("SET " + key + " " + value());
    };
  }

  /**
   * A write that removes or replaces whole keys. No object returns to a name that it has left: a
   * merge may treat it as if it had stayed.
   */
  String replacement() {
    String key = pick(KEYS);
    return switch (random.nextInt(12)) {
      case 0, 1 -> "FLUSHALL";
      case 2 -> "FLUSHDB";
      case 3, 4 -> pick("RENAME k0 k1", "RENAME k0 k2", "RENAME k1 k2", "RENAME k2 other");
      case 5 -> "COPY " + key + " " + pick(KEYS) + " REPLACE";
      case 6 -> "SET " + key + " " + value();
      case 7 -> spareDatabase < 15 ? "SWAPDB 0 " + spareDatabase++ : "FLUSHDB";
      case 9 -> "COPY " + key + " " + pick(KEYS) + " DB " + spareDatabase + " REPLACE";
      case 8 -> trim(key);
      default -> "DEL " + key;
    };
  }

  private String trim(String key) {
    return switch (type) {
      case "zset" -> "ZREMRANGEBYSCORE " + key + " 2 " + (LARGE_COUNT - 5);
      case "stream" -> "XTRIM " + key + " MAXLEN " + random.nextInt(4);
      case "list" -> "LTRIM " + key + " 0 1";
      case "set" -> "SUNIONSTORE " + key + " " + key + " " + pick(KEYS);
      case "json" -> "JSON.SET " + key + " $ " + argument(document(3));
      default -> "UNLINK " + key;
    };
  }

  /** A write of a few units. */
  String change(long nowMillis) {
    String key = pick(KEYS);
    long expiry = nowMillis + (expiresSoon ? 1 + random.nextInt(100) : DAY_MILLIS);
    if (random.nextInt(12) == 0) {
      return random.nextInt(3) == 0 ? "PERSIST " + key : "PEXPIREAT " + key + " " + expiry;
    }
    String template =
        switch (type) {
          case "hash" ->
              pick("HSET K N V", "HSET K N V N V", "HDEL K N", "HDEL K N N N", fieldExpiry());
          case "set" -> pick("SADD K N", "SADD K N N", "SREM K N", "SREM K N N N");
          case "zset" -> pick("ZADD K I N", "ZADD K I N I N", "ZREM K N", "ZPOPMIN K 2");
          case "list" -> pick("RPUSH K V", "LPUSH K V V", "LPOP K", "RPOP K 2");
          case "stream" -> random.nextBoolean() ? entryChange() : groupChange();
          case "json" -> documentChange();
          default -> pick("SET K V", "SET K I KEEPTTL", "INCR K", "APPEND K V");
        };
    return List.of(template.split(" ", -1)).stream()
        .map(
            word ->
                switch (word) {
                  case "K" -> key;
                  case "N" -> name(random.nextInt(NAME_COUNT));
                  case "V" -> value();
                  case "I" -> "" + random.nextInt(3);
                  case "E" -> "1-" + random.nextInt(NAME_COUNT);
                  case "G" -> "g" + random.nextInt(2);
                  case "C" -> "c" + random.nextInt(2);
                  case "P" -> "$" + pick(".n0", ".n1", ".n2") + pick("", "", ".a", ".b", ".a.b");
                  case "D" -> argument(document(2));
                  case "T" -> "" + expiry;
                  default -> word;
                })
        .collect(Collectors.joining(" "));
  }

  private String documentChange() {
    return pick(
        "JSON.SET K P D",
        "JSON.SET K P D",
        "JSON.SET K $ {} NX",
        "JSON.DEL K P",
        pick("JSON.MERGE K P D", "JSON.SET K $..[0] I", "JSON.DEL K $..b"),
        pick("JSON.NUMINCRBY K $..a 1", "JSON.NUMINCRBY K P 1", "JSON.ARRAPPEND K $.* I"));
  }

  private static String argument(String text) {
    return '"' + text.replace("\"", "\\\"") + '"';
  }

  private String document(int levels) {
    return switch (random.nextInt(levels == 0 ? 3 : 7)) {
      case 0 -> "" + random.nextInt(3);
      case 1 -> "\"" + value() + "\"";
      case 2 -> "[" + random.nextInt(2) + ",\"" + value() + "\"]";
      case 3 -> "{\"" + pick("a", "b", "n0") + "\":" + document(levels - 1) + "}";
      default -> "{\"a\":" + document(levels - 1) + ",\"b\":" + document(levels - 1) + "}";
    };
  }

  private String fieldExpiry() {
    return form == Form.PACKED
        ? "HSETNX K N V"
        : pick("HPEXPIREAT K T FIELDS 2 N N", "HPEXPIREAT K T FIELDS 1 N", "HPERSIST K FIELDS 1 N");
  }

  /** After a flush, the ids that begin with 1 are used again. */
  private String entryChange() {
    if (form == Form.TRIMMED && random.nextBoolean()) {
      return pick(
          "XTRIM K MAXLEN " + random.nextInt(20),
          "EVAL \"for i=1,12 do redis.call('XADD',KEYS[1],'*','f',i) end\" 1 K");
    }
    return pick("XADD K 1-* f V", "XADD K 1-* f V", "XADD K * g V", "XDEL K E", "XDEL K E E");
  }

  private String groupChange() {
    return pick(
        "XGROUP CREATE K G 0 MKSTREAM",
        "XGROUP CREATE K G E",
        "XREADGROUP GROUP G C COUNT 2 STREAMS K >",
        "XREADGROUP GROUP G C COUNT 3 STREAMS K >",
        "XACK K G E E",
        pick("XGROUP DESTROY K G", "XGROUP DELCONSUMER K G C", "XCLAIM K G C 0 E"));
  }

  private String name(int number) {
    return "n" + number + (form == Form.ROWS && number % 4 == 1 ? "x".repeat(64) : "");
  }

  private String value() {
    return "v" + random.nextInt(3) + (isPadded() ? "x".repeat(1100) : "");
  }

  private boolean isPadded() {
    return form == Form.ROWS && !type.equals("hash") && random.nextInt(3) == 0;
  }

  private static String many(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(" ", " ", ""));
  }

  private String pick(String... choices) {
    return pick(List.of(choices));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
