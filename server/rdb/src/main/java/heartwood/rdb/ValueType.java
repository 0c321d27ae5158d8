package heartwood.rdb;

/** The types of values, whatever their encoding. */
public enum ValueType {
  STRING,
  LIST,
  SET,
  SORTED_SET,
  HASH,
  STREAM,
  JSON
}
