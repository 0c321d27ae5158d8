package heartwood.lua;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.library.Libraries;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.Prototype;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Our interpreter with globals that a program may change, as lua5.1 has them. */
final class OurLua implements Lua {
  private static final Prototype RUNNER =
      LuaCompiler.compile("runner", bytes(Lua.resource("runner.lua")));

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  @Override
  public String run(String program) {
    LuaTable globals = new LuaTable();
    Libraries.addTo(globals);
    globals.set("_G", globals);
    LuaTable strings = new LuaTable();
    strings.set("__index", globals.get(LuaString.of("string")));
    Meter meter = new Meter(1_000_000_000L, 2_000_000_000L);
    LuaState state = new LuaState(globals, strings, meter, 0);
    Object runner = state.callForOne(state.load(RUNNER));
    Object answer = state.callForOne(runner, LuaString.wrap(bytes(program)));
    return new String(
        ((LuaString) Objects.requireNonNull(answer)).toArray(), StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() {}
}
