package heartwood.engine.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.LogText;
import heartwood.engine.keyspace.Keyspace;
import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether Redis or Valkey loads a function library. They give its top-level code only the
 * global {@code redis}, and Valkey also {@code server}. So the check runs that code without the
 * other globals. Stateless.
 */
public final class LibraryPortability {
  private LibraryPortability() {}

  /**
   * Why the server would refuse a stored library, or null if it loads it. Call it on a {@link
   * ScriptThread}.
   */
  public static @Nullable String faultOf(byte[] code, boolean isForValkey, Keyspace keyspace) {
    if (!new String(code, 0, Script.endOfFirstLine(code), ISO_8859_1).matches("[ -~\t\r]*")) {
      return "its first line has white space other than blanks and tabs";
    }
    Script library = Script.compileLibrary(code);
    try (ScriptBudget budget = ScriptBudget.open(keyspace)) {
      LuaState state = RedisLibrary.forLibraries(keyspace).start(budget.meter(), 0);
      keepOnly(state.globals(), isForValkey ? List.of("redis", "server") : List.of("redis"));
      var unused = new Registrations(state); // It attaches itself to the state.
      LuaFunction topLevel = state.load(library.body());
      state.keep(topLevel);
      state.call(topLevel);
      return null;
    } catch (LuaError e) {
      return "outside its functions it may use only the global redis ("
          + LogText.printable(String.valueOf(e.getMessage()))
          + ")";
    } catch (BudgetExceededException e) {
      return "its top-level code is too costly to check";
    }
  }

  private static void keepOnly(LuaTable globals, List<String> names) {
    List<Object> others = new ArrayList<>();
    for (int slot = globals.nextSlot(0); slot >= 0; slot = globals.nextSlot(slot + 1)) {
      if (!names.contains(globals.keyAt(slot).toString())) {
        others.add(globals.keyAt(slot));
      }
    }
    others.forEach(name -> globals.set(name, null));
  }
}
