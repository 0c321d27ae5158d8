package heartwood.server.command.data.geo;

/** The area of a search, around a place. Lengths are in metres. Immutable. */
sealed interface GeoArea {
  /** {@link #metresFromCentre} of a place that is not in the area. */
  double OUTSIDE = -1;

  GeoPoint centre();

  double halfWidth();

  double halfHeight();

  /** The distance of the farthest place in the area from the centre. */
  double reach();

  /** The distance of a place from the centre, or {@link #OUTSIDE}. */
  double metresFromCentre(GeoPoint place);

  /** All places within a radius of the centre. */
  record Circle(GeoPoint centre, double radius) implements GeoArea {
    @Override
    public double halfWidth() {
      return radius;
    }

    @Override
    public double halfHeight() {
      return radius;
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
    public double halfWidth() {
      return width / 2;
    }

    @Override
    public double halfHeight() {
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
