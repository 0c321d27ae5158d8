package heartwood.server.types.json.path;

import heartwood.server.types.json.regex.Regex;
import heartwood.server.types.json.value.JsonKind;
import heartwood.server.types.json.value.JsonMeter;
import heartwood.server.types.json.value.JsonValue;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The test of a filter. Confined to one command. */
@FunctionalInterface
interface Condition {
  boolean holds(JsonValue current, Search search);

  /** A literal, or a path from {@code @} or {@code $}. */
  @FunctionalInterface
  interface Operand {
    /** As in RedisJSON, a path has a value only if it has exactly one match. */
    @Nullable JsonValue valueAt(JsonValue current, Search search);
  }

  record Literal(JsonValue value) implements Operand {
    @Override
    public JsonValue valueAt(JsonValue current, Search search) {
      return value;
    }
  }

  static Condition exists(Operand operand) {
    return (current, search) -> operand.valueAt(current, search) != null;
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

  static Condition compares(Operand left, Comparison comparison, Operand right) {
    return (current, search) ->
        comparison.holds(
            left.valueAt(current, search), right.valueAt(current, search), search.meter());
  }

  /** {@code =~}. A literal pattern is compiled once. */
  static Condition matches(Operand text, Operand pattern, JsonMeter meter) {
    if (pattern instanceof Literal literal && literal.value.kind() == JsonKind.STRING) {
      Regex regex = Regex.compile(literal.value.asString(), meter);
      meter.collect(regex.heapBytes());
      return (current, search) -> {
        byte[] string = stringOf(text, current, search);
        return string != null && regex.isFoundIn(string, search.meter());
      };
    }
    return (current, search) -> {
      byte[] string = stringOf(text, current, search);
      byte[] source = stringOf(pattern, current, search);
      return string != null
          && source != null
          && Regex.compile(source, search.meter()).isFoundIn(string, search.meter());
    };
  }

  private static byte @Nullable [] stringOf(Operand operand, JsonValue current, Search search) {
    JsonValue value = operand.valueAt(current, search);
    if (value == null || value.kind() != JsonKind.STRING) {
      return null;
    }
    search.meter().steps(value.size());
    return value.asString();
  }

  /** Values of different types are unequal and have no order. So has a missing value. */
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

    boolean holds(@Nullable JsonValue left, @Nullable JsonValue right, JsonMeter meter) {
      if (left == null || right == null) {
        return this == NOT_EQUAL;
      }
      if (left.kind().isContainer()) {
        return (this == EQUAL || this == NOT_EQUAL) && left.isSame(right) == (this == EQUAL);
      }
      if (left.kind() != right.kind() && !(left.kind().isNumber() && right.kind().isNumber())) {
        return this == NOT_EQUAL;
      }
      int order = order(left, right, meter);
      return switch (this) {
        case LESS_OR_EQUAL -> order <= 0;
        case GREATER_OR_EQUAL -> order >= 0;
        case LESS -> order < 0;
        case GREATER -> order > 0;
        case EQUAL -> order == 0;
        case NOT_EQUAL -> order != 0;
      };
    }

    private static int order(JsonValue left, JsonValue right, JsonMeter meter) {
      if (left.kind() == JsonKind.INTEGER && right.kind() == JsonKind.INTEGER) {
        return Long.compare(left.asLong(), right.asLong());
      }
      return switch (left.kind()) {
        case NULL -> 0;
        case BOOLEAN -> Boolean.compare(left.asBoolean(), right.asBoolean());
        case STRING -> {
          meter.steps((long) left.size() + right.size());
          yield Arrays.compareUnsigned(left.asString(), right.asString());
        }
        default -> Double.compare(left.asDouble() + 0.0, right.asDouble() + 0.0); // -0.0 is 0.0.
      };
    }
  }
}
