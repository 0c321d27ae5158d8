package heartwood.rdb;

/** Whose codes an input uses. Redis and Valkey agree up to version 11. */
enum Dialect {
  /** Up to version 14. */
  REDIS(Codes.ARRAY),

  /** Version 15 adds {@link HashTemplates}. */
  REDIS_15(Codes.GCRA),

  VALKEY(Codes.VALKEY_HASH_2);

  static final int LAST_REDIS_VERSION = 15;
  static final int VALKEY_VERSION = 80;

  final int lastType;

  Dialect(int lastType) {
    this.lastType = lastType;
  }

  static Dialect of(int version, long offset) throws RdbException {
    if (version >= 1 && version <= LAST_REDIS_VERSION) {
      return version == LAST_REDIS_VERSION ? REDIS_15 : REDIS;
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
