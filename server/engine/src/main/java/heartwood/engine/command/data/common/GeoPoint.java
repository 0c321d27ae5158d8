package heartwood.engine.command.data.common;

/**
 * A place on the earth, in degrees. Immutable.
 *
 * <p>Distances come from {@link StrictMath}, because a stored one must be the same on every node.
 */
public record GeoPoint(double longitude, double latitude) {
  public static final double MAX_LONGITUDE = 180;

  /** The map of the world is a square, so it ends before the poles. */
  public static final double MAX_LATITUDE = 85.05112878;

  public static final double EARTH_RADIUS_METRES = 6372797.560856;

  private static final double RADIANS_A_DEGREE = Math.PI / 180;

  public static double toRadians(double degrees) {
    return degrees * RADIANS_A_DEGREE;
  }

  public static double toDegrees(double radians) {
    return radians / RADIANS_A_DEGREE;
  }

  public boolean isOnMap() {
    return Math.abs(longitude) <= MAX_LONGITUDE && Math.abs(latitude) <= MAX_LATITUDE;
  }

  /** The distance along a great circle, by the haversine formula. */
  public double metresTo(GeoPoint other) {
    double ownLatitude = toRadians(latitude);
    double otherLatitude = toRadians(other.latitude);
    double u = StrictMath.sin((otherLatitude - ownLatitude) / 2);
    double v = StrictMath.sin((toRadians(other.longitude) - toRadians(longitude)) / 2);
    double a = u * u + StrictMath.cos(ownLatitude) * StrictMath.cos(otherLatitude) * v * v;
    return 2 * EARTH_RADIUS_METRES * StrictMath.asin(Math.sqrt(a));
  }
}
