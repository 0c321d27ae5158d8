package heartwood.server.types.zset.geo;

/**
 * A place on the earth, in degrees. Immutable.
 *
 * <p>Distances come from {@link StrictMath}, because a stored one must be the same on every node.
 */
record GeoPoint(double longitude, double latitude) {
  static final double MAX_LONGITUDE = 180;

  /** The map of the world is a square, so it ends before the poles. */
  static final double MAX_LATITUDE = 85.05112878;

  static final double EARTH_RADIUS_METRES = 6372797.560856;

  private static final double RADIANS_A_DEGREE = Math.PI / 180;

  static double toRadians(double degrees) {
    return degrees * RADIANS_A_DEGREE;
  }

  static double toDegrees(double radians) {
    return radians / RADIANS_A_DEGREE;
  }

  boolean isOnMap() {
    return Math.abs(longitude) <= MAX_LONGITUDE && Math.abs(latitude) <= MAX_LATITUDE;
  }

  /** The distance along a great circle, by the haversine formula. */
  double metresTo(GeoPoint other) {
    double ownLatitude = toRadians(latitude);
    double otherLatitude = toRadians(other.latitude);
    double u = StrictMath.sin((otherLatitude - ownLatitude) / 2);
    double v = StrictMath.sin((toRadians(other.longitude) - toRadians(longitude)) / 2);
    double a = u * u + StrictMath.cos(ownLatitude) * StrictMath.cos(otherLatitude) * v * v;
    return 2 * EARTH_RADIUS_METRES * StrictMath.asin(Math.sqrt(a));
  }
}
