package heartwood.lua.library;

import heartwood.lua.library.JsonSettings.InvalidNumbers;
import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LightUserdata;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import org.jspecify.annotations.Nullable;

/** Writes a value as JSON. A table whose keys are all positive integers is a list. */
final class JsonEncoder {
  private final Arguments call;
  private final JsonSettings settings;
  private final boolean obeysArrayMark;
  private final ByteBuilder json;

  JsonEncoder(Arguments call, JsonSettings settings, boolean obeysArrayMark) {
    this.call = call;
    this.settings = settings;
    this.obeysArrayMark = obeysArrayMark;
    this.json = new ByteBuilder(call.meter());
  }

  LuaString encode(@Nullable Object value) {
    write(value, 0);
    return json.toLuaString();
  }

  private void write(@Nullable Object value, int depth) {
    call.meter().steps(1);
    call.meter().compute(4);
    if (value instanceof LuaString text) {
      text(text);
    } else if (value instanceof Double number) {
      number(number);
    } else if (value instanceof LuaTable table) {
      table(table, depth + 1);
    } else if (value instanceof Boolean) {
      json.append(value.toString());
    } else if (value == null || value == LightUserdata.NULL) {
      json.append("null");
    } else {
      throw error(value, "type not supported");
    }
  }

  private LuaError error(@Nullable Object value, String reason) {
    return call.error("Cannot serialise " + Conversions.typeName(value) + ": " + reason);
  }

  private void table(LuaTable table, int depth) {
    if (depth > Math.min(settings.maxEncodeDepth, JsonSettings.MAX_DEPTH)) {
      throw call.error("Cannot serialise, excessive nesting (" + depth + ")");
    }
    boolean isMarked = obeysArrayMark && JsonArrayMark.isOn(table);
    long length = isMarked ? table.length(call.meter()) : listLength(table);
    if (isMarked || length > 0) {
      list(table, length, depth);
    } else {
      object(table, depth);
    }
  }

  /** Returns the highest key, or -1 if the table is not a list or is too sparse. */
  private long listLength(LuaTable table) {
    double max = 0;
    long count = 0;
    for (int slot = table.firstSlot(call.meter()); slot >= 0; slot = table.nextSlot(slot + 1)) {
      call.meter().steps(1);
      if (!(table.keyAt(slot) instanceof Double key) || key < 1 || Math.floor(key) != key) {
        return -1;
      }
      max = Math.max(max, key);
      count++;
    }
    if (max > Integer.MAX_VALUE
        && call.state().attachment(LargeJsonKeys.class, () -> LargeJsonKeys.OBJECT)
            == LargeJsonKeys.OBJECT) {
      return -1;
    }
    if (settings.sparseRatio > 0
        && max > (double) count * settings.sparseRatio
        && max > settings.sparseSafe) {
      if (!settings.convertsSparseLists) {
        throw error(table, "excessively sparse array");
      }
      return -1;
    }
    return (long) max;
  }

  private void list(LuaTable table, long length, int depth) {
    json.append('[');
    for (long i = 1; i <= length; i++) {
      if (i > 1) {
        json.append(',');
      }
      write(table.get((double) i), depth);
    }
    json.append(']');
  }

  private void object(LuaTable table, int depth) {
    json.append('{');
    boolean isFirst = true;
    for (int slot = table.firstSlot(call.meter()); slot >= 0; slot = table.nextSlot(slot + 1)) {
      if (!isFirst) {
        json.append(',');
      }
      isFirst = false;
      Object key = table.keyAt(slot);
      if (key instanceof LuaString name) {
        text(name);
      } else if (key instanceof Double number) {
        json.append('"');
        number(number);
        json.append('"');
      } else {
        throw error(key, "table key must be a number or string");
      }
      json.append(':');
      write(table.valueAt(slot), depth);
    }
    json.append('}');
  }

  private void number(double number) {
    if (Double.isNaN(number) || Double.isInfinite(number)) {
      if (settings.encodesInvalidNumbers == InvalidNumbers.OFF) {
        throw error(number, "must not be NaN or Inf");
      } else if (settings.encodesInvalidNumbers == InvalidNumbers.NULL) {
        json.append("null");
        return;
      } else if (Double.isNaN(number)) {
        json.append("nan");
        return;
      }
    }
    call.meter().steps(number == (int) number ? 1 : Conversions.FRACTION_STEPS);
    Conversions.chargeDigits(number, call.meter());
    call.meter().compute(settings.precision == 14 ? 0 : Conversions.FRACTION_STEPS);
    json.append(
        settings.precision == 14
            ? call.meter().numberText().of(number)
            : call.meter().numberText().general(number, settings.precision, false));
  }

  private void text(LuaString text) {
    json.append('"');
    byte[] bytes = text.unsafeArray();
    call.meter().compute(bytes.length / 2);
    int plain = 0;
    for (int i = 0; i < bytes.length; i++) {
      String escape = escape(bytes[i]);
      if (escape != null) {
        json.append(bytes, plain, i).append(escape);
        plain = i + 1;
      }
    }
    json.append(bytes, plain, bytes.length).append('"');
  }

  private static @Nullable String escape(byte c) {
    if (c >= ' ' && c != '"' && c != '\\' && c != '/' && c != 127) {
      return null;
    }
    return switch (c) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '/' -> "\\/";
      case '\b' -> "\\b";
      case '\f' -> "\\f";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> c < 0 ? null : String.format("\\u%04x", c);
    };
  }
}
