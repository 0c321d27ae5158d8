package heartwood.server.search.schema;

/** A value of a GEO field, in degrees. Immutable. */
public record Point(double longitude, double latitude) {}
