package heartwood.engine.types.zset.geo;

import heartwood.engine.command.data.common.GeoPoint;
import java.nio.charset.StandardCharsets;

/**
 * A cell of a grid of {@code 2^step} columns and rows over the map. Its number interleaves the bits
 * of column and row, so the numbers of cells within a larger cell are consecutive. The number of
 * the finest cell around a place is the place's score in a sorted set. Immutable.
 *
 * <pre>
 *   number   column bit 25 │ row bit 25 │ column bit 24 │ …        step 26: 52 bits
 * </pre>
 */
record GeoCell(int step, long column, long row) {
  static final int MAX_STEP = 26;

  private static final double MAX_WORLD_LATITUDE = 90;
  private static final byte[] GEOHASH_DIGITS =
      "0123456789bcdefghjkmnpqrstuvwxyz".getBytes(StandardCharsets.US_ASCII);
  private static final int BITS_A_DIGIT = 5;

  /** Ten digits hold 50 of the 52 bits. The eleventh digit is always 0, as in Redis. */
  private static final int GEOHASH_LENGTH = 11;

  /** The cell that contains a place. */
  static GeoCell of(GeoPoint point, int step) {
    return of(point, step, GeoPoint.MAX_LATITUDE);
  }

  private static GeoCell of(GeoPoint point, int step, double maxLatitude) {
    double column = (point.longitude() + GeoPoint.MAX_LONGITUDE) / (2 * GeoPoint.MAX_LONGITUDE);
    double row = (point.latitude() + maxLatitude) / (2 * maxLatitude);
    long cells = 1L << step;
    return new GeoCell(step, (long) (column * cells), (long) (row * cells));
  }

  /** The cell of a member with this score. */
  static GeoCell ofScore(double score) {
    long number = (long) score;
    return new GeoCell(MAX_STEP, everySecondBit(number >>> 1), everySecondBit(number));
  }

  /** The lowest score of a place in this cell. */
  double firstScore() {
    return scoreOf(number());
  }

  /** The exclusive upper bound of the scores in this cell. */
  double endScore() {
    return scoreOf(number() + 1);
  }

  private double scoreOf(long number) {
    return number << (2 * (MAX_STEP - step));
  }

  private long number() {
    return (spread(column) << 1) | spread(row);
  }

  /** Puts a zero bit before each of the lower 32 bits. */
  private static long spread(long bits) {
    long x = bits;
    x = (x | (x << 16)) & 0x0000FFFF0000FFFFL;
    x = (x | (x << 8)) & 0x00FF00FF00FF00FFL;
    x = (x | (x << 4)) & 0x0F0F0F0F0F0F0F0FL;
    x = (x | (x << 2)) & 0x3333333333333333L;
    return (x | (x << 1)) & 0x5555555555555555L;
  }

  /** The reverse of {@link #spread}. */
  private static long everySecondBit(long bits) {
    long x = bits & 0x5555555555555555L;
    x = (x | (x >>> 1)) & 0x3333333333333333L;
    x = (x | (x >>> 2)) & 0x0F0F0F0F0F0F0F0FL;
    x = (x | (x >>> 4)) & 0x00FF00FF00FF00FFL;
    x = (x | (x >>> 8)) & 0x0000FFFF0000FFFFL;
    return (x | (x >>> 16)) & 0x00000000FFFFFFFFL;
  }

  /**
   * A cell some columns to the east and some rows to the north. The map wraps around at its edges.
   */
  GeoCell neighbour(int columns, int rows) {
    long last = (1L << step) - 1;
    return new GeoCell(
        step,
        columns == 0 ? column : (column + columns) & last,
        rows == 0 ? row : (row + rows) & last);
  }

  double west() {
    return degrees(column, GeoPoint.MAX_LONGITUDE);
  }

  double east() {
    return degrees(column + 1, GeoPoint.MAX_LONGITUDE);
  }

  double south() {
    return degrees(row, GeoPoint.MAX_LATITUDE);
  }

  double north() {
    return degrees(row + 1, GeoPoint.MAX_LATITUDE);
  }

  private double degrees(long line, double max) {
    return -max + line * 1.0 / (1L << step) * (2 * max);
  }

  GeoPoint centre() {
    return new GeoPoint(
        middle(west(), east(), GeoPoint.MAX_LONGITUDE),
        middle(south(), north(), GeoPoint.MAX_LATITUDE));
  }

  private static double middle(double from, double to, double max) {
    return Math.max(-max, Math.min(max, (from + to) / 2));
  }

  /** The standard geohash of a place. Unlike the score, it covers latitudes up to the poles. */
  static byte[] geohash(GeoPoint point) {
    long number = of(point, MAX_STEP, MAX_WORLD_LATITUDE).number();
    byte[] text = new byte[GEOHASH_LENGTH];
    for (int i = 0; i < GEOHASH_LENGTH; i++) {
      int shift = 2 * MAX_STEP - (i + 1) * BITS_A_DIGIT;
      text[i] = GEOHASH_DIGITS[shift < 0 ? 0 : (int) (number >>> shift) & 31];
    }
    return text;
  }
}
