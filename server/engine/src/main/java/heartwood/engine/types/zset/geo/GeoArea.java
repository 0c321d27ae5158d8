package heartwood.engine.types.zset.geo;

import heartwood.engine.command.data.common.GeoPoint;

/** The area of a search, around a place. Lengths are in metres. Immutable. */
sealed interface GeoArea permits GeoArea.Circle, GeoArea.Box, GeoPolygon {
  /** {@link #metresFromCentre} of a place that is not in the area. */
  double OUTSIDE = -1;

  GeoPoint centre();

  /** A rectangle in degrees that contains the area. */
  Bounds bounds();

  /** The distance of the farthest place in the area from the centre. */
  double reach();

  /** The distance of a place from the centre, or {@link #OUTSIDE}. */
  double metresFromCentre(GeoPoint place);

  /** About how many nanoseconds {@link #metresFromCentre} takes more than for a circle. */
  default long extraSteps() {
    return 0;
  }

  /** The westernmost longitude, and so on. */
  record Bounds(double west, double south, double east, double north) {
    static Bounds around(GeoPoint centre, double halfWidth, double halfHeight) {
      double latitude = centre.latitude();
      double longitude = centre.longitude();
      double rows = GeoPoint.toDegrees(halfHeight / GeoPoint.EARTH_RADIUS_METRES);
      double nearestToPole = latitude < 0 ? latitude - rows : latitude + rows;
      double columns =
          GeoPoint.toDegrees(
              halfWidth
                  / GeoPoint.EARTH_RADIUS_METRES
                  / StrictMath.cos(GeoPoint.toRadians(nearestToPole)));
      return new Bounds(longitude - columns, latitude - rows, longitude + columns, latitude + rows);
    }
  }

  /** All places within a radius of the centre. */
  record Circle(GeoPoint centre, double radius) implements GeoArea {
    @Override
    public Bounds bounds() {
      return Bounds.around(centre, radius, radius);
    }

    @Override
    public double reach() {
      return radius;
    }

    @Override
    public double metresFromCentre(GeoPoint place) {
      double metres = centre.metresTo(place);
      return metres > radius ? OUTSIDE : metres;
    }
  }

  /** A box along the lines of longitude and latitude. */
  record Box(GeoPoint centre, double width, double height) implements GeoArea {
    @Override
    public Bounds bounds() {
      return Bounds.around(centre, halfWidth(), halfHeight());
    }

    private double halfWidth() {
      return width / 2;
    }

    private double halfHeight() {
      return height / 2;
    }

    @Override
    public double reach() {
      return Math.sqrt(halfWidth() * halfWidth() + halfHeight() * halfHeight());
    }

    @Override
    public double metresFromCentre(GeoPoint place) {
      GeoPoint northOrSouth = new GeoPoint(place.longitude(), centre.latitude());
      GeoPoint eastOrWest = new GeoPoint(centre.longitude(), place.latitude());
      boolean isOutside =
          place.metresTo(northOrSouth) > halfHeight() || place.metresTo(eastOrWest) > halfWidth();
      return isOutside ? OUTSIDE : centre.metresTo(place);
    }
  }
}
