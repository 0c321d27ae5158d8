package heartwood.rdb;

/** Whose codes an input uses. Redis and Valkey agree up to version 11. */
enum Dialect {
  REDIS,
  VALKEY;

  static final int LAST_REDIS_VERSION = 14;
  static final int VALKEY_VERSION = 80;

  static Dialect of(int version, long offset) throws RdbException {
    if (version >= 1 && version <= LAST_REDIS_VERSION) {
      return REDIS;
    }
    if (version == VALKEY_VERSION) {
      return VALKEY;
    }
    throw new RdbException(
        RdbException.Kind.VERSION,
        "unknown RDB version "
            + version
            + " (expected: Redis' 1 to "
            + LAST_REDIS_VERSION
            + ", or Valkey's "
            + VALKEY_VERSION
            + ")",
        offset);
  }
}
