package heartwood.lua.library;

import heartwood.lua.runtime.LuaTable;

/** All libraries that Redis opens for its scripts. */
public final class Libraries {
  /**
   * The number of steps that {@code os.clock} counts as one second. Scripts cannot see a real
   * clock.
   */
  private static final double STEPS_PER_SECOND = 1e8;

  private Libraries() {}

  public static void addTo(LuaTable globals) {
    BaseLibrary.addTo(globals);
    new Functions(globals)
        .set("bit", BitLibrary.create())
        .set("cjson", JsonLibrary.create(true))
        .set("cmsgpack", MessagePackLibrary.create())
        .set("coroutine", CoroutineLibrary.create())
        .set("math", MathLibrary.create())
        .set("string", StringLibrary.create())
        .set("struct", StructLibrary.create())
        .set("table", TableLibrary.create())
        .set("os", os());
  }

  /** Replaces {@code cjson} by that of Redis 7. Logs of earlier releases need it. */
  public static Functions withOldJson(Functions globals) {
    return globals.set("cjson", JsonLibrary.create(false));
  }

  private static LuaTable os() {
    return new Functions(new LuaTable())
        .add("clock", call -> call.meter().stepsUsed() / STEPS_PER_SECOND)
        .table();
  }
}
