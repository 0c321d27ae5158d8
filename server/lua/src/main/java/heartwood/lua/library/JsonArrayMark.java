package heartwood.lua.library;

import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;

/**
 * The metatable that makes {@code cjson} encode a table as an array, even if it is empty. All
 * arrays of a run share one, because the memory of read-only tables is not counted. Confined to its
 * run.
 */
final class JsonArrayMark {
  private static final LuaString FIELD = LuaString.of("__is_cjson_array");

  private final LuaTable metatable = new LuaTable();

  private JsonArrayMark() {
    metatable.set(FIELD, true);
    metatable.makeReadOnly();
  }

  static void addTo(LuaTable array, LuaState state) {
    array.setMetatable(state.attachment(JsonArrayMark.class, JsonArrayMark::new).metatable);
  }

  /** A script's own metatable may have the field too. */
  static boolean isOn(LuaTable table) {
    LuaTable metatable = table.metatable();
    Object mark = metatable == null ? null : metatable.get(FIELD);
    return mark != null && !mark.equals(false);
  }
}
