package heartwood.lua.library;

import heartwood.lua.library.JsonSettings.InvalidNumbers;
import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.LightUserdata;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Values;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The {@code cjson} library. Settings that a script changes last only until its run ends. */
final class JsonLibrary {
  /**
   * Finds the settings for a call. They belong either to the run or to this instance of the
   * library.
   */
  private final Function<Arguments, JsonSettings> settings;

  private final boolean hasArrayMark;

  private JsonLibrary(Function<Arguments, JsonSettings> settings, boolean hasArrayMark) {
    this.settings = settings;
    this.hasArrayMark = hasArrayMark;
  }

  static LuaTable create(boolean hasArrayMark) {
    return new JsonLibrary(
            call -> call.state().attachment(JsonSettings.class, JsonSettings::new), hasArrayMark)
        .table();
  }

  private LuaTable table() {
    Functions functions = new Functions(new LuaTable());
    if (hasArrayMark) {
      functions.add("decode_array_with_array_mt", this::decodeArrayWithArrayMt);
    }
    return functions
        .add("decode", this::decode)
        .add("decode_invalid_numbers", this::decodeInvalidNumbers)
        .add("decode_max_depth", this::decodeMaxDepth)
        .add("encode", this::encode)
        .add("encode_invalid_numbers", this::encodeInvalidNumbers)
        .add("encode_keep_buffer", this::encodeKeepBuffer)
        .add("encode_max_depth", this::encodeMaxDepth)
        .add("encode_number_precision", this::encodeNumberPrecision)
        .add("encode_sparse_array", this::encodeSparseArray)
        .add("new", this::newLibrary)
        .set("null", LightUserdata.NULL)
        .set("_NAME", LuaString.of("cjson"))
        .set("_VERSION", LuaString.of("2.1.0"))
        .table();
  }

  private Object newLibrary(Arguments call) {
    JsonSettings own = new JsonSettings();
    call.meter().allocate(2000);
    call.meter().compute(400);
    return new JsonLibrary(any -> own, hasArrayMark).table();
  }

  private Object encode(Arguments call) {
    requireOne(call);
    return new JsonEncoder(call, settings.apply(call), hasArrayMark).encode(call.get(1));
  }

  private Object decode(Arguments call) {
    requireOne(call);
    return new JsonDecoder(call, settings.apply(call), call.string(1)).decode();
  }

  private static void requireOne(Arguments call) {
    if (call.count() != 1) {
      throw call.error(1, "expected 1 argument");
    }
  }

  // ---- Settings: each function updates a setting and returns its new value ----

  private static void requireAtMost(Arguments call, int count) {
    if (call.count() > count) {
      throw call.error(count + 1, "found too many arguments");
    }
  }

  private static int integer(Arguments call, int number, int current, int min, int max) {
    if (call.isAbsent(number)) {
      return current;
    }
    long value = call.integer(number);
    if (value < min || value > max) {
      throw call.error(number, "expected integer between " + min + " and " + max);
    }
    return (int) value;
  }

  private static boolean truth(Arguments call, boolean current) {
    Object value = call.get(1);
    if (value == null) {
      return current;
    }
    return value instanceof Boolean truth ? truth : option(call, "off", "on").equals("on");
  }

  private static String option(Arguments call, String... options) {
    String text = call.meter().text(call.string(1));
    if (List.of(options).contains(text)) {
      return text;
    }
    throw call.error(1, "invalid option '" + text + "'");
  }

  private Object encodeSparseArray(Arguments call) {
    requireAtMost(call, 3);
    JsonSettings set = settings.apply(call);
    set.convertsSparseLists = truth(call, set.convertsSparseLists);
    set.sparseRatio = integer(call, 2, set.sparseRatio, 0, Integer.MAX_VALUE);
    set.sparseSafe = integer(call, 3, set.sparseSafe, 0, Integer.MAX_VALUE);
    return Values.of(set.convertsSparseLists, (double) set.sparseRatio, (double) set.sparseSafe);
  }

  private Object encodeMaxDepth(Arguments call) {
    requireAtMost(call, 1);
    JsonSettings set = settings.apply(call);
    set.maxEncodeDepth = integer(call, 1, set.maxEncodeDepth, 1, Integer.MAX_VALUE);
    return (double) set.maxEncodeDepth;
  }

  private Object decodeMaxDepth(Arguments call) {
    requireAtMost(call, 1);
    JsonSettings set = settings.apply(call);
    set.maxDecodeDepth = integer(call, 1, set.maxDecodeDepth, 1, Integer.MAX_VALUE);
    return (double) set.maxDecodeDepth;
  }

  private Object encodeNumberPrecision(Arguments call) {
    requireAtMost(call, 1);
    JsonSettings set = settings.apply(call);
    set.precision = integer(call, 1, set.precision, 1, 14);
    return (double) set.precision;
  }

  private Object encodeKeepBuffer(Arguments call) {
    requireAtMost(call, 1);
    JsonSettings set = settings.apply(call);
    set.keepsBuffer = truth(call, set.keepsBuffer);
    return set.keepsBuffer;
  }

  private Object decodeArrayWithArrayMt(Arguments call) {
    requireAtMost(call, 1);
    JsonSettings set = settings.apply(call);
    set.marksArrays = truth(call, set.marksArrays);
    return set.marksArrays;
  }

  private Object decodeInvalidNumbers(Arguments call) {
    requireAtMost(call, 1);
    JsonSettings set = settings.apply(call);
    set.decodesInvalidNumbers = truth(call, set.decodesInvalidNumbers);
    return set.decodesInvalidNumbers;
  }

  private Object encodeInvalidNumbers(Arguments call) {
    requireAtMost(call, 1);
    JsonSettings set = settings.apply(call);
    Object value = call.get(1);
    if (value instanceof Boolean truth) {
      set.encodesInvalidNumbers = truth ? InvalidNumbers.ON : InvalidNumbers.OFF;
    } else if (value != null) {
      set.encodesInvalidNumbers =
          InvalidNumbers.valueOf(option(call, "off", "on", "null").toUpperCase(Locale.ROOT));
    }
    InvalidNumbers now = set.encodesInvalidNumbers;
    return now == InvalidNumbers.NULL
        ? LuaString.of(now.name().toLowerCase(Locale.ROOT))
        : (Object) (now == InvalidNumbers.ON);
  }
}
