package heartwood.lua.runtime;

/** The keys of metatables. */
final class Events {
  static final LuaString INDEX = LuaString.of("__index");
  static final LuaString NEW_INDEX = LuaString.of("__newindex");
  static final LuaString CALL = LuaString.of("__call");
  static final LuaString EQUAL = LuaString.of("__eq");
  static final LuaString LESS = LuaString.of("__lt");
  static final LuaString AT_MOST = LuaString.of("__le");
  static final LuaString CONCAT = LuaString.of("__concat");
  static final LuaString NEGATE = LuaString.of("__unm");
  private static final LuaString[] ARITHMETIC = {
    LuaString.of("__add"),
    LuaString.of("__sub"),
    LuaString.of("__mul"),
    LuaString.of("__div"),
    LuaString.of("__mod"),
    LuaString.of("__pow")
  };

  private Events() {}

  static LuaString arithmetic(int op) {
    return ARITHMETIC[op - Opcode.ADD];
  }
}
