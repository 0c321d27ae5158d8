package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.NativeFunction;
import heartwood.lua.runtime.Values;
import org.jspecify.annotations.Nullable;

/** The {@code string} library. */
final class StringLibrary {
  private static final String SPECIAL = "^$*+?.([%-";

  private StringLibrary() {}

  static LuaTable create() {
    NativeFunction matches = new NativeFunction(StringLibrary::allMatches);
    return new Functions(new LuaTable())
        .add("byte", StringLibrary::bytes)
        .add("char", StringLibrary::ofBytes)
        .add("dump", StringLibrary::dump)
        .add("find", call -> find(call, true))
        .add("format", Format::format)
        .set("gfind", matches)
        .set("gmatch", matches)
        .add("gsub", StringLibrary::replaceAll)
        .add("len", call -> (double) call.string(1).length())
        .add("lower", StringLibrary::lower)
        .add("match", call -> find(call, false))
        .add("rep", StringLibrary::repeat)
        .add("reverse", StringLibrary::reverse)
        .add("sub", StringLibrary::substring)
        .add("upper", StringLibrary::upper)
        .table();
  }

  // ---- Bytes ----

  /**
   * Resolves a one-based position; a negative one counts from the end. Returns 0 if it is before
   * the start.
   */
  private static long position(long position, int length) {
    return position < 0 ? Math.max(0, position + length + 1) : position;
  }

  private static Object substring(Arguments call) {
    LuaString text = call.string(1);
    long start = Math.max(1, position(call.integer(2), text.length()));
    long end = Math.min(text.length(), position(call.integer(3, -1), text.length()));
    if (start > end) {
      return LuaString.EMPTY;
    }
    call.meter().string(end - start + 1);
    return text.substring((int) start - 1, (int) end);
  }

  private static Object bytes(Arguments call) {
    LuaString text = call.string(1);
    long first = position(call.integer(2, 1), text.length());
    long start = Math.max(1, first);
    long end = Math.min(text.length(), position(call.integer(3, first), text.length()));
    if (start > end) {
      return Values.NONE;
    }
    if (end - start + call.count() >= BaseLibrary.MAX_VALUES) {
      throw call.error("stack overflow (string slice too long)");
    }
    @Nullable Object[] values = new @Nullable Object[(int) (end - start + 1)];
    call.meter().steps(values.length / 8);
    for (int i = 0; i < values.length; i++) {
      values[i] = (double) text.byteAt((int) start - 1 + i);
    }
    return Values.of(values);
  }

  private static Object ofBytes(Arguments call) {
    byte[] bytes = new byte[call.count()];
    call.meter().string(bytes.length);
    for (int i = 0; i < bytes.length; i++) {
      long value = call.integer(i + 1);
      if (value < 0 || value > 255) {
        throw call.error(i + 1, "invalid value");
      }
      bytes[i] = (byte) value;
    }
    return LuaString.wrap(bytes);
  }

  private static Object dump(Arguments call) {
    call.function(1);
    throw call.error("unable to dump given function");
  }

  private static Object repeat(Arguments call) {
    LuaString text = call.string(1);
    long times = call.integer(2);
    if (times <= 0 || text.length() == 0) {
      return LuaString.EMPTY;
    }
    long length = times > Integer.MAX_VALUE ? Long.MAX_VALUE >> 1 : times * text.length();
    call.meter().string(length);
    byte[] bytes = new byte[(int) length];
    System.arraycopy(text.unsafeArray(), 0, bytes, 0, text.length());
    for (long done = text.length(); done < bytes.length; done *= 2) {
      int missing = (int) Math.min(done, bytes.length - done);
      System.arraycopy(bytes, 0, bytes, (int) done, missing);
    }
    return LuaString.wrap(bytes);
  }

  private static Object reverse(Arguments call) {
    LuaString text = call.string(1);
    byte[] bytes = copy(call, text);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) text.byteAt(bytes.length - 1 - i);
    }
    return LuaString.wrap(bytes);
  }

  private static Object lower(Arguments call) {
    byte[] bytes = copy(call, call.string(1));
    for (int i = 0; i < bytes.length; i++) {
      if (Characters.isUpper(bytes[i])) {
        bytes[i] = (byte) (bytes[i] + 32);
      }
    }
    return LuaString.wrap(bytes);
  }

  private static Object upper(Arguments call) {
    byte[] bytes = copy(call, call.string(1));
    for (int i = 0; i < bytes.length; i++) {
      if (Characters.isLower(bytes[i])) {
        bytes[i] = (byte) (bytes[i] - 32);
      }
    }
    return LuaString.wrap(bytes);
  }

  private static byte[] copy(Arguments call, LuaString text) {
    call.meter().string(text.length());
    call.meter().compute(text.length() / 8); // The caller changes each byte.
    return text.toArray();
  }

  // ---- Patterns ----

  private static @Nullable Object find(Arguments call, boolean wantsPlace) {
    LuaString text = call.string(1);
    LuaString pattern = call.string(2);
    long start = Math.max(0, position(call.integer(3, 1), text.length()) - 1);
    if (start > text.length()) {
      start = text.length();
    }
    if (wantsPlace && (Conversions.isTrue(call.get(4)) || isPlain(pattern, call.meter()))) {
      int found = indexOf(call, text, pattern, (int) start);
      return found < 0 ? null : Values.of(found + 1.0, (double) (found + pattern.length()));
    }
    boolean isAnchored = isAnchored(pattern);
    Matcher matcher = new Matcher(call, text, pattern);
    for (int s = (int) start; s <= text.length(); s++) {
      int end = matcher.match(s, isAnchored ? 1 : 0);
      if (end >= 0) {
        @Nullable Object[] captures = matcher.captures(!wantsPlace, s, end);
        return Values.of(wantsPlace ? withPlace(captures, s, end) : captures);
      }
      if (isAnchored) {
        break;
      }
    }
    return null;
  }

  private static @Nullable Object[] withPlace(@Nullable Object[] captures, int start, int end) {
    @Nullable Object[] values = new @Nullable Object[captures.length + 2];
    values[0] = start + 1.0;
    values[1] = (double) end;
    System.arraycopy(captures, 0, values, 2, captures.length);
    return values;
  }

  private static boolean isAnchored(LuaString pattern) {
    return pattern.length() > 0 && pattern.byteAt(0) == '^';
  }

  private static boolean isPlain(LuaString pattern, Meter meter) {
    meter.compute(2L * pattern.length());
    for (int i = 0; i < pattern.length(); i++) {
      if (SPECIAL.indexOf(pattern.byteAt(i)) >= 0) {
        return false;
      }
    }
    return true;
  }

  private static int indexOf(Arguments call, LuaString text, LuaString part, int from) {
    byte[] t = text.unsafeArray();
    byte[] p = part.unsafeArray();
    int compared = 0;
    for (int i = from; i <= t.length - p.length; i++) {
      int same = 0;
      while (same < p.length && t[i + same] == p[same]) {
        same++;
      }
      if (same == p.length) {
        chargeSearch(call, compared);
        call.meter().compute(same / 8);
        return i;
      }
      compared += same + 1;
      if (compared > 1 << 16) {
        chargeSearch(call, compared);
        compared = 0;
      }
    }
    chargeSearch(call, compared);
    return -1;
  }

  private static void chargeSearch(Arguments call, int compared) {
    call.meter().scan(compared);
    call.meter().compute(compared / 6);
  }

  private static Object allMatches(Arguments create) {
    LuaString text = create.string(1);
    LuaString pattern = create.string(2);
    int[] next = {0};
    return new NativeFunction(
        call -> {
          Matcher matcher = new Matcher(call, text, pattern);
          for (int s = next[0]; s <= text.length(); s++) {
            int end = matcher.match(s, 0);
            if (end >= 0) {
              next[0] = end == s ? end + 1 : end;
              return Values.of(matcher.captures(true, s, end));
            }
          }
          next[0] = text.length() + 1;
          return null;
        },
        text,
        pattern);
  }

  private static Object replaceAll(Arguments call) {
    LuaString text = call.string(1);
    LuaString pattern = call.string(2);
    Object replacement = call.get(3);
    LuaString template = Conversions.toLuaString(replacement, call.meter());
    if (template == null
        && !(replacement instanceof LuaTable)
        && !(replacement instanceof LuaFunction)) {
      throw call.error(3, "string/function/table expected");
    }
    long limit = call.integer(4, text.length() + 1L);
    boolean isAnchored = isAnchored(pattern);
    Matcher matcher = new Matcher(call, text, pattern);
    ByteBuilder result = new ByteBuilder(call.meter());
    int s = 0;
    int count = 0;
    while (count < limit) {
      int end = matcher.match(s, isAnchored ? 1 : 0);
      if (end >= 0) {
        count++;
        if (template != null) {
          fillIn(call, template, matcher, s, end, result);
        } else {
          result.append(replace(call, replacement, matcher, s, end));
        }
        result.releaseAllElse();
      }
      if (end > s) {
        s = end;
      } else if (s < text.length()) {
        result.append(text.byteAt(s));
        s++;
      } else {
        break;
      }
      if (isAnchored) {
        break;
      }
    }
    if (s < text.length()) {
      result.append(text.unsafeArray(), s, text.length());
    }
    return Values.of(result.toLuaString(), (double) count);
  }

  private static void fillIn(
      Arguments call, LuaString template, Matcher matcher, int start, int end, ByteBuilder to) {
    call.meter().compute(template.length() / 4);
    int i = 0;
    while (i < template.length()) {
      int c = template.byteAt(i++);
      if (c != '%') {
        to.append(c);
        continue;
      }
      int next = i < template.length() ? template.byteAt(i++) : 0;
      if (!Characters.isDigit(next)) {
        to.append(next);
      } else if (next == '0') {
        to.append(matcher.cut(start, end));
      } else {
        Object capture = matcher.capture(next - '1', start, end);
        to.append(
            capture instanceof LuaString string
                ? string
                : Conversions.text((Double) capture, call.meter()));
      }
    }
  }

  private static LuaString replace(
      Arguments call, @Nullable Object replacement, Matcher matcher, int start, int end) {
    Object value =
        replacement instanceof LuaTable
            ? call.state().operations().index(replacement, matcher.capture(0, start, end))
            : call.state().callForOne(replacement, matcher.captures(true, start, end));
    if (!Conversions.isTrue(value)) {
      return matcher.cut(start, end);
    }
    LuaString text = Conversions.toLuaString(value, call.meter());
    if (text == null) {
      throw call.error("invalid replacement value (a " + Conversions.typeName(value) + ")");
    }
    call.meter().hold(text.length()); // The script may no longer reach what its function returned.
    return text;
  }
}
