package heartwood.engine.search.query;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Decimals;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.text.CaseFolding;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the conditions on NUMERIC and GEO fields of one query. Without a field, a condition
 * matches nothing. Confined to one thread.
 */
final class NumberClauses {
  private static final Set<String> SHAPE_OPERATORS =
      Set.of("within", "contains", "intersects", "disjoint");
  private static final List<String> COMPARISONS = List.of("==", "!=", "<=", ">=", "<", ">");

  private final QueryScanner in;
  private final QueryContext context;

  NumberClauses(QueryScanner in, QueryContext context) {
    this.in = in;
    this.context = context;
  }

  /** An argument between brackets. A parameter may have a parenthesis and a sign before it. */
  String bound() {
    String exclusion = in.take("(") ? "(" : "";
    boolean isNegated = !in.take("+") && in.take("-");
    String value = in.argument();
    return exclusion
        + (!isNegated ? value : value.startsWith("-") ? value.substring(1) : "-" + value);
  }

  /** What follows the first argument between brackets. */
  Query brackets(String name, String first) {
    Errors.require(
        !SHAPE_OPERATORS.contains(CaseFolding.fold(first)), "GEOSHAPE queries are not supported");
    if (!first.startsWith("(") && in.take("]")) {
      return range(context.field(name, FieldType.NUMERIC), first, first);
    }
    String second = bound();
    if (in.take("]")) {
      return range(context.field(name, FieldType.NUMERIC), first, second);
    }
    List<String> arguments = List.of(first, second, bound(), in.argument());
    in.expect("]");
    return circle(context.field(name, FieldType.GEO), arguments);
  }

  /** What follows the name in {@code @name >= 5}, or null if no comparison follows. */
  @Nullable Query comparison(String name) {
    for (String operator : COMPARISONS) {
      if (in.take(operator)) {
        Field field = context.field(name, FieldType.NUMERIC);
        String bound = operator.endsWith("=") ? bound() : "(" + bound();
        Query range =
            range(
                field,
                operator.startsWith("<") ? "-inf" : bound,
                operator.startsWith(">") ? "inf" : bound);
        return operator.equals("!=") ? new Query.Not(range) : range;
      }
    }
    return null;
  }

  static Query range(@Nullable Field field, String min, String max) {
    double lowest = included(min, Double.POSITIVE_INFINITY);
    double highest = included(max, Double.NEGATIVE_INFINITY);
    return field != null && lowest <= highest
        ? new Query.Range(field, lowest, highest)
        : Query.NONE;
  }

  /** The arguments are the longitude, the latitude, the radius and its unit. */
  static Query circle(@Nullable Field field, List<String> arguments) {
    double longitude = number(arguments.get(0));
    double latitude = number(arguments.get(1));
    Errors.require(
        Math.abs(longitude) <= 180 && Math.abs(latitude) <= 90,
        "Syntax error: Invalid GeoFilter lat/lon");
    double unitMetres =
        switch (CaseFolding.fold(arguments.get(3))) {
          case "m" -> 1;
          case "km" -> 1000;
          case "ft" -> 0.3048;
          case "mi" -> 1609.34;
          default -> throw expected("m, km, ft or mi", arguments.get(3));
        };
    double radiusMetres = amount(arguments.get(2)) * unitMetres;
    return field == null ? Query.NONE : new Query.Circle(field, longitude, latitude, radiusMetres);
  }

  /** A number that is not negative. */
  static double amount(String text) {
    double amount = number(text);
    if (amount < 0) {
      throw expected("a number that is not negative", text);
    }
    return amount;
  }

  static double number(String text) {
    double number = Decimals.parse(text);
    if (Double.isNaN(number)) {
      throw expected("a number", text);
    }
    return number;
  }

  /** The outermost number that a bound includes, or NaN if there is none. */
  private static double included(String bound, double inwards) {
    if (!bound.startsWith("(")) {
      return number(bound);
    }
    double excluded = number(bound.substring(1));
    return excluded == inwards ? Double.NaN : Math.nextAfter(excluded, inwards) + 0.0;
  }

  private static CommandException expected(String what, String found) {
    return new CommandException(
        "Syntax error near " + ByteStrings.shown(found) + ": expected " + what);
  }
}
