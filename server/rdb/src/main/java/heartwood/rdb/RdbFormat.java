package heartwood.rdb;

/** The versions that {@link RdbWriter} writes. */
public enum RdbFormat {
  /** For Redis 5.0 and later. It also lacks functions, and the counters of streams. */
  REDIS_6(9, "REDIS0009"),
  /**
   * Redis 7.0 and later and every Valkey read this version. It has no field expiry, and does not
   * say when a consumer was last active.
   */
  PORTABLE(10, "REDIS0010"),
  /** For Redis 7.4 and later. */
  REDIS(12, "REDIS0012"),
  /**
   * For Redis 8.8 and later. Only such a file can have streams that fail {@link
   * StreamWriter#canWrite}.
   */
  REDIS_8_8(14, "REDIS0014"),
  /** For Valkey 9.0 and later. */
  VALKEY(Dialect.VALKEY_VERSION, "VALKEY080");

  final int version;
  final String header;

  RdbFormat(int version, String header) {
    this.version = version;
    this.header = header;
  }

  public boolean hasFieldExpiries() {
    return version > PORTABLE.version;
  }
}
