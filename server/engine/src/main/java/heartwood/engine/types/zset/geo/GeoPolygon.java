package heartwood.engine.types.zset.geo;

import heartwood.engine.command.data.common.GeoPoint;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Stream;

/**
 * The area of BYPOLYGON. As in Valkey, its edges are straight in degrees, so none crosses the 180th
 * meridian, and distances are measured from the mean of the vertices on the sphere. Immutable.
 */
record GeoPolygon(List<GeoPoint> vertices, GeoPoint centre, GeoArea.Bounds bounds)
    implements GeoArea {
  static GeoPolygon of(List<GeoPoint> vertices) {
    DoubleSummaryStatistics longitudes =
        vertices.stream().mapToDouble(GeoPoint::longitude).summaryStatistics();
    DoubleSummaryStatistics latitudes =
        vertices.stream().mapToDouble(GeoPoint::latitude).summaryStatistics();
    return new GeoPolygon(
        vertices,
        mean(vertices),
        new Bounds(
            longitudes.getMin(), latitudes.getMin(), longitudes.getMax(), latitudes.getMax()));
  }

  private static GeoPoint mean(List<GeoPoint> vertices) {
    double x = 0;
    double y = 0;
    double z = 0;
    for (GeoPoint each : vertices) {
      double longitude = GeoPoint.toRadians(each.longitude());
      double latitude = GeoPoint.toRadians(each.latitude());
      x += StrictMath.cos(latitude) * StrictMath.cos(longitude);
      y += StrictMath.cos(latitude) * StrictMath.sin(longitude);
      z += StrictMath.sin(latitude);
    }
    double latitude = GeoPoint.toDegrees(StrictMath.atan2(z, Math.sqrt(x * x + y * y)));
    // The mean of vertices around a pole is beyond the edge of the map.
    return new GeoPoint(
        GeoPoint.toDegrees(StrictMath.atan2(y, x)),
        Math.max(-GeoPoint.MAX_LATITUDE, Math.min(GeoPoint.MAX_LATITUDE, latitude)));
  }

  @Override
  public double reach() {
    return Stream.of(
            new GeoPoint(bounds.west(), bounds.north()),
            new GeoPoint(bounds.east(), bounds.north()),
            new GeoPoint(bounds.west(), bounds.south()),
            new GeoPoint(bounds.east(), bounds.south()))
        .mapToDouble(centre::metresTo)
        .max()
        .orElseThrow();
  }

  @Override
  public long extraSteps() {
    return vertices.size();
  }

  /** A point is inside if a ray from it to the east crosses an odd number of edges. */
  @Override
  public double metresFromCentre(GeoPoint place) {
    boolean isInside = false;
    GeoPoint previous = vertices.get(vertices.size() - 1);
    for (GeoPoint vertex : vertices) {
      isInside ^= crosses(place, vertex, previous);
      previous = vertex;
    }
    return isInside ? centre.metresTo(place) : OUTSIDE;
  }

  private static boolean crosses(GeoPoint place, GeoPoint from, GeoPoint to) {
    if ((from.latitude() > place.latitude()) == (to.latitude() > place.latitude())) {
      return false;
    }
    double eastwards =
        (to.longitude() - from.longitude())
            * (place.latitude() - from.latitude())
            / (to.latitude() - from.latitude());
    return place.longitude() < from.longitude() + eastwards;
  }
}
