package heartwood.lua.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a call to a native function. Arguments are numbered from 1, as in Lua's
 * messages; one that is missing reads as nil. The typed readers convert as Lua's own library does,
 * and raise its errors. Valid until the function returns.
 */
public final class Arguments {
  private final LuaState state;
  private final @Nullable Object[] source;
  private final int from;
  private final int count;

  Arguments(LuaState state, @Nullable Object[] source, int from, int count) {
    this.state = state;
    this.source = source;
    this.from = from;
    this.count = count;
  }

  public LuaState state() {
    return state;
  }

  public Meter meter() {
    return state.meter();
  }

  public int count() {
    return count;
  }

  public @Nullable Object get(int number) {
    return number <= count ? source[from + number - 1] : null;
  }

  /** Copies the arguments, starting at the given number, into a new array. */
  public @Nullable Object[] from(int number) {
    return number > count
        ? new @Nullable Object[0]
        : Arrays.copyOfRange(source, from + number - 1, from + count);
  }

  public boolean isAbsent(int number) {
    return get(number) == null;
  }

  /** The argument, which may be nil but must be there. */
  public @Nullable Object any(int number) {
    if (number > count) {
      throw error(number, "value expected");
    }
    return source[from + number - 1];
  }

  public LuaString string(int number) {
    Object value = get(number);
    if (value instanceof LuaString string) {
      return string;
    }
    LuaString string = Conversions.toLuaString(value, meter());
    if (string == null) {
      throw typeError(number, "string");
    }
    return string;
  }

  public LuaString string(int number, LuaString otherwise) {
    return isAbsent(number) ? otherwise : string(number);
  }

  public double number(int number) {
    Double value = Conversions.toNumber(get(number), meter());
    if (value == null) {
      throw typeError(number, "number");
    }
    return value;
  }

  /** Returns a numeric argument truncated to an integer. */
  public long integer(int number) {
    return Conversions.toLong(number(number));
  }

  public long integer(int number, long otherwise) {
    return isAbsent(number) ? otherwise : integer(number);
  }

  public LuaTable table(int number) {
    if (get(number) instanceof LuaTable table) {
      return table;
    }
    throw typeError(number, "table");
  }

  public LuaFunction function(int number) {
    if (get(number) instanceof LuaFunction function) {
      return function;
    }
    throw typeError(number, "function");
  }

  // ---- Errors ----

  public LuaError typeError(int number, String expected) {
    String actual = number > count ? "no value" : Conversions.typeName(get(number));
    return error(number, expected + " expected, got " + actual);
  }

  /** Creates an error of the form {@code bad argument #1 to 'name' (message)}. */
  public LuaError error(int number, String message) {
    Frame frame = state.frame();
    if (frame != null) {
      meter().steps(frame.pc / 8);
    }
    OperandNames.Name callee =
        frame != null && frame.natives == 1 ? OperandNames.ofCallee(frame) : null;
    String name = callee == null ? "?" : callee.name();
    int shown = number;
    if (callee != null && callee.kind().equals("method")) {
      shown--;
      if (shown == 0) {
        return error("calling '" + name + "' on bad self (" + message + ")");
      }
    }
    return error("bad argument #" + shown + " to '" + name + "' (" + message + ")");
  }

  /** Like {@link #error(String)}, but for a message supplied by a script. */
  public LuaError error(LuaString message) {
    return state.error(message, 1);
  }

  /** Creates an error that reports the position of the function's caller. */
  public LuaError error(String message) {
    return state.error(message, 1);
  }
}
