package heartwood.engine.types.zset.geo;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.types.zset.Scores;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Places, lengths and units in the arguments of the GEO commands, and how replies show them. */
final class GeoArguments {
  private static final int PLACES_OF_DISTANCE = 4;

  private GeoArguments() {}

  /** A longitude and a latitude. */
  static GeoPoint requirePoint(Arguments args, int longitude) {
    GeoPoint point =
        new GeoPoint(Scores.require(args, longitude), Scores.require(args, longitude + 1));
    if (!point.isOnMap()) {
      throw new CommandException(
          "ERR invalid longitude,latitude pair "
              + fixedPoint(point.longitude(), 6)
              + ","
              + fixedPoint(point.latitude(), 6));
    }
    return point;
  }

  /** Parses a unit and returns its length in metres. */
  static double requireUnit(Arguments args, int argument) {
    if (args.is(argument, "m")) {
      return 1;
    } else if (args.is(argument, "km")) {
      return 1000;
    } else if (args.is(argument, "ft")) {
      return 0.3048;
    } else if (args.is(argument, "mi")) {
      return 1609.34;
    }
    throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
  }

  /** A distance as replies show it. */
  static String distance(double length) {
    return fixedPoint(length, PLACES_OF_DISTANCE);
  }

  /** Formats a number with a fixed number of decimals, like C's {@code %.4f}. */
  private static String fixedPoint(double value, int places) {
    return Double.isInfinite(value)
        ? value > 0 ? "inf" : "-inf"
        : new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN).toPlainString();
  }
}
