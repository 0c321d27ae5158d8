package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Coroutine;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.NativeFunction;
import heartwood.lua.runtime.Values;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The {@code coroutine} library. */
final class CoroutineLibrary {
  private CoroutineLibrary() {}

  static LuaTable create() {
    return new Functions(new LuaTable())
        .add("create", CoroutineLibrary::newCoroutine)
        .add("resume", CoroutineLibrary::resume)
        .add("running", CoroutineLibrary::running)
        .add("status", call -> LuaString.of(status(coroutine(call))))
        .add("wrap", CoroutineLibrary::wrap)
        .add("yield", call -> call.state().suspend(call.from(1)))
        .table();
  }

  private static Coroutine newCoroutine(Arguments call) {
    if (!(call.get(1) instanceof LuaFunction function) || LuaState.isNative(function)) {
      throw call.error(1, "Lua function expected");
    }
    return call.state().newCoroutine(function);
  }

  private static Coroutine coroutine(Arguments call) {
    if (call.get(1) instanceof Coroutine coroutine) {
      return coroutine;
    }
    throw call.error(1, "coroutine expected");
  }

  private static String status(Coroutine coroutine) {
    return coroutine.status().name().toLowerCase(Locale.ROOT);
  }

  private static @Nullable Object running(Arguments call) {
    Coroutine current = call.state().currentCoroutine();
    return call.state().isMain(current) ? null : current;
  }

  private static Object resume(Arguments call) {
    Coroutine coroutine = coroutine(call);
    try {
      @Nullable Object[] results = resume(call.state(), coroutine, call.from(2));
      @Nullable Object[] values = new @Nullable Object[results.length + 1];
      values[0] = true;
      System.arraycopy(results, 0, values, 1, results.length);
      return Values.of(values);
    } catch (LuaError error) {
      return Values.of(false, error.value());
    }
  }

  private static @Nullable Object[] resume(
      LuaState state, Coroutine coroutine, @Nullable Object[] arguments) {
    if (coroutine.status() != Coroutine.Status.SUSPENDED) {
      throw LuaError.of("cannot resume " + status(coroutine) + " coroutine");
    }
    return state.resume(coroutine, arguments);
  }

  private static Object wrap(Arguments create) {
    Coroutine coroutine = newCoroutine(create);
    return new NativeFunction(
        call -> {
          try {
            return Values.of(resume(call.state(), coroutine, call.from(1)));
          } catch (LuaError error) {
            throw error.value() instanceof LuaString text ? call.error(text) : error;
          }
        },
        coroutine);
  }
}
