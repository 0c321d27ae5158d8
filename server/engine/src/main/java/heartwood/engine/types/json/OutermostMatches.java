package heartwood.engine.types.json;

import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Picks the matches that a command may replace or remove one after the other: each value once, and
 * none that is inside another. It is a trie of their addresses. Confined to one command.
 *
 * <p>Higher indexes come first, so that a removal shifts no later match. Members come in
 * RedisJSON's order, because the order of their removal decides the order of the other members.
 */
final class OutermostMatches {
  private static final int BYTES_A_NODE = 160;
  private static final int STEPS_A_LEVEL = 150;
  private static final int NO_NUMBER = -1;
  private static final int MAX_DIGITS = 18;

  /** A name or an index. RedisJSON sorts a name of digits like an index, after other names. */
  @SuppressWarnings("ArrayRecordComponent") // Only compareTo compares them.
  private record Step(long number, byte[] name) implements Comparable<Step> {
    static Step to(JsonValue value) {
      byte[] name = value.name();
      return name == null ? new Step(value.index(), new byte[0]) : new Step(numberOf(name), name);
    }

    private static long numberOf(byte[] name) {
      long number = name.length == 0 || name.length > MAX_DIGITS ? NO_NUMBER : 0;
      for (int i = 0; i < name.length && number != NO_NUMBER; i++) {
        number = name[i] >= '0' && name[i] <= '9' ? number * 10 + name[i] - '0' : NO_NUMBER;
      }
      return number;
    }

    @Override
    public int compareTo(Step other) {
      int order = Long.compareUnsigned(other.number, number);
      return order != 0 ? order : Arrays.compareUnsigned(name, other.name);
    }
  }

  private final TreeMap<Step, OutermostMatches> children = new TreeMap<>();
  private @Nullable JsonValue match;

  private OutermostMatches() {}

  static List<JsonValue> of(List<JsonValue> matches, JsonMeter meter) {
    if (matches.size() < 2) {
      return matches;
    }
    OutermostMatches root = new OutermostMatches();
    matches.forEach(match -> root.nodeOf(match, meter).match = match);
    List<JsonValue> outermost = new ArrayList<>();
    root.addTo(outermost);
    return outermost;
  }

  private OutermostMatches nodeOf(JsonValue value, JsonMeter meter) {
    JsonValue parent = value.parent();
    if (parent == null) {
      return this;
    }
    meter.steps(STEPS_A_LEVEL);
    return nodeOf(parent, meter)
        .children
        .computeIfAbsent(
            Step.to(value),
            step -> {
              meter.collect((long) BYTES_A_NODE + step.name.length);
              return new OutermostMatches();
            });
  }

  private void addTo(List<JsonValue> outermost) {
    if (match != null) {
      outermost.add(match);
    } else {
      children.values().forEach(child -> child.addTo(outermost));
    }
  }
}
