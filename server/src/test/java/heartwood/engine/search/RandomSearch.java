package heartwood.engine.search;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import heartwood.engine.command.Replies;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** A random FT.SEARCH, which checks its own reply by a plain scan. */
public final class RandomSearch {
  private enum Kind {
    CONTENT,
    COUNT,
    SORTED,
    NEAREST,
    SCORED
  }

  private record Condition(String text, Predicate<PlainRecord> test) {}

  private final Random random;
  private final RandomRecords values;
  private final Kind kind;
  private final String target;
  private final List<String> scoredForms;
  private final String scoredWord;

  /** The attribute that has the number n. */
  private final String number;

  private final Condition condition;
  private final boolean isDescending;

  public RandomSearch(Random random, String number) {
    this.number = number;
    this.random = random;
    values = new RandomRecords(random);
    kind = random.nextBoolean() ? Kind.CONTENT : values.pick(List.of(Kind.values()));
    target = values.value("v");
    scoredForms = values.pick(RandomRecords.WORDS);
    scoredWord = values.pick(scoredForms);
    condition =
        kind == Kind.SCORED
            ? word(scoredWord, scoredForms::contains)
            : condition(random.nextInt(4));
    isDescending = random.nextBoolean();
  }

  public List<String> command(String index) {
    String options =
        switch (kind) {
          case CONTENT -> "LIMIT 0 100";
          case COUNT -> "LIMIT 0 0";
          case SORTED -> "NOCONTENT LIMIT 1 3 SORTBY " + number + (isDescending ? " DESC" : " ASC");
          case NEAREST -> "NOCONTENT SORTBY d";
          case SCORED -> "NOCONTENT WITHSCORES LIMIT 0 100";
        };
    String query =
        kind == Kind.NEAREST ? "(" + condition.text + ")=>[KNN 2 @v $b AS d]" : condition.text;
    List<String> words =
        new ArrayList<>(
            List.of("FT.SEARCH", index, query, "DIALECT", "2", "PARAMS", "2", "b", target));
    words.addAll(List.of(options.split(" ", -1)));
    return words;
  }

  /** Opens a cursor over the keys that meet the condition. */
  public List<String> cursorCommand(String index) {
    List<String> words = new ArrayList<>(List.of("FT.AGGREGATE", index, condition.text));
    words.addAll(
        List.of(("LOAD 1 __key WITHCURSOR COUNT 2 DIALECT 2 PARAMS 2 b " + target).split(" ", -1)));
    return words;
  }

  public List<List<String>> cursorRows(Map<String, PlainRecord> records) {
    return records.entrySet().stream()
        .filter(each -> condition.test.test(each.getValue()))
        .map(each -> List.of("__key", each.getKey()))
        .toList();
  }

  /** Compares a reply with the valid records by their keys. Returns the number of matches. */
  public int check(List<?> reply, Map<String, PlainRecord> records) {
    Map<String, PlainRecord> matches = new TreeMap<>(records);
    matches
        .values()
        .removeIf(
            record ->
                !condition.test.test(record) || (kind == Kind.NEAREST && record.vector.isEmpty()));
    List<?> results = reply.subList(1, reply.size());
    switch (kind) {
      case COUNT -> assertThat(results).isEmpty();
      case SORTED -> checkOrder(results, matches, this::sortRank, 1, 3);
      case NEAREST -> checkOrder(results, matches, this::distance, 0, 2);
      case CONTENT, SCORED -> {
        Map<String, Object> found = pairs(results);
        assertThat(found.keySet()).isEqualTo(matches.keySet());
        matches.forEach(
            (key, record) -> {
              Object value = requireNonNull(found.get(key));
              if (kind == Kind.CONTENT) {
                assertThat(pairs((List<?>) value)).isEqualTo(pairs(record.content));
              } else {
                assertThat(Double.valueOf((String) value))
                    .isCloseTo(bm25(record, matches.size(), records), within(1e-9));
              }
            });
      }
    }
    assertThat(reply.get(0))
        .isEqualTo("" + (kind == Kind.NEAREST ? Math.min(2, matches.size()) : matches.size()));
    return matches.size();
  }

  /** Keys of equal rank may come in any order. */
  private static void checkOrder(
      List<?> keys,
      Map<String, PlainRecord> matches,
      Function<PlainRecord, Double> rank,
      int offset,
      int count) {
    assertThat(keys).doesNotHaveDuplicates().allMatch(matches::containsKey);
    assertThat(keys.stream().map(matches::get).map(rank).toList())
        .isEqualTo(matches.values().stream().map(rank).sorted().skip(offset).limit(count).toList());
  }

  private double sortRank(PlainRecord record) {
    return record.numbers.isEmpty()
        ? Double.POSITIVE_INFINITY
        : record.numbers.get(0) * (isDescending ? -1 : 1) + 0.0;
  }

  private double distance(PlainRecord record) {
    double x = record.vector.get(0) - PlainRecord.floats(target).get(0);
    double y = record.vector.get(1) - PlainRecord.floats(target).get(1);
    return x * x + y * y;
  }

  private double bm25(PlainRecord record, int matchCount, Map<String, PlainRecord> all) {
    double average =
        all.values().stream().mapToLong(each -> each.words().count()).average().orElseThrow();
    double ofOtherForm =
        all.values().stream().flatMap(PlainRecord::words).anyMatch(scoredWord::equals) ? 0.5 : 1;
    double frequency =
        record
            .words()
            .filter(scoredForms::contains)
            .mapToDouble(word -> word.equals(scoredWord) ? 1 : ofOtherForm)
            .sum();
    return Math.log(1 + (all.size() - matchCount + 0.5) / (matchCount + 0.5))
        * frequency
        * 2.2
        / (frequency + 1.2 * (0.25 + 0.75 * record.words().count() / average));
  }

  private Condition condition(int depth) {
    if (depth == 0) {
      return leaf();
    }
    Condition a = condition(depth - 1);
    Condition b = condition(random.nextInt(depth));
    return switch (random.nextInt(7)) {
      case 0, 1 -> new Condition("(" + a.text + " " + b.text + ")", a.test.and(b.test));
      case 2, 3 -> new Condition("(" + a.text + " | " + b.text + ")", a.test.or(b.test));
      case 4 -> new Condition("(" + a.text + " ~" + b.text + ")", a.test);
      default -> new Condition("-" + a.text, a.test.negate());
    };
  }

  private Condition leaf() {
    String tag = values.pick(RandomRecords.TAGS);
    String start = tag.substring(0, 1 + random.nextInt(tag.length())).strip();
    List<String> forms = values.pick(RandomRecords.WORDS);
    List<String> phrase = List.of(values.pick(forms), "fox");
    int low = random.nextInt(9) - 4;
    int high = low + random.nextInt(6);
    int place = random.nextInt(RandomRecords.PLACES.size());
    return switch (random.nextInt(14)) {
      case 0, 1 -> new Condition("@t:{" + tag + "}", each -> each.tags.contains(tag));
      case 2 ->
          new Condition(
              "@t:{" + start + "*}", each -> each.tags.stream().anyMatch(t -> t.startsWith(start)));
      case 3 ->
          new Condition(
              "@" + number + ":[(" + low + " " + high + "]",
              each -> each.numbers.stream().anyMatch(n -> low < n && n <= high));
      case 4 ->
          new Condition(
              "@l:[-inf (" + high + "]", each -> each.list.stream().anyMatch(n -> n < high));
      case 5 -> new Condition("ismissing(@" + number + ")", each -> each.lacksNumber);
      case 6 -> word(values.pick(forms), forms::contains);
      case 7 -> word("@s:run*", each -> each.startsWith("run"));
      case 8 -> word("*y", each -> each.endsWith("y"));
      case 9 -> word("%rung%", Set.of("run", "runs")::contains);
      case 10 ->
          new Condition(
              '"' + String.join(" ", phrase) + '"',
              each ->
                  each.texts.stream()
                      .anyMatch(text -> Collections.indexOfSubList(text, phrase) >= 0));
      case 11 ->
          new Condition(
              "@p:[" + RandomRecords.PLACES.get(place) + " 150 km]",
              each ->
                  each.places.stream()
                      .anyMatch(p -> Math.abs(RandomRecords.PLACES.indexOf(p) - place) <= 1));
      case 12 ->
          new Condition(
              "@v:[VECTOR_RANGE 0.7 $b]", each -> !each.vector.isEmpty() && distance(each) <= 0.7);
      default -> new Condition("(*)", each -> true);
    };
  }

  private static Condition word(String text, Predicate<String> test) {
    return new Condition(text, record -> record.words().anyMatch(test));
  }

  private static Map<String, Object> pairs(List<?> list) {
    return new TreeMap<>(Replies.map(list));
  }
}
