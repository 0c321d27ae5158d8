package heartwood.lua.library;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LightUserdata;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Numbered;
import heartwood.lua.runtime.Traversal;
import heartwood.lua.runtime.Values;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/** The global functions: {@code pairs}, {@code pcall}, {@code tostring} and so on. */
final class BaseLibrary {
  private static final LuaString METATABLE = LuaString.of("__metatable");
  private static final LuaString TO_STRING = LuaString.of("__tostring");

  /**
   * The charge for compiling one byte of source. It roughly covers the size of the instructions and
   * the work of generating them.
   */
  private static final int BYTES_PER_SOURCE_BYTE = 16;

  /** The memory that the syntax tree and the compiler's buffers need for one byte of source. */
  private static final int COMPILER_BYTES_PER_SOURCE_BYTE = 96;

  private static final int SMALLEST_CHUNK_BYTES = 512;
  private static final int STEPS_PER_CHUNK = 200;
  private static final int STEPS_PER_BASE_NUMBER = 64;
  private static final int STEPS_PER_SOURCE_BYTE = 16;

  /** The maximum number of values in one call, matching Lua's stack limit. */
  static final int MAX_VALUES = 8000;

  private BaseLibrary() {}

  static void addTo(LuaTable globals) {
    new Functions(globals)
        .add("assert", BaseLibrary::requireTrue)
        .add("collectgarbage", BaseLibrary::collectGarbage)
        .add("error", BaseLibrary::error)
        .add("gcinfo", call -> (double) (call.meter().bytesUsed() >> 10))
        .add("getmetatable", BaseLibrary::getMetatable)
        .add("ipairs", call -> Values.of(Traversal.NEXT_ITEM, call.table(1), 0.0))
        .add("load", BaseLibrary::load)
        .add("loadstring", BaseLibrary::loadString)
        .set("next", Traversal.NEXT)
        .add("pairs", call -> Values.of(Traversal.NEXT, call.table(1), null))
        .add("pcall", BaseLibrary::protectedCall)
        .add("rawequal", BaseLibrary::rawEqual)
        .add("rawget", BaseLibrary::rawGet)
        .add("rawset", BaseLibrary::rawSet)
        .add("select", BaseLibrary::select)
        .add("setmetatable", BaseLibrary::setMetatable)
        .add("tonumber", BaseLibrary::toNumber)
        .add("tostring", call -> toText(call.state(), call.any(1)))
        .add("type", call -> LuaString.of(Conversions.typeName(call.any(1))))
        .add("unpack", BaseLibrary::unpack)
        .add("xpcall", BaseLibrary::callWithHandler)
        .set("_VERSION", LuaString.of("Lua 5.1"));
  }

  // ---- Errors ----

  private static @Nullable Object requireTrue(Arguments call) {
    if (!Conversions.isTrue(call.any(1))) {
      throw call.error(call.string(2, LuaString.of("assertion failed!")));
    }
    return Values.of(call.from(1));
  }

  private static Object error(Arguments call) {
    Object value = call.get(1);
    int level = (int) call.integer(2, 1);
    LuaString text = value instanceof Double ? Conversions.toLuaString(value, call.meter()) : null;
    if (value instanceof LuaString string) {
      text = string;
    }
    throw text == null || level <= 0 ? call.state().error(value) : call.state().error(text, level);
  }

  private static Object protectedCall(Arguments call) {
    Object function = call.any(1);
    return call.state().protect(() -> call.state().call(function, call.from(2)), LuaError::value);
  }

  private static Object callWithHandler(Arguments call) {
    Object handler = call.any(2);
    return call.state()
        .protect(
            () -> call.state().call(call.get(1)),
            error -> call.state().callForOne(handler, error.value()));
  }

  // ---- Tables ----

  private static @Nullable Object getMetatable(Arguments call) {
    LuaTable metatable = call.state().operations().metatable(call.any(1));
    if (metatable == null) {
      return null;
    }
    Object shown = metatable.get(METATABLE);
    return shown == null ? metatable : shown;
  }

  private static Object setMetatable(Arguments call) {
    LuaTable table = call.table(1);
    Object metatable = call.get(2);
    if (call.count() < 2 || (metatable != null && !(metatable instanceof LuaTable))) {
      throw call.error(2, "nil or table expected");
    }
    if (call.state().operations().metamethod(table, METATABLE) != null) {
      throw call.error("cannot change a protected metatable");
    }
    call.state().operations().requireWritable(table);
    table.setMetatable((LuaTable) metatable);
    return table;
  }

  private static Object rawEqual(Arguments call) {
    call.meter().find(call.any(1));
    return Conversions.rawEquals(call.get(1), call.any(2));
  }

  private static @Nullable Object rawGet(Arguments call) {
    call.meter().find(call.any(2));
    return call.table(1).get(call.get(2));
  }

  private static Object rawSet(Arguments call) {
    LuaTable table = call.table(1);
    call.meter().find(call.any(2));
    call.any(3);
    call.state().operations().rawSet(table, call.get(2), call.get(3));
    return table;
  }

  private static Object unpack(Arguments call) {
    LuaTable table = call.table(1);
    long first = call.integer(2, 1);
    long last = call.isAbsent(3) ? table.length(call.meter()) : call.integer(3);
    if (first > last) {
      return Values.NONE;
    }
    long count = last - first + 1;
    if (count <= 0 || count + call.count() > MAX_VALUES) {
      throw call.error("too many results to unpack");
    }
    call.meter().steps(count / 8);
    long inHash = first < 1 ? count : Math.max(0, Math.min(count, last - table.arraySize()));
    int lookup = table.stepsPerMove() - 1;
    call.meter().compute((count - 1) * lookup / 2, inHash * lookup);
    @Nullable Object[] values = new @Nullable Object[(int) count];
    for (int i = 0; i < count; i++) {
      values[i] = table.get((double) (first + i));
    }
    return Values.of(values);
  }

  private static Object select(Arguments call) {
    if (call.get(1) instanceof LuaString text && text.length() > 0 && text.byteAt(0) == '#') {
      return (double) (call.count() - 1);
    }
    long number = call.integer(1);
    if (number < 0) {
      number += call.count();
    } else if (number > call.count()) {
      number = call.count();
    }
    if (number < 1) {
      throw call.error(1, "index out of range");
    }
    return Values.of(call.from((int) number + 1));
  }

  // ---- Conversions ----

  static @Nullable Object toText(LuaState state, @Nullable Object value) {
    Object handler = state.operations().metamethod(value, TO_STRING);
    if (handler != null) {
      return state.callForOne(handler, value);
    }
    LuaString text = Conversions.toLuaString(value, state.meter());
    if (text != null) {
      return text;
    } else if (value == null || value instanceof Boolean) {
      return LuaString.of(value == null ? "nil" : value.toString());
    } else if (value instanceof Numbered numbered) {
      return LuaString.of(Conversions.typeName(value) + ": " + state.address(numbered));
    }
    return LuaString.of("userdata: " + (value instanceof LightUserdata data ? data.text() : "?"));
  }

  private static @Nullable Object toNumber(Arguments call) {
    int base = (int) call.integer(2, 10);
    if (base == 10) {
      return Conversions.toNumber(call.any(1), call.meter());
    }
    LuaString text = call.string(1);
    if (base < 2 || base > 36) {
      throw call.error(2, "base out of range");
    }
    call.meter().steps(text.length() / 4);
    long units = STEPS_PER_BASE_NUMBER + (long) text.length();
    call.meter().compute(units, units + STEPS_PER_BASE_NUMBER);
    return IntegerText.parse(call.meter().text(text), base);
  }

  // ---- Chunks ----

  private static Object loadString(Arguments call) {
    LuaString source = call.string(1);
    return compile(call.state(), source, call.meter().text(call.string(2, source)));
  }

  private static Object load(Arguments call) {
    LuaFunction reader = call.function(1);
    ByteArrayOutputStream source = new ByteArrayOutputStream();
    while (true) {
      Object piece = call.state().callForOne(reader);
      if (piece == null || (piece instanceof LuaString last && last.length() == 0)) {
        break;
      }
      LuaString text = Conversions.toLuaString(piece, call.meter());
      if (text == null) {
        return Values.of(null, call.error("reader function must return a string").value());
      }
      call.meter().string(text.length());
      call.meter().hold(2L * text.length()); // The buffer doubles, and is copied at the end.
      source.writeBytes(text.unsafeArray());
    }
    String name = call.meter().text(call.string(2, LuaString.of("=(load)")));
    return compile(call.state(), LuaString.wrap(source.toByteArray()), name);
  }

  private static Object compile(LuaState state, LuaString source, String name) {
    state.meter().steps(source.length());
    long units = (long) STEPS_PER_SOURCE_BYTE * source.length();
    state.meter().compute(STEPS_PER_CHUNK + units, STEPS_PER_CHUNK + units / 2);
    state.meter().allocate((long) BYTES_PER_SOURCE_BYTE * source.length());
    state.meter().requireFree((long) COMPILER_BYTES_PER_SOURCE_BYTE * source.length());
    state.meter().expect(SMALLEST_CHUNK_BYTES + (long) BYTES_PER_SOURCE_BYTE * source.length());
    try {
      return state.load(
          LuaCompiler.compile(
              ChunkNames.of(name, ChunkNames.RUNNING),
              ChunkNames.of(name, ChunkNames.COMPILING),
              source.unsafeArray()));
    } catch (LuaError error) {
      return Values.of(null, error.value());
    }
  }

  /**
   * Implements {@code collectgarbage} without collecting anything. It responds as if a collection
   * had just finished.
   */
  private static Object collectGarbage(Arguments call) {
    String option = call.meter().text(call.string(1, LuaString.of("collect")));
    return switch (option) {
      case "collect", "stop", "restart" -> 0.0;
      case "count" -> call.meter().bytesUsed() / 1024.0;
      case "step" -> true;
      case "setpause", "setstepmul" -> 200.0;
      default -> throw call.error(1, "invalid option '" + option + "'");
    };
  }
}
