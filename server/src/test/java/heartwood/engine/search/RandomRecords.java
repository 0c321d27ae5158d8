package heartwood.engine.search;

import static heartwood.testsupport.Texts.joined;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Seeded writes of the hashes and JSON documents that {@link PlainRecord} reads. All is ASCII. */
public final class RandomRecords {
  /** Too long for the key of a row. */
  private static final String LONG = "x".repeat(520);

  /** No index covers the last one. */
  public static final List<String> KEYS =
      List.of(
          "k0",
          "k1",
          "k2",
          "k3",
          "k4",
          "k5",
          "k6",
          "k7",
          "k8",
          "k9",
          "k" + LONG,
          "j0",
          "j1",
          "j2",
          "x0");

  static final List<String> TAGS =
      List.of("red", "rose", "dark red", "v", "true", LONG + "1", LONG + "2");

  /** Each list has the forms of one word. */
  static final List<List<String>> WORDS =
      List.of(
          List.of("run", "runs", "running"),
          List.of("fly", "flies"),
          List.of("runway"),
          List.of("fox"),
          List.of(LONG));

  /** Neighbours are 111 km apart. */
  static final List<String> PLACES = List.of("178.5,0", "179.5,0", "-179.5,0", "-178.5,0");

  private static final String DUMP_AND_RESTORE =
      "return redis.call('RESTORE', KEYS[2], 0, redis.call('DUMP', KEYS[1]), 'REPLACE')";
  private static final String WRITE_AND_FAIL =
      "redis.call('HSET', KEYS[1], 'f', 'rose') error('as planned')";

  private static final List<String> FIELDS = List.of("t", "n", "l", "s", "p", "v", "other");

  private final Random random;

  public RandomRecords(Random random) {
    this.random = random;
  }

  public String key() {
    return pick(KEYS);
  }

  /** Sets most fields of a hash or a document. */
  public List<String> whole(String key, boolean isJson) {
    List<String> words = new ArrayList<>(List.of("HSET", key, "id", "1"));
    StringBuilder json = new StringBuilder("{\"id\":1");
    for (String field : FIELDS) {
      if (random.nextInt(5) > 0) {
        words.addAll(List.of(inHash(field), value(field)));
        json.append(",\"").append(field).append("\":").append(json(field));
      }
    }
    return isJson ? List.of("JSON.SET", key, "$", json + "}") : words;
  }

  public List<String> write() {
    String key = key();
    String field = pick(FIELDS);
    String path = "$." + field;
    String millis = "" + (1 + random.nextInt(200));
    return switch (random.nextInt(28)) {
      case 0, 1 -> List.of("HSET", key, inHash(field), value(field));
      case 2 -> List.of("HDEL", key, inHash(field));
      case 3 -> List.of("HINCRBY", key, "n", "1");
      case 4, 5 -> List.of("HPEXPIRE", key, millis, "FIELDS", "2", "n", inHash(field));
      case 6 -> List.of("HSETEX", key, "PX", millis, "FIELDS", "1", inHash(field), "bad");
      case 7, 8 -> List.of("JSON.SET", key, path, json(field));
      case 9 -> List.of(pick(List.of("JSON.DEL", "JSON.CLEAR", "JSON.ARRPOP")), key, path);
      case 10 -> List.of("JSON.MERGE", key, path, json(field));
      case 11 -> List.of("JSON.ARRAPPEND", key, "$.l", value("l"));
      case 12, 13 -> List.of("PEXPIRE", key, millis);
      case 14 -> List.of(pick(List.of("DEL", "UNLINK", "PERSIST")), key);
      case 15 -> List.of("RENAME", key, key());
      case 16 -> List.of("COPY", key, key(), "DB", "" + random.nextInt(2), "REPLACE");
      case 17 -> List.of("MOVE", key, "" + random.nextInt(2));
      case 18 -> List.of("SET", key, "v", "PX", millis);
      case 19 ->
          List.of(
              "EVAL", random.nextBoolean() ? DUMP_AND_RESTORE : WRITE_AND_FAIL, "2", key, key());
      default -> whole(key, random.nextBoolean());
    };
  }

  /** Sometimes so large that the key or the index stores it in another form. */
  String value(String field) {
    boolean isLarge = random.nextInt(8) == 0;
    return switch (field) {
      case "t" -> several(() -> anyCase(pick(TAGS)), " , ") + (isLarge ? numbered(",t", 25) : "");
      case "s" ->
          several(() -> anyCase(pick(pick(WORDS))), pick(List.of(" ", ", the ")))
              + (isLarge ? longText() : "");
      case "n", "l" -> (random.nextInt(9) - 3) + (isLarge ? ".5" : "");
      case "p" -> pick(PLACES);
      case "v" ->
          "AA"
              + (char) ('A' + random.nextInt(26))
              + "AAA"
              + (char) ('A' + random.nextInt(26))
              + "A";
      default -> isLarge ? LONG.repeat(10) : "o";
    };
  }

  public <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String json(String field) {
    if (random.nextInt(25) == 0) {
      return pick(List.of("null", "true", "{}", "[]", "7", "\"bad\""));
    }
    Supplier<String> string = () -> '"' + value(field) + '"';
    return switch (field) {
      case "n" -> value(field);
      case "l" ->
          "["
              + several(() -> value(field), ",")
              + (random.nextInt(8) == 0 ? numbered(",1", 25) : "")
              + "]";
      case "v" -> PlainRecord.floats(value(field)).toString();
      default -> random.nextBoolean() ? string.get() : "[" + several(string, ",") + "]";
    };
  }

  private String several(Supplier<String> value, String separator) {
    return Stream.generate(value)
        .limit(1 + random.nextInt(3))
        .collect(Collectors.joining(separator));
  }

  /** A paragraph, or rarely a text with too many words for postings. */
  private String longText() {
    return numbered(" w", random.nextInt(20) == 0 ? 4085 : 70);
  }

  private String numbered(String prefix, int minCount) {
    return joined(minCount + random.nextInt(20), "", i -> prefix + i);
  }

  private String anyCase(String word) {
    return random.nextBoolean() ? word : word.toUpperCase(Locale.ROOT);
  }

  private static String inHash(String field) {
    return field.equals("t") ? "f" : field;
  }
}
