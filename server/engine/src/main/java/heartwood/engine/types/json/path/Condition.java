package heartwood.engine.types.json.path;

import heartwood.engine.types.json.regex.Regex;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The test of a filter. As in RedisJSON, it holds if any match of its paths passes. Confined to one
 * command.
 */
@FunctionalInterface
interface Condition {
  boolean holds(JsonValue current, Search search);

  /** A literal, or a path from {@code @} or {@code $}. */
  @FunctionalInterface
  interface Operand {
    List<JsonValue> valuesAt(JsonValue current, Search search, int max);
  }

  record Literal(JsonValue value) implements Operand {
    @Override
    public List<JsonValue> valuesAt(JsonValue current, Search search, int max) {
      return List.of(value);
    }
  }

  static Condition exists(Operand operand) {
    return (current, search) -> !operand.valuesAt(current, search, 1).isEmpty();
  }

  /** The conditions joined by {@code ||} if the decisive result is true, else by {@code &&}. */
  static Condition joined(List<Condition> conditions, boolean decisive) {
    return (current, search) -> {
      for (Condition condition : conditions) {
        search.meter().steps(Search.STEPS_A_VALUE);
        if (condition.holds(current, search) == decisive) {
          return decisive;
        }
      }
      return !decisive;
    };
  }

  /** {@code !=} is the opposite of {@code ==}: it holds if no pair of values is equal. */
  static Condition compares(Operand left, Comparison comparison, Operand right) {
    return (current, search) -> {
      List<JsonValue> lefts = left.valuesAt(current, search, Search.ALL);
      List<JsonValue> rights = right.valuesAt(current, search, Search.ALL);
      boolean hasPair =
          search.any(lefts, a -> search.any(rights, b -> comparison.isDecidedBy(a, b, search)));
      return hasPair != (comparison == Comparison.NOT_EQUAL);
    };
  }

  /** {@code =~}. A literal pattern is compiled once. */
  static Condition matches(Operand text, Operand pattern, JsonMeter meter) {
    if (pattern instanceof Literal literal && literal.value.kind() == JsonKind.STRING) {
      Regex regex = Regex.compile(literal.value.asString(), meter);
      meter.collect(regex.heapBytes());
      return (current, search) -> isFoundInAny(regex, stringsOf(text, current, search), search);
    }
    return (current, search) -> {
      List<byte[]> strings = stringsOf(text, current, search);
      List<byte[]> sources = stringsOf(pattern, current, search);
      return !strings.isEmpty()
          && search.any(
              sources, each -> isFoundInAny(Regex.compile(each, search.meter()), strings, search));
    };
  }

  private static boolean isFoundInAny(Regex regex, List<byte[]> strings, Search search) {
    return search.any(strings, string -> regex.isFoundIn(string, search.meter()));
  }

  private static List<byte[]> stringsOf(Operand operand, JsonValue current, Search search) {
    List<byte[]> strings = new ArrayList<>();
    for (JsonValue value : operand.valuesAt(current, search, Search.ALL)) {
      if (value.kind() == JsonKind.STRING) {
        search.meter().steps(value.size());
        if (!strings.isEmpty()) { // Old entries did not count their only string.
          search.collect((long) JsonValue.BYTES + value.size());
        }
        strings.add(value.asString());
      }
    }
    return strings;
  }

  /** Values of different types are unequal and have no order. */
  enum Comparison {
    LESS_OR_EQUAL("<="),
    GREATER_OR_EQUAL(">="),
    LESS("<"),
    GREATER(">"),
    EQUAL("=="),
    NOT_EQUAL("!=");

    final String symbol;

    Comparison(String symbol) {
      this.symbol = symbol;
    }

    /** Whether a pair makes the comparison true, or makes {@code !=} false. */
    boolean isDecidedBy(JsonValue left, JsonValue right, Search search) {
      if (left.kind().isContainer()) {
        return (this == EQUAL || this == NOT_EQUAL) && left.isSame(right);
      }
      if (left.kind() != right.kind() && !(left.kind().isNumber() && right.kind().isNumber())) {
        return false;
      }
      int order = order(left, right, search);
      return switch (this) {
        case LESS_OR_EQUAL -> order <= 0;
        case GREATER_OR_EQUAL -> order >= 0;
        case LESS -> order < 0;
        case GREATER -> order > 0;
        case EQUAL, NOT_EQUAL -> order == 0;
      };
    }

    private static int order(JsonValue left, JsonValue right, Search search) {
      if (left.kind() == JsonKind.INTEGER && right.kind() == JsonKind.INTEGER) {
        return Long.compare(left.asLong(), right.asLong());
      }
      if (isInteger(left) && isInteger(right) && !search.hasOldFilters()) {
        return left.asBigInteger().compareTo(right.asBigInteger());
      }
      return switch (left.kind()) {
        case NULL -> 0;
        case BOOLEAN -> Boolean.compare(left.asBoolean(), right.asBoolean());
        case STRING -> {
          search.meter().steps((long) left.size() + right.size());
          yield Arrays.compareUnsigned(left.asString(), right.asString());
        }
        default -> Double.compare(left.asDouble() + 0.0, right.asDouble() + 0.0); // -0.0 is 0.0.
      };
    }

    private static boolean isInteger(JsonValue value) {
      return value.kind() == JsonKind.INTEGER || value.isUnsigned();
    }
  }
}
