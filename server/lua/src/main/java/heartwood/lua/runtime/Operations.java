package heartwood.lua.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Implements the operators, including conversions, metamethods and errors. An {@code operand}
 * parameter locates a value in the current instruction, so that error messages can name it. It is
 * -1 if the value is not an operand.
 */
public final class Operations {
  /** The maximum number of metatables that one access may go through. */
  private static final int MAX_CHAIN = 100;

  private static final int NO_OPERAND = -1;

  private static final int POWER_STEPS = 48;

  private final LuaState state;

  Operations(LuaState state) {
    this.state = state;
  }

  // ---- Tables ----

  public @Nullable Object index(@Nullable Object indexed, @Nullable Object key) {
    return index(indexed, key, NO_OPERAND);
  }

  @Nullable Object index(@Nullable Object indexed, @Nullable Object key, int operand) {
    state.meter().compute(2);
    Object value = indexed;
    for (int i = 0; i < MAX_CHAIN; i++) {
      Object handler;
      if (value instanceof LuaTable table) {
        Object found = table.get(key);
        LuaTable metatable = table.metatable();
        if (found != null || metatable == null) {
          return found;
        }
        handler = metatable.get(Events.INDEX);
        if (handler == null) {
          return null;
        }
      } else {
        handler = metamethod(value, Events.INDEX);
        if (handler == null) {
          throw typeError("index", value, i == 0 ? operand : NO_OPERAND);
        }
      }
      if (handler instanceof LuaFunction) {
        return state.callForOne(handler, value, key);
      }
      chargeHop(key);
      value = handler;
    }
    throw state.fault("loop in gettable");
  }

  void setIndex(
      @Nullable Object indexed, @Nullable Object key, @Nullable Object value, int operand) {
    Object target = indexed;
    for (int i = 0; i < MAX_CHAIN; i++) {
      Object handler;
      if (target instanceof LuaTable table) {
        LuaTable metatable = table.metatable();
        handler =
            metatable == null || table.get(key) != null ? null : metatable.get(Events.NEW_INDEX);
        if (handler == null) {
          rawSet(table, key, value);
          return;
        }
      } else {
        handler = metamethod(target, Events.NEW_INDEX);
        if (handler == null) {
          throw typeError("index", target, i == 0 ? operand : NO_OPERAND);
        }
      }
      if (handler instanceof LuaFunction) {
        state.callForOne(handler, target, key, value);
        return;
      }
      chargeHop(key);
      target = handler;
    }
    throw state.fault("loop in settable");
  }

  /** Charges for looking up a key again, in the next table of a chain. */
  private void chargeHop(@Nullable Object key) {
    state.meter().compute(key instanceof LuaString text ? 4 + text.length() / 32 : 4);
  }

  /**
   * Sets a value for a script without calling metamethods. Checks that the write is allowed, and
   * charges for it.
   */
  public void rawSet(LuaTable table, @Nullable Object key, @Nullable Object value) {
    store(table, key, value);
  }

  /**
   * Like {@link #rawSet}, for a table that a native function is building and that the script cannot
   * reach yet.
   */
  public void fill(LuaTable table, @Nullable Object key, @Nullable Object value) {
    int grown = store(table, key, value);
    state.meter().hold(Math.max(0, grown) + (value instanceof Double ? Sizes.NUMBER : 0));
  }

  private int store(LuaTable table, @Nullable Object key, @Nullable Object value) {
    requireWritable(table);
    if (key == null) {
      throw state.fault("table index is nil");
    }
    if (key instanceof Double number && number.isNaN()) {
      throw state.fault("table index is NaN");
    }
    int grown = table.set(key, value);
    state.meter().onStore(table, key, value, grown);
    return grown;
  }

  public void requireWritable(LuaTable table) {
    if (table.isReadOnly()) {
      throw state.fault("Attempt to modify a readonly table");
    }
  }

  void setList(Frame frame, int table, int count, int offset) {
    int size = count == Opcode.OPEN ? frame.top - table - 1 : count;
    LuaTable list = (LuaTable) frame.registers[table];
    state.meter().allocate(list.reserveArray(offset + size));
    state.meter().expect((long) Sizes.NUMBER * size);
    state.meter().steps(size / 8);
    for (int i = 1; i <= size; i++) {
      list.set(offset + i, frame.registers[table + i]);
    }
  }

  LuaTable varargTable(@Nullable Object[] values) {
    state.meter().allocate(Sizes.TABLE + (long) Sizes.ARRAY_SLOT * values.length);
    state.meter().expect(Sizes.SMALL_RESULT + (long) Sizes.NUMBER * values.length);
    LuaTable table = LuaTable.listOf(values.clone());
    table.set("n", (double) values.length);
    return table;
  }

  // ---- Arithmetic ----

  static double arithmetic(int op, double x, double y) {
    return switch (op) {
      case Opcode.ADD -> x + y;
      case Opcode.SUBTRACT -> x - y;
      case Opcode.MULTIPLY -> x * y;
      case Opcode.DIVIDE -> x / y;
      case Opcode.MODULO -> x - Math.floor(x / y) * y;
      default -> y == 2 ? x * x : StrictMath.pow(x, y);
    };
  }

  @Nullable Object arithmetic(
      int op, @Nullable Object left, @Nullable Object right, int leftOperand, int rightOperand) {
    Double x = Conversions.toNumber(left, state.meter());
    Double y = x == null ? null : Conversions.toNumber(right, state.meter());
    if (x != null && y != null) {
      int units = op == Opcode.POWER ? POWER_STEPS : 8;
      boolean isQuick = y == 2 || y == 0.5 || y == 0 || Math.abs(y) == 1; // As in StrictMath.pow.
      state.meter().compute(units, isQuick ? 8 : units);
      return arithmetic(op, x, y);
    }
    Object handler = binaryMetamethod(left, right, Events.arithmetic(op));
    if (handler != null) {
      return state.callForOne(handler, left, right);
    }
    throw x == null
        ? typeError("perform arithmetic on", left, leftOperand)
        : typeError("perform arithmetic on", right, rightOperand);
  }

  @Nullable Object negate(@Nullable Object value, int operand) {
    Double number = Conversions.toNumber(value, state.meter());
    if (number != null) {
      return -number;
    }
    Object handler = metamethod(value, Events.NEGATE);
    if (handler != null) {
      return state.callForOne(handler, value, value);
    }
    throw typeError("perform arithmetic on", value, operand);
  }

  @Nullable Object length(@Nullable Object value, int operand) {
    if (value instanceof LuaTable table) {
      return (double) table.length(state.meter());
    }
    if (value instanceof LuaString string) {
      return (double) string.length();
    }
    throw typeError("get length of", value, operand);
  }

  // ---- Strings ----

  /**
   * Concatenates registers from right to left, as metamethods expect. Adjacent strings are joined
   * in one step.
   */
  @Nullable Object concat(@Nullable Object[] registers, int first, int last) {
    LuaString[] parts = new LuaString[last - first + 1];
    Object right = registers[last];
    int i = last - 1;
    while (i >= first) {
      LuaString text = Conversions.toLuaString(right, state.meter());
      LuaString left = Conversions.toLuaString(registers[i], state.meter());
      if (text == null || left == null) {
        right = concatByMetamethod(registers[i], right, i, i + 1 == last ? last : NO_OPERAND);
        i--;
        continue;
      }
      long length = text.length();
      int end = i;
      while (left != null) {
        parts[i - first] = left;
        length += left.length();
        i--;
        left = i < first ? null : Conversions.toLuaString(registers[i], state.meter());
      }
      right = join(parts, i + 1 - first, end - first, text, length);
    }
    return right;
  }

  private LuaString join(LuaString[] parts, int first, int last, LuaString end, long length) {
    state.meter().string(length);
    byte[] joined = new byte[(int) length];
    int position = 0;
    for (int i = first; i <= last; i++) {
      byte[] part = parts[i].unsafeArray();
      System.arraycopy(part, 0, joined, position, part.length);
      position += part.length;
    }
    System.arraycopy(end.unsafeArray(), 0, joined, position, end.length());
    return LuaString.wrap(joined);
  }

  private @Nullable Object concatByMetamethod(
      @Nullable Object left, @Nullable Object right, int leftOperand, int rightOperand) {
    Object handler = binaryMetamethod(left, right, Events.CONCAT);
    if (handler != null) {
      return state.callForOne(handler, left, right);
    }
    throw !(left instanceof LuaString || left instanceof Double)
        ? typeError("concatenate", left, leftOperand)
        : typeError("concatenate", right, rightOperand);
  }

  // ---- Comparison ----

  public boolean isEqual(@Nullable Object a, @Nullable Object b) {
    if (a instanceof LuaTable x && b instanceof LuaTable y && x != y) {
      Object handler = comparison(x, y, Events.EQUAL);
      return handler != null && Conversions.isTrue(state.callForOne(handler, x, y));
    }
    if (a != b && b instanceof LuaString) {
      state.meter().find(a);
    }
    return Conversions.rawEquals(a, b);
  }

  public boolean isLess(@Nullable Object a, @Nullable Object b) {
    if (a instanceof Double x && b instanceof Double y) {
      return x < y;
    }
    if (a instanceof LuaString x && b instanceof LuaString y) {
      state.meter().scan(Math.min(x.length(), y.length()));
      state.meter().compute(2);
      return x.compareTo(y) < 0;
    }
    Object handler = comparison(a, b, Events.LESS);
    if (handler == null) {
      throw comparisonError(a, b);
    }
    return Conversions.isTrue(state.callForOne(handler, a, b));
  }

  boolean isAtMost(@Nullable Object a, @Nullable Object b) {
    if (a instanceof Double x && b instanceof Double y) {
      return x <= y;
    }
    if (a instanceof LuaString x && b instanceof LuaString y) {
      state.meter().scan(Math.min(x.length(), y.length()));
      state.meter().compute(2);
      return x.compareTo(y) <= 0;
    }
    Object handler = comparison(a, b, Events.AT_MOST);
    if (handler != null) {
      return Conversions.isTrue(state.callForOne(handler, a, b));
    }
    handler = comparison(b, a, Events.LESS);
    if (handler == null) {
      throw comparisonError(a, b);
    }
    return !Conversions.isTrue(state.callForOne(handler, b, a));
  }

  /** Returns the comparison metamethod that both values share, or null. */
  private @Nullable Object comparison(@Nullable Object a, @Nullable Object b, LuaString event) {
    if (!(a instanceof LuaTable) || !(b instanceof LuaTable)) {
      return null;
    }
    Object handler = metamethod(a, event);
    return handler != null && Conversions.rawEquals(handler, metamethod(b, event)) ? handler : null;
  }

  private LuaError comparisonError(@Nullable Object a, @Nullable Object b) {
    String x = Conversions.typeName(a);
    String y = Conversions.typeName(b);
    return state.fault(
        x.equals(y)
            ? "attempt to compare two " + x + " values"
            : "attempt to compare " + x + " with " + y);
  }

  // ---- Loops ----

  void prepareLoop(@Nullable Object[] registers, int base) {
    double start = loopNumber(registers[base], "initial value");
    double limit = loopNumber(registers[base + 1], "limit");
    double step = loopNumber(registers[base + 2], "step");
    registers[base] = start - step;
    registers[base + 1] = limit;
    registers[base + 2] = step;
  }

  private double loopNumber(@Nullable Object value, String name) {
    Double number = Conversions.toNumber(value, state.meter());
    if (number == null) {
      throw state.fault("'for' " + name + " must be a number");
    }
    return number;
  }

  /**
   * Runs one iteration of a generic for loop. The loop variables are stored after its three hidden
   * registers.
   */
  void iterate(@Nullable Object[] registers, int base, int count) {
    int to = base + 3;
    Object iterator = registers[base];
    if (iterator == Traversal.NEXT && registers[base + 1] instanceof LuaTable table) {
      int slot = Traversal.nextSlot(state, table, registers[base + 2]);
      registers[to] = slot < 0 ? null : table.keyAt(slot);
      if (count > 1) {
        registers[to + 1] = slot < 0 ? null : table.valueAt(slot);
        Arrays.fill(registers, to + 2, to + count, null);
      }
      return;
    }
    if (iterator == Traversal.NEXT_ITEM
        && registers[base + 1] instanceof LuaTable table
        && registers[base + 2] instanceof Double last) {
      Object value = table.get(last + 1);
      registers[to] = value == null ? null : (Double) (last + 1);
      if (count > 1) {
        registers[to + 1] = value;
        Arrays.fill(registers, to + 2, to + count, null);
      }
      return;
    }
    if (!(iterator instanceof LuaFunction) && metamethod(iterator, Events.CALL) == null) {
      throw typeError("call", iterator, NO_OPERAND);
    }
    @Nullable Object[] results = state.call(iterator, registers[base + 1], registers[base + 2]);
    int copied = Math.min(count, results.length);
    System.arraycopy(results, 0, registers, to, copied);
    Arrays.fill(registers, to + copied, to + count, null);
  }

  // ---- Metamethods and errors ----

  /** Returns the {@code __call} metamethod of a value that is not a function. */
  Object callMetamethod(@Nullable Object value, int operand) {
    Object handler = metamethod(value, Events.CALL);
    if (!(handler instanceof LuaFunction)) {
      throw typeError("call", value, operand);
    }
    return handler;
  }

  public @Nullable LuaTable metatable(@Nullable Object value) {
    if (value instanceof LuaTable table) {
      return table.metatable();
    }
    return value instanceof LuaString ? state.stringMetatable : null;
  }

  public @Nullable Object metamethod(@Nullable Object value, LuaString event) {
    LuaTable metatable = metatable(value);
    return metatable == null ? null : metatable.get(event);
  }

  private @Nullable Object binaryMetamethod(
      @Nullable Object left, @Nullable Object right, LuaString event) {
    Object handler = metamethod(left, event);
    return handler == null ? metamethod(right, event) : handler;
  }

  private LuaError typeError(String verb, @Nullable Object value, int operand) {
    Frame frame = state.frame();
    boolean hasPlace = operand >= 0 && (operand & Opcode.CONSTANT) == 0;
    if (frame != null) {
      state.meter().steps(frame.pc / 8);
    }
    OperandNames.Name name =
        frame != null && frame.natives == 0 && hasPlace ? OperandNames.of(frame, operand) : null;
    String type = Conversions.typeName(value);
    return state.fault(
        "attempt to "
            + verb
            + (name == null
                ? " a " + type + " value"
                : " " + name.kind() + " '" + name.name() + "' (a " + type + " value)"));
  }
}
