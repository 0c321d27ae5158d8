package heartwood.rdb;

/**
 * The module type {@code ReJSON-RL}, in which RedisJSON and valkey-json store a document.
 * Stateless.
 *
 * <pre>
 *   module id │ 5 │ string │ 0
 * </pre>
 *
 * The id's low ten bits are the encoding. The string is JSON text in encoding 3, and {@link Cbor}
 * in encoding 4.
 */
final class JsonEncoding {
  private static final long NAME = 0x45e25238df912c00L;
  static final long ENCODING_BITS = 0x3ff;
  static final long TEXT_ID = NAME | 3;
  private static final long CBOR_ID = NAME | 4;

  static final int STRING_ITEM = 5;
  static final int END_OF_ITEMS = 0;

  private JsonEncoding() {}

  static boolean isJson(long moduleId) {
    return (moduleId & ~ENCODING_BITS) == NAME;
  }

  static boolean canRead(long moduleId) {
    return moduleId == TEXT_ID || moduleId == CBOR_ID;
  }

  /** Skips a module's value that cannot be read, and describes it. */
  static String skipOther(long moduleId, RdbInput input) throws RdbException {
    String what = UnsupportedData.skipModuleValue(moduleId, input);
    return isJson(moduleId) ? what + " in encoding " + (moduleId & ENCODING_BITS) : what;
  }

  static void read(long moduleId, RdbInput input, ValueVisitor visitor) throws RdbException {
    visitor.begin(ValueType.JSON);
    requireItem(input, STRING_ITEM);
    byte[] text =
        moduleId == TEXT_ID
            ? input.string()
            : new Cbor(input.block("CBOR document"), input.memory()).toJson();
    requireItem(input, END_OF_ITEMS);
    visitor.document(text);
    visitor.end();
  }

  private static void requireItem(RdbInput input, int expected) throws RdbException {
    long found = input.number();
    if (found != expected) {
      throw input.damaged(
          "module opcode " + found + " in a JSON document (expected: " + expected + ")");
    }
  }
}
