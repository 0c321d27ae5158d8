package heartwood.engine.search.schema;

/** How the values of a field are indexed. */
public enum FieldType {
  TAG,
  NUMERIC,
  TEXT,
  GEO,
  VECTOR
}
