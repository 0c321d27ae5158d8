package heartwood.engine.types.json;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Random values as trees of maps, lists and scalars, and their text. */
public final class RandomJsonText {
  /** Stands for JSON's null. */
  public static final Object NULL = Null.NULL;

  public static final List<String> NAMES = List.of("a", "b", "c", "1", "", "é\"\\ \n");

  private enum Null {
    NULL
  }

  private final Random random;

  public RandomJsonText(Random random) {
    this.random = random;
  }

  /** A value with few different names and scalars, so that paths and filters match often. */
  public Object value(int depth) {
    int kind = random.nextInt(depth == 0 ? 1 : 5);
    if (kind == 0) {
      return scalar();
    }
    List<Object> array = new ArrayList<>();
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      array.add(value(depth - 1));
      object.put(pick(NAMES), array.get(array.size() - 1));
    }
    return kind % 2 == 0 ? array : object;
  }

  public Object scalar() {
    return pick(List.of(NULL, true, false, -1L, 0L, 1L, 2L, 0.5, 2.0, "", "a", "ab", "é😀"));
  }

  public <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The compact text, for the scalars above. */
  public static String text(Object value) {
    if (value instanceof List<?> array) {
      return array.stream().map(RandomJsonText::text).collect(joining(",", "[", "]"));
    }
    if (value instanceof Map<?, ?> object) {
      return object.entrySet().stream()
          .map(member -> text(member.getKey()) + ":" + text(member.getValue()))
          .collect(joining(",", "{", "}"));
    }
    if (value instanceof String string) {
      return quoted(string).replace("\n", "\\n");
    }
    return value == NULL ? "null" : value.toString();
  }

  /** A string as a path has it. */
  public static String quoted(String string) {
    return '"' + string.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
