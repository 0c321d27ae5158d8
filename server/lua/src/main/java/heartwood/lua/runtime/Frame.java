package heartwood.lua.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A call of a script's function that has not returned yet. Confined to its run. */
final class Frame {
  private static final @Nullable Object[] NO_VALUES = new @Nullable Object[0];

  Closure closure;
  @Nullable Object[] registers;
  @Nullable Object[] varargs = NO_VALUES;

  /** The next instruction; up to date whenever something can fail or look at the stack. */
  int pc;

  /** The index after the last register of an open list of values. */
  int top;

  /** The next frame down the stack. It may have called this one indirectly. */
  final @Nullable Frame caller;

  /** The number of script functions on the stack, this one included. */
  final int depth;

  /** The bytes charged for the stack up to and including this frame. */
  long stackBytes;

  /** Whether the interpreter loop returns to Java when this frame returns. */
  final boolean isEntry;

  /** How many native functions run directly above this frame. */
  int natives;

  /** The number of stack levels that tail calls have replaced in this frame. */
  int tailCalls;

  Frame(Closure closure, @Nullable Frame caller, boolean isEntry) {
    this.closure = closure;
    this.registers = new @Nullable Object[closure.prototype.registerCount()];
    this.caller = caller;
    this.isEntry = isEntry;
    this.depth = caller == null ? 1 : caller.depth + 1;
    countBytes();
  }

  /** Takes the arguments from {@code source}, and starts at the function's first instruction. */
  void setArguments(@Nullable Object[] source, int from, int count) {
    Prototype prototype = closure.prototype;
    int parameters = prototype.parameterCount();
    if (count <= parameters) {
      System.arraycopy(source, from, registers, 0, count);
      return;
    }
    System.arraycopy(source, from, registers, 0, parameters);
    if (prototype.isVararg()) {
      varargs = new @Nullable Object[count - parameters];
      System.arraycopy(source, from + parameters, varargs, 0, varargs.length);
    }
  }

  private void countBytes() {
    stackBytes =
        (caller == null ? 0 : caller.stackBytes)
            + Sizes.FRAME
            + (long) Sizes.ARRAY_SLOT * registers.length;
  }

  /** Reuses this frame for a tail call. */
  void replaceBy(Closure callee, @Nullable Object[] source, int from, int count) {
    closure = callee;
    registers = new @Nullable Object[callee.prototype.registerCount()];
    varargs = NO_VALUES;
    countBytes();
    setArguments(source, from, count);
    pc = 0;
    tailCalls++;
  }

  /**
   * Stores an open list of values in the registers starting at {@code to}, and sets {@link #top}
   * just past it.
   */
  void setOpen(int to, @Nullable Object[] source, int from, int count) {
    if (to + count > registers.length) {
      registers = Arrays.copyOf(registers, to + count);
    }
    System.arraycopy(source, from, registers, to, count);
    top = to + count;
  }

  int line() {
    return closure.prototype.lines()[Math.max(0, pc - 1)];
  }
}
