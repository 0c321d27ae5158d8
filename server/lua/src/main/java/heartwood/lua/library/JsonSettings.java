package heartwood.lua.library;

/** The {@code cjson} settings that a script can change for its own run. */
final class JsonSettings {
  /** How to encode infinity and NaN, which JSON cannot represent. */
  enum InvalidNumbers {
    OFF,
    ON,
    NULL
  }

  static final int MAX_DEPTH = 1000;

  boolean convertsSparseLists;
  int sparseRatio = 2;
  int sparseSafe = 10;
  int maxEncodeDepth = MAX_DEPTH;
  int maxDecodeDepth = MAX_DEPTH;
  int precision = 14;
  boolean keepsBuffer = true;
  InvalidNumbers encodesInvalidNumbers = InvalidNumbers.OFF;
  boolean decodesInvalidNumbers = true;
  boolean marksArrays;
}
