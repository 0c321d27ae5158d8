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

  // Only a meter that counts held bytes uses the following sizes.

  /** A boxed double. */
  static final int NUMBER = 24;

  /** The header of a Java array. */
  static final int ARRAY = 16;

  static final int INDEX_SLOT = 4;
  static final int CELL = 16;
  static final int NATIVE_FUNCTION = 64;
  static final int PROTOTYPE = 224;

  /** An instruction and its line number. */
  static final int INSTRUCTION = 12;

  /** The name and scope of a local variable, without the characters. */
  static final int LOCAL = 80;

  /** What a measurement needs to remember one shared object. */
  static final int IDENTITY_ENTRY = 32;

  /** The most that a native function may create for its result without charging for it. */
  static final int SMALL_RESULT = 192;

  private Sizes() {}
}
