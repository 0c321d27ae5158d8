package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Finds the script's name for the value in a register, for messages such as {@code attempt to index
 * field 'x' (a nil value)}. It searches for the instruction that wrote the register.
 */
final class OperandNames {
  /**
   * @param kind local, global, field, upvalue or method
   */
  record Name(String kind, String name) {}

  private final Prototype prototype;
  private final long[] code;

  private OperandNames(Prototype prototype) {
    this.prototype = prototype;
    this.code = prototype.code();
  }

  /**
   * The name of the value in a register at the frame's current instruction, or null if it has none.
   */
  static @Nullable Name of(Frame frame, int register) {
    return new OperandNames(frame.closure.prototype).find(frame.pc - 1, register);
  }

  /** The name by which the frame's current instruction calls a function. */
  static @Nullable Name ofCallee(Frame frame) {
    long instruction = frame.closure.prototype.code()[frame.pc - 1];
    return switch (Opcode.op(instruction)) {
      case Opcode.CALL, Opcode.TAIL_CALL -> of(frame, Opcode.a(instruction));
      case Opcode.FOR_EACH -> of(frame, Opcode.b(instruction));
      default -> null;
    };
  }

  private @Nullable Name find(int pc, int register) {
    for (Prototype.Local local : prototype.locals()) {
      if (local.register() == register && local.start() <= pc && pc < local.end()) {
        return new Name("local", local.name());
      }
    }
    int writer = lastWriter(pc, register);
    if (writer < 0) {
      return null;
    }
    long instruction = code[writer];
    int b = Opcode.b(instruction);
    return switch (Opcode.op(instruction)) {
      case Opcode.GET_GLOBAL -> new Name("global", constant(b));
      case Opcode.GET_INDEX -> new Name("field", constant(Opcode.c(instruction)));
      case Opcode.SELF ->
          register == Opcode.a(instruction)
              ? new Name("method", constant(Opcode.c(instruction)))
              : null;
      case Opcode.GET_UPVALUE -> new Name("upvalue", prototype.upvalueNames()[b]);
      case Opcode.MOVE, Opcode.GET_CELL ->
          (b & Opcode.CONSTANT) == 0 && b < register ? find(writer, b) : null;
      default -> null;
    };
  }

  private String constant(int operand) {
    return (operand & Opcode.CONSTANT) != 0
            && prototype.constants()[operand & ~Opcode.CONSTANT] instanceof LuaString name
        ? name.toString()
        : "?";
  }

  /**
   * Finds the last instruction that wrote a register. Like Lua, it scans from the start and follows
   * forward jumps.
   */
  private int lastWriter(int pc, int register) {
    int writer = -1;
    for (int i = 0; i < pc; i++) {
      if (writes(code[i], register)) {
        writer = i;
      }
      int target = Opcode.a(code[i]);
      if (Opcode.isJump(Opcode.op(code[i])) && target > i && target <= pc) {
        i = target - 1;
      }
    }
    return writer;
  }

  private static boolean writes(long instruction, int register) {
    int a = Opcode.a(instruction);
    int b = Opcode.b(instruction);
    return switch (Opcode.op(instruction)) {
      case Opcode.SET_CELL,
          Opcode.SET_UPVALUE,
          Opcode.SET_GLOBAL,
          Opcode.SET_INDEX,
          Opcode.SET_LIST,
          Opcode.RETURN,
          Opcode.JUMP,
          Opcode.JUMP_EQUAL,
          Opcode.JUMP_NOT_EQUAL,
          Opcode.JUMP_LESS,
          Opcode.JUMP_NOT_LESS,
          Opcode.JUMP_AT_MOST,
          Opcode.JUMP_NOT_AT_MOST ->
          false;
      case Opcode.JUMP_IF, Opcode.JUMP_UNLESS -> register == b; // and, or: it may be either value
      case Opcode.LOAD_NIL -> register >= a && register < a + b;
      case Opcode.SELF -> register == a || register == a + 1;
      case Opcode.CALL, Opcode.TAIL_CALL, Opcode.VARARG -> register >= a;
      case Opcode.FOR_PREPARE, Opcode.FOR_LOOP, Opcode.FOR_EACH -> register >= b;
      default -> register == a;
    };
  }
}
