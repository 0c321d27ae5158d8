package heartwood.lua.library;

import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.NativeFunction;
import org.jspecify.annotations.Nullable;

/** Fills a library's table. */
public final class Functions {
  private final LuaTable table;

  public Functions(LuaTable table) {
    this.table = table;
  }

  public Functions add(String name, NativeFunction.Body body) {
    return set(name, new NativeFunction(body));
  }

  public Functions set(String name, @Nullable Object value) {
    table.set(name, value);
    return this;
  }

  public LuaTable table() {
    return table;
  }
}
