package heartwood.lua.library;

/**
 * How {@code cjson.encode} treats a table with an integer key of 2^31 or more. A host chooses by
 * attaching a constant to the run; the default is {@link #OBJECT}.
 */
public enum LargeJsonKeys {
  /** The table is an object. Redis does this, because the key overflows its {@code int}. */
  OBJECT,

  /** The table is a sparse array, which is usually an error. Logs of earlier releases need this. */
  SPARSE_ARRAY
}
