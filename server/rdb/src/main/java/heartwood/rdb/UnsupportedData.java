package heartwood.rdb;

/**
 * Names and skips data that has no events: that of most modules, Redis' arrays, and {@link
 * NewerRecords}. Each method returns a description of what it has skipped. Stateless.
 */
final class UnsupportedData {
  private static final String NAME_LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final String MODULE_VALUE = "a value of the module type ";

  private UnsupportedData() {}

  static boolean isValue(int code, Dialect dialect) {
    return code == Codes.MODULE_PRE_GA
        || code == Codes.MODULE_2
        || (code == Codes.ARRAY && !dialect.isValkey())
        || NewerRecords.isValue(code, dialect);
  }

  static String skipValue(int code, Dialect dialect, RdbInput input) throws RdbException {
    if (NewerRecords.isValue(code, dialect)) {
      return NewerRecords.skipValue(code, input);
    }
    if (code == Codes.ARRAY) {
      skipArray(input);
      return "an array";
    }
    long moduleId = input.number();
    if (code == Codes.MODULE_PRE_GA) { // Only the module knows where such a value ends.
      throw failure(MODULE_VALUE + moduleName(moduleId), input.offset());
    }
    return skipModuleValue(moduleId, input);
  }

  static String skipModuleValue(long moduleId, RdbInput input) throws RdbException {
    new ModuleItems(input).skipRest();
    return MODULE_VALUE + moduleName(moduleId);
  }

  static String skipModuleAux(long moduleId, RdbInput input) throws RdbException {
    new ModuleItems(input).skipRest();
    return "data of the module type " + moduleName(moduleId);
  }

  static String skipKeyMetadata(RdbInput input) throws RdbException {
    for (long rest = input.count(); rest > 0; rest--) {
      input.bigEndian(4);
      new ModuleItems(input).skipRest();
    }
    return "key metadata of a module";
  }

  static String skipSlotImport(RdbInput input) throws RdbException {
    input.skipString();
    for (long rest = 2 * input.count(); rest > 0; rest--) {
      input.number();
    }
    return "an unfinished slot migration";
  }

  static RdbException failure(String what, long offset) {
    return new RdbException(RdbException.Kind.UNSUPPORTED, "unsupported data: " + what, offset);
  }

  /** An id has nine letters of six bits each, and then ten bits for a version. */
  static String moduleName(long id) {
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= 10; shift -= 6) {
      name.append(NAME_LETTERS.charAt((int) (id >>> shift) & 63));
    }
    return name.toString();
  }

  private static void skipArray(RdbInput input) throws RdbException {
    long count = input.count();
    if (input.number() != 0) {
      input.number(); // The index of the next insertion.
    }
    for (long i = 0; i < count; i++) {
      input.number(); // The element's index.
      long tag = input.number();
      if (tag == 0 || tag == 3) {
        input.skipString();
      } else if (tag == 1 || tag == 2) { // An integer or a double.
        input.bigEndian(8);
      } else {
        throw input.damaged("unknown array element tag " + tag);
      }
    }
  }
}
