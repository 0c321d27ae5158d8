package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/**
 * A compiled function, shared by its closures. Immutable by convention, so any number of runs can
 * use it at once.
 *
 * @param code instructions, see {@link Opcode}
 * @param constants numbers, strings, booleans and null for nil
 * @param functions the functions inside this one
 * @param captures the location of each upvalue's cell when the closure is created: a register of
 *     the outer function, or {@code ~i} for the outer function's upvalue i
 * @param lines the source line of each instruction
 * @param locals names of registers, for error messages
 */
public record Prototype(
    String chunk,
    int parameterCount,
    boolean isVararg,
    int registerCount,
    long[] code,
    @Nullable Object[] constants,
    Prototype[] functions,
    int[] captures,
    String[] upvalueNames,
    int[] lines,
    Local[] locals) {

  /** A local variable: its register has this name for the instructions from start to end. */
  public record Local(String name, int register, int start, int end) {}
}
