package heartwood.lua.runtime;

/**
 * The bytes charged for each kind of value. These are fixed approximations of JVM sizes, not
 * measurements.
 */
final class Sizes {
  static final int STRING = 40;
  static final int TABLE = 64;
  static final int ARRAY_SLOT = 8;
  static final int HASH_SLOT = 24;
  static final int FUNCTION = 32;
  static final int CAPTURE = 24;
  static final int COROUTINE = 128;
  static final int FRAME = 80;

  private Sizes() {}
}
