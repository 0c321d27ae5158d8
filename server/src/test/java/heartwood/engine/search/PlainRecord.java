package heartwood.engine.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the manual says that an index takes from a key, for the values of {@link RandomRecords}. It
 * shares no code with the product.
 */
public final class PlainRecord {
  private static final String SCHEMA =
      " SCHEMA $.%s AS t TAG SEPARATOR , $.n AS n NUMERIC INDEXMISSING $.l AS l NUMERIC $.s AS s TEXT"
          + " $.p AS p GEO $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

  /** What follows the name in FT.CREATE. The fields are those of the examples of write commands. */
  public static final String ON_HASH =
      " ON HASH PREFIX 2 k j" + SCHEMA.formatted("f").replace("$.", "");

  public static final String ON_JSON = " ON JSON PREFIX 1 k" + SCHEMA.formatted("t");

  private static final Pattern JSON_TOKEN = Pattern.compile("\"[^\"]*\"|[\\[\\]{}]|[\\w.+-]+");

  final List<String> tags = new ArrayList<>();
  final List<List<String>> texts = new ArrayList<>();
  final List<Double> numbers;
  final List<Double> list;
  final List<Double> vector;
  final List<String> places;
  final boolean lacksNumber;

  /** The fields of a result. */
  final List<?> content;

  private boolean isValid = true;

  private PlainRecord(Map<?, ?> fields, List<?> content) {
    this.content = content;
    for (Object value : values(fields.get("t"), Object.class)) {
      isValid &= value instanceof String || value instanceof Boolean;
      tags.addAll(split(value.toString(), " *, *"));
    }
    for (String text : values(fields.get("s"), String.class)) {
      texts.add(
          split(text, "\\W").stream()
              .filter(word -> !word.equals("the") && !word.equals("a"))
              .toList());
    }
    numbers = values(fields.get("n"), Double.class);
    lacksNumber = fields.get("n") == null;
    list = values(fields.get("l"), Double.class);
    places = values(fields.get("p"), String.class);
    vector = values(fields.get("v"), Double.class);
    isValid &= RandomRecords.PLACES.containsAll(places);
    isValid &= fields.get("v") == null || vector.size() == 2;
  }

  /** From the reply of HGETALL. */
  public static PlainRecord ofHash(List<?> pairs) {
    Map<String, Object> fields = new HashMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      String name = (String) pairs.get(i);
      String value = (String) pairs.get(i + 1);
      switch (name) {
        case "f" -> fields.put("t", value);
        case "n", "l" ->
            fields.put(name, value.matches("[-.\\d]+") ? Double.valueOf(value) : value);
        case "v" -> fields.put(name, value.length() == 8 ? floats(value) : value);
        case "s", "p" -> fields.put(name, value);
        default -> {}
      }
    }
    return new PlainRecord(fields, pairs);
  }

  /** From the reply of JSON.GET. */
  public static PlainRecord ofJson(String text) {
    Iterator<String> tokens = JSON_TOKEN.matcher(text).results().map(MatchResult::group).iterator();
    return new PlainRecord(
        json(tokens.next(), tokens) instanceof Map<?, ?> map ? map : Map.of(), List.of("$", text));
  }

  /** Whether each value fits the type of its field. */
  public boolean isValid() {
    return isValid;
  }

  Stream<String> words() {
    return texts.stream().flatMap(List::stream);
  }

  static List<Double> floats(String blob) {
    ByteBuffer bytes = ByteBuffer.wrap(blob.getBytes(UTF_8)).order(ByteOrder.LITTLE_ENDIAN);
    return List.of((double) bytes.getFloat(), (double) bytes.getFloat());
  }

  private <T> List<T> values(@Nullable Object value, Class<T> type) {
    List<?> all = value instanceof List<?> array ? array : Collections.singletonList(value);
    isValid &= all.stream().allMatch(each -> each == null || type.isInstance(each));
    return all.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static List<String> split(String text, String separator) {
    return Stream.of(text.toLowerCase(Locale.ROOT).split(separator, -1))
        .filter(part -> !part.isEmpty())
        .toList();
  }

  private static @Nullable Object json(String token, Iterator<String> rest) {
    if (token.equals("[")) {
      List<@Nullable Object> array = new ArrayList<>();
      for (String next = rest.next(); !next.equals("]"); next = rest.next()) {
        array.add(json(next, rest));
      }
      return array;
    } else if (token.equals("{")) {
      Map<String, @Nullable Object> object = new HashMap<>();
      for (String name = rest.next(); !name.equals("}"); name = rest.next()) {
        object.put(name.replace("\"", ""), json(rest.next(), rest));
      }
      return object;
    }
    return switch (token) {
      case "null" -> null;
      case "true", "false" -> Boolean.valueOf(token);
      default -> token.startsWith("\"") ? token.replace("\"", "") : Double.valueOf(token);
    };
  }
}
