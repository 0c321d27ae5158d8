package heartwood.lua.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Runs instructions. Calls between functions of a script push a {@link Frame} and stay in this
 * loop, so the depth of a script's recursion does not depend on Java's stack, and a coroutine is
 * stopped by leaving the loop.
 *
 * <p>{@link #execute} must stay below 8000 bytes of bytecode: HotSpot does not compile larger
 * methods. Rare cases are therefore handled by {@link Operations}.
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
          case Opcode.LOAD_NIL -> Arrays.fill(r, a, a + b, null);
          case Opcode.NEW_CELL -> r[a] = new Cell(r[a]);
          case Opcode.GET_CELL -> r[a] = cell(r[b]).value;
          case Opcode.SET_CELL -> cell(r[a]).value = value(b, r, k);
          case Opcode.GET_UPVALUE -> r[a] = frame.closure.upvalues[b].value;
          case Opcode.SET_UPVALUE -> frame.closure.upvalues[a].value = value(b, r, k);
          case Opcode.GET_GLOBAL -> {
            Object found = state.globals.get((LuaString) constant(b, k));
            if (found == null) {
              frame.pc = pc;
              found = operations.index(state.globals, constant(b, k), -1);
            }
            r[a] = found;
          }
          case Opcode.SET_GLOBAL -> {
            frame.pc = pc;
            operations.setIndex(state.globals, k[a], value(b, r, k), -1);
          }
          case Opcode.GET_INDEX -> {
            Object indexed = value(b, r, k);
            Object key = value(c, r, k);
            meter.find(key);
            Object found = indexed instanceof LuaTable table ? table.get(key) : null;
            if (found == null) {
              frame.pc = pc;
              found = operations.index(indexed, key, b);
            }
            r[a] = found;
          }
          case Opcode.SET_INDEX -> {
            Object key = value(b, r, k);
            meter.find(key);
            if (r[a] instanceof LuaTable table
                && table.isPlain()
                && (key instanceof LuaString
                    || (key instanceof Double number && !number.isNaN()))) {
              Object stored = value(c, r, k);
              meter.onStore(table, key, stored, table.set(key, stored));
            } else {
              frame.pc = pc;
              operations.setIndex(r[a], key, value(c, r, k), a);
            }
          }
          case Opcode.SELF -> {
            Object self = value(b, r, k);
            frame.pc = pc;
            Object method = operations.index(self, value(c, r, k), b);
            r[a + 1] = self;
            r[a] = method;
          }
          case Opcode.NEW_TABLE -> {
            meter.allocate(Sizes.TABLE + (long) Sizes.ARRAY_SLOT * b + (long) Sizes.HASH_SLOT * c);
            r[a] = new LuaTable(b, c);
          }
          case Opcode.SET_LIST -> operations.setList(frame, a, b, c);
          case Opcode.ADD,
              Opcode.SUBTRACT,
              Opcode.MULTIPLY,
              Opcode.DIVIDE,
              Opcode.MODULO,
              Opcode.POWER -> {
            if (value(b, r, k) instanceof Double x && value(c, r, k) instanceof Double y) {
              r[a] = Operations.arithmetic(op, x, y);
            } else {
              frame.pc = pc;
              r[a] = operations.arithmetic(op, value(b, r, k), value(c, r, k), b, c);
            }
          }
          case Opcode.NEGATE -> {
            frame.pc = pc;
            r[a] = operations.negate(value(b, r, k), b);
          }
          case Opcode.NOT -> r[a] = !Conversions.isTrue(value(b, r, k));
          case Opcode.LENGTH -> {
            frame.pc = pc;
            r[a] = operations.length(value(b, r, k), b);
          }
          case Opcode.CONCAT -> {
            frame.pc = pc;
            r[a] = operations.concat(r, b, c);
          }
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
          case Opcode.JUMP_EQUAL, Opcode.JUMP_NOT_EQUAL -> {
            frame.pc = pc;
            if (operations.isEqual(value(b, r, k), value(c, r, k)) == (op == Opcode.JUMP_EQUAL)) {
              pc = a;
            }
          }
          case Opcode.JUMP_LESS, Opcode.JUMP_NOT_LESS -> {
            frame.pc = pc;
            if (operations.isLess(value(b, r, k), value(c, r, k)) == (op == Opcode.JUMP_LESS)) {
              pc = a;
            }
          }
          case Opcode.JUMP_AT_MOST, Opcode.JUMP_NOT_AT_MOST -> {
            frame.pc = pc;
            if (operations.isAtMost(value(b, r, k), value(c, r, k))
                == (op == Opcode.JUMP_AT_MOST)) {
              pc = a;
            }
          }
          case Opcode.CALL, Opcode.TAIL_CALL -> {
            frame.pc = pc;
            int count = b == Opcode.OPEN ? frame.top - a - 1 : b;
            @Nullable Object[] source = r;
            int from = a + 1;
            Object callee = r[a];
            if (!(callee instanceof LuaFunction)) {
              callee = operations.callMetamethod(callee, a);
              source = new @Nullable Object[count + 1];
              System.arraycopy(r, a, source, 0, count + 1);
              from = 0;
              count++;
            }
            if (callee instanceof Closure closure) {
              if (op == Opcode.TAIL_CALL) {
                state.replaceBy(frame, closure, source, from, count);
              } else {
                frame = state.push(closure, source, from, count, false);
              }
              isSameFrame = false;
            } else {
              Object result = state.callNative(frame, (NativeFunction) callee, source, from, count);
              if (result == Coroutine.YIELDED) {
                return result;
              }
              state.storeResults(frame, a, c, result);
              r = frame.registers;
            }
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
          case Opcode.FOR_PREPARE -> {
            frame.pc = pc;
            operations.prepareLoop(r, b);
            pc = a;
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
          case Opcode.FOR_EACH -> {
            frame.pc = pc;
            operations.iterate(r, b, c);
            if (r[b + 3] != null) {
              r[b + 2] = r[b + 3];
              pc = a;
            }
          }
          case Opcode.CLOSURE -> r[a] = newClosure(prototype.functions()[b], frame);
          case Opcode.VARARG -> {
            state.store(frame, a, b, frame.varargs, 0, frame.varargs.length);
            r = frame.registers;
          }
          case Opcode.VARARG_TABLE -> r[a] = operations.varargTable(frame.varargs);
          default -> throw new AssertionError(op);
        }
      }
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
