package heartwood.engine.command.script;

import heartwood.engine.keyspace.script.FunctionLibraries.Definition;
import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Values;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The functions that one run of a library's code registers with {@code redis.register_function}.
 * Confined to the thread of that run.
 */
final class Registrations {
  private static final String CALL = "redis.register_function";

  /** The Java objects that describe a function. */
  private static final int BYTES_A_FUNCTION = 200;

  /**
   * @param description the script's own string, which the run keeps
   */
  record Registered(String name, LuaFunction callback, int flags, @Nullable LuaString description) {
    Definition definition() {
      return new Definition(name, flags, description == null ? null : description.unsafeArray());
    }
  }

  private final Map<String, Registered> byName = new LinkedHashMap<>();

  /** Lets the meter reach what the functions hold. */
  private final LuaTable kept;

  private boolean isClosed;

  Registrations(LuaState state) {
    kept = state.meter().table();
    state.keep(kept);
    state.attach(Registrations.class, this);
  }

  /** Ends the registration, when the library's code has returned. */
  void close() {
    isClosed = true;
  }

  Collection<Registered> all() {
    return byName.values();
  }

  @Nullable Registered find(String name) {
    return byName.get(name.toLowerCase(Locale.ROOT));
  }

  /** redis.register_function(name, callback), or with one table of named arguments. */
  static Object register(Arguments call) {
    Registrations own =
        call.state().attachment(Registrations.class, () -> new Registrations(call.state()));
    if (own.isClosed) {
      throw fault(call, CALL + " can only be called on FUNCTION LOAD command");
    }
    if (call.count() < 1 || call.count() > 2) {
      throw fault(call, "wrong number of arguments to " + CALL);
    }
    own.add(call, call.count() == 1 ? named(call) : positional(call));
    return Values.NONE;
  }

  private void add(Arguments call, Registered function) {
    String fault = LibraryHeader.faultOf(function.name());
    if (fault != null) {
      throw RedisLibrary.raised(call, fault);
    }
    if (byName.putIfAbsent(function.name().toLowerCase(Locale.ROOT), function) != null) {
      throw fault(call, "Function already exists in the library");
    }
    // The filler stands for this class's own objects, which the meter cannot reach.
    int ownBytes = BYTES_A_FUNCTION + 2 * function.name().length();
    call.meter().allocate(2L * ownBytes);
    LuaString filler = LuaString.wrap(new byte[ownBytes]);
    kept.set(byName.size(), LuaTable.listOf(function.callback(), filler, function.description()));
  }

  private static Registered positional(Arguments call) {
    String name = text(call, call.get(1), "first argument to " + CALL);
    if (!(call.get(2) instanceof LuaFunction callback)) {
      throw fault(call, "second argument to " + CALL + " must be a function");
    }
    return new Registered(name, callback, 0, null);
  }

  private static Registered named(Arguments call) {
    if (!(call.get(1) instanceof LuaTable table)) {
      throw fault(
          call,
          "calling "
              + CALL
              + " with a single argument is only applicable to Lua table (representing named arguments).");
    }
    String name = null;
    LuaFunction callback = null;
    LuaString description = null;
    int flags = 0;
    for (int slot = table.nextSlot(0); slot >= 0; slot = table.nextSlot(slot + 1)) {
      LuaString key = Conversions.toLuaString(table.keyAt(slot), call.meter());
      if (key == null) {
        throw fault(call, "named argument key given to " + CALL + " is not a string");
      }
      Object value = table.valueAt(slot);
      switch (call.meter().text(key).toLowerCase(Locale.ROOT)) {
        case "function_name" -> name = text(call, value, "function_name argument given to " + CALL);
        case "description" ->
            description = string(call, value, "description argument given to " + CALL);
        case "flags" -> flags = flags(call, value);
        case "callback" -> callback = callback(call, value);
        default -> throw fault(call, "unknown argument given to " + CALL);
      }
    }
    if (name == null) {
      throw fault(call, CALL + " must get a function name argument");
    }
    if (callback == null) {
      throw fault(call, CALL + " must get a callback argument");
    }
    return new Registered(name, callback, flags, description);
  }

  private static LuaFunction callback(Arguments call, @Nullable Object value) {
    if (value instanceof LuaFunction function) {
      return function;
    }
    throw fault(call, "callback argument given to " + CALL + " must be a function");
  }

  private static int flags(Arguments call, @Nullable Object value) {
    if (!(value instanceof LuaTable names)) {
      throw fault(
          call, "flags argument to " + CALL + " must be a table representing function flags");
    }
    int flags = 0;
    for (int i = 1; names.get(i) != null; i++) {
      call.meter().steps(10);
      int bit =
          names.get(i) instanceof LuaString name
              ? Script.FLAGS.indexOf(call.meter().text(name).toLowerCase(Locale.ROOT))
              : -1;
      if (bit < 0) {
        throw fault(call, "unknown flag given");
      }
      flags |= 1 << bit;
    }
    return flags;
  }

  private static String text(Arguments call, @Nullable Object value, String what) {
    return call.meter().text(string(call, value, what));
  }

  private static LuaString string(Arguments call, @Nullable Object value, String what) {
    LuaString string = Conversions.toLuaString(value, call.meter());
    if (string == null) {
      throw fault(call, what + " must be a string");
    }
    call.meter().scan(string.length());
    return string;
  }

  private static LuaError fault(Arguments call, String message) {
    return RedisLibrary.raised(call, "ERR " + message);
  }
}
