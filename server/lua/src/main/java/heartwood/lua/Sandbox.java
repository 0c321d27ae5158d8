package heartwood.lua;

import static java.util.Objects.requireNonNull;

import heartwood.lua.library.Functions;
import heartwood.lua.library.Libraries;
import heartwood.lua.library.Random;
import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.Numbered;
import heartwood.lua.runtime.SavedRun;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The environment in which every script starts: Lua's libraries and the host's functions, all
 * read-only. Each run gets its own table of globals, so it is cheap to start and cannot affect
 * later runs. Immutable; thread-safe.
 */
public final class Sandbox {
  /** The thread stack size needed to run any script. The deepest calls use at most half of it. */
  public static final int STACK_BYTES = 16 << 20;

  private final LuaTable globals = new LuaTable();
  private final LuaTable stringMetatable = new LuaTable();
  private final LuaTable globalsMetatable = new LuaTable();

  /**
   * How many shared values have been numbered for {@code tostring}. Their numbers are the same in
   * every run.
   */
  private int numbered;

  /**
   * @param host adds the host's functions and tables to the globals
   */
  public Sandbox(Consumer<Functions> host) {
    Libraries.addTo(globals);
    host.accept(new Functions(globals));
    stringMetatable.set("__index", globals.get(LuaString.of("string")));
    new Functions(globalsMetatable).add("__index", Sandbox::failOnUnknownGlobal);
    protect(stringMetatable);
    protect(globalsMetatable);
    protect(globals);
    globals.setMetatable(globalsMetatable);
  }

  /**
   * Makes a missing field of a global table an error, like a missing global. Must be called before
   * the sandbox is shared.
   */
  public Sandbox withStrictTable(String name) {
    ((LuaTable) requireNonNull(globals.get(LuaString.of(name)))).setMetatable(globalsMetatable);
    return this;
  }

  /** Recursively makes a table read-only, and numbers it and its contents for {@code tostring}. */
  private void protect(LuaTable table) {
    table.makeReadOnly();
    number(table);
    for (int slot = table.nextSlot(0); slot >= 0; slot = table.nextSlot(slot + 1)) {
      Object value = table.valueAt(slot);
      if (value instanceof LuaTable inner && !inner.isReadOnly()) {
        protect(inner);
      } else if (value instanceof Numbered other) {
        number(other);
      }
    }
  }

  private void number(Numbered value) {
    if (value.number() == 0) {
      value.setNumber(++numbered);
    }
  }

  /**
   * Starts an independent run. The host may set more globals, such as KEYS, before it calls a
   * script.
   *
   * @param seed the seed for {@code math.random}; Redis uses 0
   */
  public LuaState start(Meter meter, long seed) {
    LuaTable own = globals.copy();
    own.set("_G", own);
    own.makeReadOnly();
    return seeded(new LuaState(own, stringMetatable, meter, numbered), seed);
  }

  /** Like {@link #start}, but continues a saved run of this sandbox. */
  public LuaState resume(SavedRun saved, Meter meter, long seed) {
    return seeded(saved.resume(meter), seed);
  }

  private static LuaState seeded(LuaState state, long seed) {
    if (seed != 0) {
      Random random = new Random();
      random.seed(seed);
      state.attach(Random.class, random);
    }
    return state;
  }

  private static @Nullable Object failOnUnknownGlobal(Arguments call) {
    LuaString name = Conversions.toLuaString(call.get(2), call.meter());
    throw call.error(
        name == null
            ? "Second argument to luaProtectedTableError must be a string or number"
            : "Script attempted to access nonexistent global variable '"
                + call.meter().text(name)
                + "'");
  }
}
