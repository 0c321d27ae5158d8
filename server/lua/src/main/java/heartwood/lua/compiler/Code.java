package heartwood.lua.compiler;

import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.Opcode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The instructions, constants and registers of one function while it is compiled. */
final class Code {
  /** Lua 5.1's register limit. It also bounds the cost of a call. */
  private static final int MAX_REGISTERS = 250;

  /** The key that represents nil in the map of constants. */
  private static final Object NIL = new Object();

  /** A jump target whose position is not known yet. */
  static final class Label {
    private final List<Integer> jumps = new ArrayList<>();
  }

  private final String chunk;
  private final int functionLine;
  private long[] instructions = new long[32];
  private int[] lines = new int[32];
  private int size;
  private final List<@Nullable Object> constants = new ArrayList<>();
  private final Map<Object, Integer> constantPositions = new HashMap<>();
  private int registerCount = 2;

  /** The first unused register. */
  int free;

  /** Registers below this belong to variables; those from here to {@link #free} are temporary. */
  int firstTemporary;

  Code(String chunk, int functionLine) {
    this.chunk = chunk;
    this.functionLine = functionLine;
  }

  int allocate() {
    return allocate(1);
  }

  /** Allocates consecutive registers and returns the first. */
  int allocate(int count) {
    int first = free;
    free += count;
    if (free > MAX_REGISTERS) {
      throw error("function or expression too complex");
    }
    registerCount = Math.max(registerCount, free);
    return first;
  }

  boolean isTemporary(int register) {
    return register >= firstTemporary;
  }

  void emit(int line, int op, int a, int b, int c) {
    if (size == Opcode.MAX_A) {
      throw error("control structure too long");
    }
    if (size == instructions.length) {
      instructions = Arrays.copyOf(instructions, size * 2);
      lines = Arrays.copyOf(lines, size * 2);
    }
    instructions[size] = Opcode.encode(op, a, b, c);
    lines[size] = line;
    size++;
  }

  /** Returns the operand that refers to a constant, adding the constant if it is new. */
  int constant(@Nullable Object value) {
    Object key = value == null ? NIL : value;
    Integer known = constantPositions.get(key);
    if (known != null) {
      return known | Opcode.CONSTANT;
    }
    int position = constants.size();
    if (position == Opcode.CONSTANT - 1) {
      throw error("constant table overflow");
    }
    constants.add(value instanceof LuaString string ? string.shared() : value);
    constantPositions.put(key, position);
    return position | Opcode.CONSTANT;
  }

  int position() {
    return size;
  }

  /** Emits a forward jump. {@link #here} sets its target later. */
  void jump(int line, int op, Label label, int b, int c) {
    label.jumps.add(size);
    emit(line, op, 0, b, c);
  }

  void here(Label label) {
    to(label, size);
  }

  void to(Label label, int position) {
    for (int jump : label.jumps) {
      instructions[jump] |= (long) position << 8;
    }
  }

  long[] instructions() {
    return Arrays.copyOf(instructions, size);
  }

  int[] lines() {
    return Arrays.copyOf(lines, size);
  }

  @Nullable Object[] constants() {
    return constants.toArray();
  }

  int registerCount() {
    return registerCount;
  }

  private LuaError error(String message) {
    return LuaError.of(chunk + ":" + functionLine + ": " + message);
  }
}
