package heartwood.rdb;

/**
 * Whose codes an input uses. Redis and Valkey agree up to version 11. Both give a changed encoding
 * a new code, so a later version is read for as long as its records are known.
 */
enum Dialect {
  /** Up to version 14. */
  REDIS(Codes.ARRAY),

  /** Version 15 adds {@link HashTemplates}. */
  REDIS_15(Codes.GCRA),

  /** From version 16 on. It has {@link NewerRecords}, one of which takes the code of GCRA. */
  NEWER_REDIS(Codes.HASH_TMPL_ARRAY_REF),

  /** Version 80. */
  VALKEY(Codes.VALKEY_HASH_2),

  /** From version 81 on. It has {@link NewerRecords}. */
  NEWER_VALKEY(Codes.VALKEY_HASH_2);

  static final int REDIS_15_VERSION = 15;
  static final int VALKEY_VERSION = 80;

  /** The last type that {@link ValueReader} knows. */
  final int lastType;

  Dialect(int lastType) {
    this.lastType = lastType;
  }

  /**
   * @param isValkey decides only between the newer dialects
   */
  static Dialect of(int version, boolean isValkey, long offset) throws RdbException {
    if (version == 0) {
      throw unknownVersion(version, offset);
    } else if (version <= REDIS_15_VERSION) {
      return version == REDIS_15_VERSION ? REDIS_15 : REDIS;
    } else if (version == VALKEY_VERSION) {
      return VALKEY;
    }
    return isValkey ? NEWER_VALKEY : NEWER_REDIS;
  }

  static RdbException unknownVersion(int version, long offset) {
    return new RdbException(RdbException.Kind.VERSION, "unknown RDB version " + version, offset);
  }

  boolean isValkey() {
    return this == VALKEY || this == NEWER_VALKEY;
  }

  /** Whether only an import reads it. RESTORE would need a new cluster version for that. */
  boolean isNewer() {
    return this == NEWER_REDIS || this == NEWER_VALKEY;
  }

  boolean hasTemplates() {
    return this == REDIS_15 || this == NEWER_REDIS;
  }
}
