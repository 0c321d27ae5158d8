package heartwood.engine.command.data.history.summary;

import static heartwood.engine.command.data.history.summary.SummaryRig.BAD;
import static heartwood.engine.command.data.history.summary.SummaryRig.GOOD;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.history.summary.SummaryRig.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares TIMELINE SUMMARY with a plain map, after random writes. */
class SummaryModelTest {
  /** The values of "big" are stored in rows, and those of "hash" and "zset" are packed. */
  private static final List<String> PREFIXES = List.of("hash", "big", "zset", "doc", "string");

  private static final List<String> FIELDS = List.of("price", "stock", "rank");
  private static final String WHOLE = "(key)";
  private static final String PADDING = "x".repeat(1100);

  private final SummaryRig rig = new SummaryRig();

  /** The fields of each key. A string has one, which is called {@link #WHOLE}. */
  private final Map<String, Map<String, Long>> data = new TreeMap<>();

  /** The address that has last written a field, by the key and the field. */
  private final Map<String, String> writers = new HashMap<>();

  private Random random = new Random(0);

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("summary.seeds", 12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void rowsAndListAreTheDifferenceOfTwoMaps(long seed) {
    random = new Random(seed);
    writeSome(150, true);
    Map<String, Map<String, Long>> before = copy();
    String from = rig.now();
    writeSome(200, true);
    Set<String> expected = differences(before, copy());
    List<String> expectedPrices = // Also in the keys that came or went.
        differences(withKeysOf(copy(), before), withKeysOf(before, copy())).stream()
            .filter(each -> each.contains(" price "))
            .toList();
    Map<String, String> lastWriters = Map.copyOf(writers);
    String to = rig.now();
    writeSome(20, true);
    String paging = "COUNT " + (1 + random.nextInt(30));

    List<Fields> changes = list(from, to, paging);

    assertThat(changes).extracting(this::line).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(rig.summary(from, to, paging).lines())
        .containsExactlyInAnyOrderElementsOf(rowsOf(expected));
    for (Fields each : changes) {
      if (each.text("change").equals("changed") && !each.text("part").matches("path|key")) {
        assertThat(each.text("address"))
            .as(line(each))
            .isEqualTo(lastWriters.get(each.text("key") + " " + each.text("field")));
      }
    }
    assertThat(list(from, to, paging + " FIELD price PATH $.price"))
        .extracting(this::line)
        .containsExactlyInAnyOrderElementsOf(expectedPrices);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void selectorShowsOnlyWhatItsWritesChanged(long seed) {
    random = new Random(seed);
    writeSome(300, false);
    List<String> keys = data.keySet().stream().filter(key -> !key.startsWith("string")).toList();
    keys.forEach(key -> set(GOOD, key, "price", 1));
    Map<String, Map<String, Long>> before = copy();
    String from = rig.now();
    for (int i = 0; i < 300; i++) {
      boolean isBad = random.nextBoolean();
      String key = keys.get(random.nextInt(keys.size()));
      set(isBad ? BAD : GOOD, key, isBad ? "price" : "stock", random.nextInt(4));
    }

    assertThat(list(from, "now", "ADDRESS " + BAD))
        .extracting(this::line)
        .containsExactlyInAnyOrderElementsOf(
            differences(before, copy()).stream().filter(each -> each.contains(" price ")).toList());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void previewIsWhatTheUndoThenChanges(long seed) {
    random = new Random(seed);
    writeSome(150, false);
    String from = rig.now();
    writeSome(80, true);
    String until = rig.now();
    writeSome(30, false);
    List<String> choices =
        List.of(
            "ONCONFLICT KEEP",
            "ONCONFLICT RESTORE",
            "ONCONFLICT SUBTRACT",
            "ADDRESS " + BAD,
            "ONLYDELETED",
            "FIELD price PATH $.price ONCONFLICT SUBTRACT");
    String options = "MATCH * " + choices.get((int) (seed % choices.size()));
    String beforeUndo = rig.now();

    List<Fields> preview = list(from, until, "PREVIEW COUNT 9 " + options);
    rig.rewind(from, until, options);

    // A preview also has the fields of a key that comes or goes.
    Set<String> wholeKeys = new TreeSet<>();
    preview.stream().filter(this::isWhole).forEach(each -> wholeKeys.add(each.text("key")));
    assertThat(
            preview.stream().filter(each -> isWhole(each) || !wholeKeys.contains(each.text("key"))))
        .as(options)
        .extracting(this::line)
        .containsExactlyInAnyOrderElementsOf(
            list(beforeUndo, "now", "").stream().map(this::line).toList());
  }

  private boolean isWhole(Fields change) {
    return change.text("part").equals("key");
  }

  private List<Fields> list(String from, String to, String options) {
    return rig.pages(from, to, "LIST " + options).stream()
        .flatMap(page -> page.maps("changes").stream())
        .toList();
  }

  private String line(Fields change) {
    String kind = change.text("change").replace("emptied", "deleted");
    String field = isWhole(change) ? WHOLE : change.text("field").replace("$.", "");
    String values =
        kind.matches("created|deleted") ? "" : " " + change.text("old") + " " + change.text("new");
    return change.text("key") + " " + field + " " + kind + values;
  }

  private static Set<String> differences(
      Map<String, Map<String, Long>> before, Map<String, Map<String, Long>> after) {
    Set<String> lines = new TreeSet<>();
    for (String key : Stream.concat(before.keySet().stream(), after.keySet().stream()).toList()) {
      if (!before.containsKey(key) || !after.containsKey(key)) {
        lines.add(key + " " + WHOLE + (after.containsKey(key) ? " created" : " deleted"));
        continue;
      }
      for (String field : Stream.concat(FIELDS.stream(), Stream.of(WHOLE)).toList()) {
        Long was = before.get(key).get(field);
        Long is = after.get(key).get(field);
        if (!Objects.equals(was, is)) {
          String kind = was == null ? "added" : is == null ? "removed" : "changed";
          lines.add(String.join(" ", key, field, kind, "" + was, "" + is).replace("null", "nil"));
        }
      }
    }
    return lines;
  }

  private static Map<String, Map<String, Long>> withKeysOf(
      Map<String, Map<String, Long>> other, Map<String, Map<String, Long>> own) {
    Map<String, Map<String, Long>> all = new TreeMap<>(own);
    other.keySet().forEach(key -> all.putIfAbsent(key, Map.of()));
    return all;
  }

  private static List<String> rowsOf(Set<String> differences) {
    Map<String, Integer> counts = new TreeMap<>();
    for (String line : differences) {
      String[] words = line.split(" ", -1);
      String field = line.startsWith("doc") && !words[1].equals(WHOLE) ? "$." + words[1] : words[1];
      counts.merge(
          words[0].replaceAll("\\d+", "*") + " " + field + " " + words[2], 1, Integer::sum);
    }
    return counts.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList();
  }

  private Map<String, Map<String, Long>> copy() {
    Map<String, Map<String, Long>> copy = new TreeMap<>();
    data.forEach((key, fields) -> copy.put(key, Map.copyOf(fields)));
    return copy;
  }

  private void writeSome(int count, boolean mayFlush) {
    for (int i = 0; i < count; i++) {
      String address = random.nextBoolean() ? GOOD : BAD;
      String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
      String key = prefix + ":" + random.nextInt(8);
      String field = prefix.equals("string") ? WHOLE : FIELDS.get(random.nextInt(FIELDS.size()));
      Map<String, Long> fields = data.getOrDefault(key, Map.of());
      int choice = random.nextInt(400);
      if (choice == 0 && mayFlush) {
        rig.writeFrom(address, "FLUSHDB");
        data.clear();
      } else if (choice < 30) {
        rig.writeFrom(address, "DEL " + key);
        data.remove(key);
      } else if (choice < 70 && fields.size() > 1) {
        rig.writeFrom(address, command(key, field, "HDEL", "ZREM", "JSON.DEL", ""));
        fields.remove(field);
      } else if (choice < 160 && fields.containsKey(field) && !prefix.equals("zset")) {
        rig.writeFrom(
            address, command(key, field, "HINCRBY", "", "JSON.NUMINCRBY", "INCRBY") + " 7");
        fields.merge(field, 7L, Long::sum);
        writers.put(key + " " + field, address);
      } else {
        set(address, key, field, random.nextInt(5));
      }
    }
  }

  private void set(String address, String key, String field, long value) {
    String line =
        key.startsWith("zset")
            ? "ZADD " + key + " " + value + " " + field
            : command(key, field, "HSET", "", "JSON.SET", "SET") + " " + value;
    if (!data.containsKey(key) && key.startsWith("doc")) {
      line = "JSON.SET " + key + " $ {}; " + line;
    } else if (!data.containsKey(key) && key.startsWith("big")) {
      line += " padding " + PADDING;
    }
    rig.writeFrom(address, line);
    Long old = data.computeIfAbsent(key, each -> new TreeMap<>()).put(field, value);
    // ZADD does not write a score that the member has already.
    if (!key.startsWith("zset") || old == null || old != value) {
      writers.put(key + " " + field, address);
    }
  }

  private static String command(
      String key, String field, String hash, String zset, String document, String string) {
    return switch (key.substring(0, key.indexOf(':'))) {
      case "zset" -> zset + " " + key + " " + field;
      case "doc" -> document + " " + key + " $." + field;
      case "string" -> string + " " + key;
      default -> hash + " " + key + " " + field;
    };
  }
}
