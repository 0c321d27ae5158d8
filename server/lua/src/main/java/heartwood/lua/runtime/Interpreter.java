package heartwood.lua.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Runs instructions. Calls between functions of a script push a {@link Frame} and stay in this
 * loop, so the depth of a script's recursion does not depend on Java's stack, and a coroutine is
 * stopped by leaving the loop.
 *
 * <p>{@link #execute} has only the simplest instructions. The JIT compiles that loop at least
 * twice, and its work grows faster than the code that it inlines there. So the other instructions
 * are in methods that are too long to be inlined. Rare cases are handled by {@link Operations}.
 */
final class Interpreter {
  private final LuaState state;
  private final Operations operations;
  private final Meter meter;

  Interpreter(LuaState state, Operations operations) {
    this.state = state;
    this.operations = operations;
    this.meter = state.meter();
  }

  /**
   * Runs until a frame marked {@link Frame#isEntry} returns. The result is a value, {@link Values},
   * or {@link Coroutine#YIELDED}.
   */
  @Nullable Object execute(Frame newest) {
    Frame frame = newest;
    while (true) {
      Prototype prototype = frame.closure.prototype;
      long[] code = prototype.code();
      @Nullable Object[] k = prototype.constants();
      @Nullable Object[] r = frame.registers;
      int pc = frame.pc;
      boolean isSameFrame = true;
      while (isSameFrame) {
        long instruction = code[pc++];
        if (--meter.stepsLeft < 0) {
          meter.refill();
        }
        int a = Opcode.a(instruction);
        int b = Opcode.b(instruction);
        int c = Opcode.c(instruction);
        int op = Opcode.op(instruction);
        switch (op) {
          case Opcode.MOVE -> r[a] = value(b, r, k);
          case Opcode.NEW_CELL -> r[a] = new Cell(r[a]);
          case Opcode.GET_CELL -> r[a] = cell(r[b]).value;
          case Opcode.SET_CELL -> cell(r[a]).value = value(b, r, k);
          case Opcode.GET_UPVALUE -> r[a] = frame.closure.upvalues[b].value;
          case Opcode.SET_UPVALUE -> frame.closure.upvalues[a].value = value(b, r, k);
          case Opcode.ADD, Opcode.SUBTRACT, Opcode.MULTIPLY, Opcode.DIVIDE, Opcode.MODULO -> {
            if (value(b, r, k) instanceof Double x && value(c, r, k) instanceof Double y) {
              r[a] = Operations.arithmetic(op, x, y);
            } else {
              frame.pc = pc;
              perform(frame, op, a, b, c);
            }
          }
          case Opcode.NOT -> r[a] = !Conversions.isTrue(value(b, r, k));
          case Opcode.JUMP -> pc = a;
          case Opcode.JUMP_IF -> {
            if (Conversions.isTrue(value(b, r, k))) {
              pc = a;
            }
          }
          case Opcode.JUMP_UNLESS -> {
            if (!Conversions.isTrue(value(b, r, k))) {
              pc = a;
            }
          }
          case Opcode.JUMP_EQUAL,
              Opcode.JUMP_NOT_EQUAL,
              Opcode.JUMP_LESS,
              Opcode.JUMP_NOT_LESS,
              Opcode.JUMP_AT_MOST,
              Opcode.JUMP_NOT_AT_MOST,
              Opcode.FOR_PREPARE,
              Opcode.FOR_EACH -> {
            frame.pc = pc;
            if (jumps(op, b, c, r, k)) {
              pc = a;
            }
          }
          case Opcode.GET_GLOBAL,
              Opcode.SET_GLOBAL,
              Opcode.GET_INDEX,
              Opcode.SET_INDEX,
              Opcode.SELF -> {
            frame.pc = pc;
            access(op, a, b, c, r, k);
          }
          case Opcode.CALL, Opcode.TAIL_CALL -> {
            frame.pc = pc;
            Frame next = call(frame, op, a, b, c);
            if (next == null) {
              return Coroutine.YIELDED;
            }
            frame = next;
            isSameFrame = false;
          }
          case Opcode.RETURN -> {
            int count = b == Opcode.OPEN ? frame.top - a : b;
            Frame caller = state.pop(frame);
            if (frame.isEntry || caller == null) {
              return count == 1 ? r[a] : Values.of(Arrays.copyOfRange(r, a, a + count));
            }
            state.returnTo(caller, r, a, count);
            frame = caller;
            isSameFrame = false;
          }
          case Opcode.FOR_LOOP -> {
            double step = number(r[b + 2]);
            double next = number(r[b]) + step;
            double limit = number(r[b + 1]);
            if (step > 0 ? next <= limit : limit <= next) {
              r[b] = next;
              r[b + 3] = r[b];
              pc = a;
            }
          }
          default -> {
            frame.pc = pc;
            perform(frame, op, a, b, c);
            r = frame.registers;
          }
        }
      }
    }
  }

  /** Runs an instruction that may jump, and returns whether it does. */
  private boolean jumps(int op, int b, int c, @Nullable Object[] r, @Nullable Object[] k) {
    return switch (op) {
      case Opcode.JUMP_EQUAL, Opcode.JUMP_NOT_EQUAL ->
          operations.isEqual(value(b, r, k), value(c, r, k)) == (op == Opcode.JUMP_EQUAL);
      case Opcode.JUMP_LESS, Opcode.JUMP_NOT_LESS ->
          operations.isLess(value(b, r, k), value(c, r, k)) == (op == Opcode.JUMP_LESS);
      case Opcode.JUMP_AT_MOST, Opcode.JUMP_NOT_AT_MOST ->
          operations.isAtMost(value(b, r, k), value(c, r, k)) == (op == Opcode.JUMP_AT_MOST);
      case Opcode.FOR_PREPARE -> {
        operations.prepareLoop(r, b);
        yield true;
      }
      case Opcode.FOR_EACH -> {
        operations.iterate(r, b, c);
        if (r[b + 3] != null) {
          r[b + 2] = r[b + 3];
        }
        yield r[b + 3] != null;
      }
      default -> throw new AssertionError(op);
    };
  }

  /** Runs an instruction that reads or writes a table. */
  private void access(int op, int a, int b, int c, @Nullable Object[] r, @Nullable Object[] k) {
    switch (op) {
      case Opcode.GET_GLOBAL -> {
        Object found = state.globals.get((LuaString) constant(b, k));
        if (found == null) {
          found = operations.index(state.globals, constant(b, k), -1);
        }
        r[a] = found;
      }
      case Opcode.SET_GLOBAL -> operations.setIndex(state.globals, k[a], value(b, r, k), -1);
      case Opcode.GET_INDEX -> {
        Object indexed = value(b, r, k);
        Object key = value(c, r, k);
        meter.find(key);
        Object found = indexed instanceof LuaTable table ? table.get(key) : null;
        if (found == null) {
          found = operations.index(indexed, key, b);
        }
        r[a] = found;
      }
      case Opcode.SET_INDEX -> {
        Object key = value(b, r, k);
        meter.find(key);
        if (r[a] instanceof LuaTable table
            && table.isPlain()
            && (key instanceof LuaString || (key instanceof Double number && !number.isNaN()))) {
          Object stored = value(c, r, k);
          meter.onStore(table, key, stored, table.set(key, stored));
        } else {
          operations.setIndex(r[a], key, value(c, r, k), a);
        }
      }
      case Opcode.SELF -> {
        Object self = value(b, r, k);
        Object method = operations.index(self, value(c, r, k), b);
        r[a + 1] = self;
        r[a] = method;
      }
      default -> throw new AssertionError(op);
    }
  }

  /** Runs a call. Returns the frame that runs next, or null if the coroutine has yielded. */
  private @Nullable Frame call(Frame frame, int op, int a, int b, int c) {
    int count = b == Opcode.OPEN ? frame.top - a - 1 : b;
    @Nullable Object[] source = frame.registers;
    int from = a + 1;
    Object callee = source[a];
    if (!(callee instanceof LuaFunction)) {
      callee = operations.callMetamethod(callee, a);
      source = Arrays.copyOfRange(source, a, a + count + 1);
      from = 0;
      count++;
    }
    if (callee instanceof Closure closure) {
      if (op == Opcode.CALL) {
        return state.push(closure, source, from, count, false);
      }
      state.replaceBy(frame, closure, source, from, count);
      return frame;
    }
    Object result = state.callNative(frame, (NativeFunction) callee, source, from, count);
    if (result == Coroutine.YIELDED) {
      return null;
    }
    state.storeResults(frame, a, c, result);
    return frame;
  }

  /** Runs any other instruction. It may replace the frame's registers. */
  private void perform(Frame frame, int op, int a, int b, int c) {
    @Nullable Object[] k = frame.closure.prototype.constants();
    @Nullable Object[] r = frame.registers;
    switch (op) {
      case Opcode.ADD,
          Opcode.SUBTRACT,
          Opcode.MULTIPLY,
          Opcode.DIVIDE,
          Opcode.MODULO,
          Opcode.POWER ->
          r[a] = operations.arithmetic(op, value(b, r, k), value(c, r, k), b, c);
      case Opcode.LOAD_NIL -> Arrays.fill(r, a, a + b, null);
      case Opcode.NEW_TABLE -> {
        meter.allocate(Sizes.TABLE + (long) Sizes.ARRAY_SLOT * b + (long) Sizes.HASH_SLOT * c);
        r[a] = new LuaTable(b, c);
      }
      case Opcode.SET_LIST -> operations.setList(frame, a, b, c);
      case Opcode.NEGATE -> r[a] = operations.negate(value(b, r, k), b);
      case Opcode.LENGTH -> r[a] = operations.length(value(b, r, k), b);
      case Opcode.CONCAT -> r[a] = operations.concat(r, b, c);
      case Opcode.CLOSURE -> r[a] = newClosure(frame.closure.prototype.functions()[b], frame);
      case Opcode.VARARG -> state.store(frame, a, b, frame.varargs, 0, frame.varargs.length);
      case Opcode.VARARG_TABLE -> r[a] = operations.varargTable(frame.varargs);
      default -> throw new AssertionError(op);
    }
  }

  private static @Nullable Object value(int operand, @Nullable Object[] r, @Nullable Object[] k) {
    return (operand & Opcode.CONSTANT) != 0 ? k[operand & ~Opcode.CONSTANT] : r[operand];
  }

  private static Object constant(int operand, @Nullable Object[] k) {
    return k[operand & ~Opcode.CONSTANT];
  }

  private static Cell cell(Object register) {
    return (Cell) register;
  }

  private static Double number(Object register) {
    return (Double) register;
  }

  private Closure newClosure(Prototype function, Frame frame) {
    int[] captures = function.captures();
    meter.allocate(Sizes.FUNCTION + (long) Sizes.CAPTURE * captures.length);
    meter.expect(Sizes.ARRAY + (long) Sizes.NUMBER * captures.length);
    Cell[] upvalues = new Cell[captures.length];
    for (int i = 0; i < captures.length; i++) {
      int capture = captures[i];
      upvalues[i] =
          capture >= 0 ? (Cell) frame.registers[capture] : frame.closure.upvalues[~capture];
    }
    return new Closure(function, upvalues);
  }
}
