package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Decimals;
import heartwood.engine.search.schema.SearchSyntax;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToLongFunction;

/** The table of the functions in expressions. Stateless. */
final class Functions {
  /** The steps that each argument costs, which cover a conversion between a number and its text. */
  private static final int ARGUMENT_STEPS = 400;

  /**
   * The steps that each byte of an argument costs, because functions read their arguments byte by
   * byte.
   */
  private static final int BYTE_STEPS = 4;

  private record Definition(
      int minArguments, int maxArguments, BiFunction<Datum[], Row, Datum> body) {}

  private Functions() {}

  static Expression call(String name, List<Expression> arguments) {
    Definition function = named(name);
    if (arguments.size() < function.minArguments() || arguments.size() > function.maxArguments()) {
      throw new CommandException("Invalid number of arguments for function '" + name + "'");
    }
    return row -> {
      Datum[] values = new Datum[arguments.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = row.formatted(arguments.get(i).evaluate(row));
        row.steps(ARGUMENT_STEPS + BYTE_STEPS * values[i].bytes());
      }
      return function.body().apply(values, row);
    };
  }

  private static Definition named(String name) {
    return switch (name) {
      case "exists" -> new Definition(1, 1, (args, row) -> Datum.of(!args[0].isNull()));
      case "case" -> new Definition(3, 3, (args, row) -> args[args[0].isTrue() ? 1 : 2]);
      case "to_str" -> new Definition(1, 1, (args, row) -> Datum.of(args[0].text()));
      case "to_number" -> ofNumber(x -> x);
      case "abs" -> ofNumber(StrictMath::abs);
      case "ceil" -> ofNumber(StrictMath::ceil);
      case "floor" -> ofNumber(StrictMath::floor);
      case "sqrt" -> ofNumber(StrictMath::sqrt);
      case "exp" -> ofNumber(StrictMath::exp);
      case "log" -> ofNumber(StrictMath::log);
      case "log2" -> ofNumber(Functions::log2);
      case "upper" ->
          ofText(1, 1, (args, row) -> TextFunctions.changeCase(args[0].text(), 'a', row));
      case "lower" ->
          ofText(1, 1, (args, row) -> TextFunctions.changeCase(args[0].text(), 'A', row));
      case "strlen" -> ofText(1, 1, (args, row) -> Datum.of(args[0].text().length()));
      case "startswith" -> ofText(2, 2, TextFunctions::startsWith);
      case "contains" -> ofText(2, 2, TextFunctions::contains);
      case "substr" -> ofText(3, 3, TextFunctions::substring);
      case "split" -> ofText(1, 3, TextFunctions::split);
      case "format" -> ofText(1, Integer.MAX_VALUE, TextFunctions::format);
      case "timefmt" -> new Definition(1, 2, TimeFormat::format);
      case "parsetime" -> ofText(1, 2, TimeFormat::parse);
      case "minute" -> ofTime(time -> time.truncatedTo(ChronoUnit.MINUTES).toEpochSecond());
      case "hour" -> ofTime(time -> time.truncatedTo(ChronoUnit.HOURS).toEpochSecond());
      case "day" -> ofTime(time -> time.truncatedTo(ChronoUnit.DAYS).toEpochSecond());
      case "month" ->
          ofTime(time -> time.withDayOfMonth(1).truncatedTo(ChronoUnit.DAYS).toEpochSecond());
      case "year" -> ofTime(OffsetDateTime::getYear);
      case "monthofyear" -> ofTime(time -> time.getMonthValue() - 1);
      case "dayofyear" -> ofTime(time -> time.getDayOfYear() - 1);
      case "dayofmonth" -> ofTime(OffsetDateTime::getDayOfMonth);
      case "dayofweek" -> ofTime(time -> time.getDayOfWeek().getValue() % 7);
      case "geodistance" -> new Definition(2, 4, (args, row) -> geoDistance(args));
      case "matched_terms" -> throw SearchSyntax.unsupported(name);
      default ->
          throw new CommandException("Unknown function name '" + ByteStrings.shown(name) + "'");
    };
  }

  private static Definition ofNumber(DoubleUnaryOperator function) {
    return new Definition(
        1,
        1,
        (args, row) ->
            args[0].isNull() ? NULL : Datum.of(function.applyAsDouble(args[0].number())));
  }

  private static Definition ofText(int min, int max, BiFunction<Datum[], Row, Datum> body) {
    return new Definition(
        min, max, (args, row) -> args[0] instanceof Datum.Text ? body.apply(args, row) : NULL);
  }

  private static Definition ofTime(ToLongFunction<OffsetDateTime> function) {
    return new Definition(
        1,
        1,
        (args, row) -> {
          OffsetDateTime time = TimeFormat.timeOf(args[0]);
          return time == null ? NULL : Datum.of((double) function.applyAsLong(time));
        });
  }

  /** Exact for the powers of two. */
  private static double log2(double x) {
    int exponent = Math.getExponent(x);
    return exponent + StrictMath.log(Math.scalb(x, -exponent)) / StrictMath.log(2);
  }

  /** Each of the two points is a string, or two numbers. The result is rounded to centimetres. */
  private static Datum geoDistance(Datum[] args) {
    List<Double> degrees = new ArrayList<>();
    for (Datum each : args) {
      if (each instanceof Datum.Text) {
        for (String part : each.text().trim().split(each.text().contains(",") ? "," : " ", 2)) {
          degrees.add(Decimals.parse(part.trim()));
        }
      } else {
        degrees.add(each.number());
      }
    }
    if (degrees.size() != 4 || !degrees.stream().allMatch(Double::isFinite)) {
      return NULL;
    }
    GeoPoint first = new GeoPoint(degrees.get(0), degrees.get(1));
    double metres = first.metresTo(new GeoPoint(degrees.get(2), degrees.get(3)));
    return Datum.of(Math.rint(metres * 100) / 100);
  }
}
