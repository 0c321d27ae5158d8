package heartwood.lua.runtime;

/**
 * The instructions of the interpreter. R[x] is a register; V[x] is a register or, with {@link
 * #CONSTANT} set, a constant.
 *
 * <pre>
 *   bits  0..7  8..25  26..44  45..63
 *         op    a      b       c
 * </pre>
 *
 * <p>The compiler and the interpreter must agree on these, and nothing else knows them: they are
 * never stored.
 */
public final class Opcode {
  public static final int MOVE = 0; // R[a] = V[b]
  public static final int LOAD_NIL = 1; // R[a] .. R[a+b-1] = nil
  public static final int NEW_CELL = 2; // R[a] = a cell that holds R[a]
  public static final int GET_CELL = 3; // R[a] = content of the cell in R[b]
  public static final int SET_CELL = 4; // content of the cell in R[a] = V[b]
  public static final int GET_UPVALUE = 5; // R[a] = upvalue b
  public static final int SET_UPVALUE = 6; // upvalue a = V[b]
  public static final int GET_GLOBAL = 7; // R[a] = global with the name V[b]
  public static final int SET_GLOBAL = 8; // global with the name K[a] = V[b]
  public static final int GET_INDEX = 9; // R[a] = V[b][V[c]]
  public static final int SET_INDEX = 10; // R[a][V[b]] = V[c]
  public static final int SELF = 11; // R[a+1] = V[b]; R[a] = V[b][V[c]]
  public static final int NEW_TABLE = 12; // R[a] = table with room for b list items and c keys
  public static final int SET_LIST = 13; // R[a][c+i] = R[a+i], 1 <= i <= b; b = OPEN: up to top
  public static final int ADD = 14; // R[a] = V[b] + V[c], and so on
  public static final int SUBTRACT = 15;
  public static final int MULTIPLY = 16;
  public static final int DIVIDE = 17;
  public static final int MODULO = 18;
  public static final int POWER = 19;
  public static final int NEGATE = 20; // R[a] = -V[b]
  public static final int NOT = 21; // R[a] = not V[b]
  public static final int LENGTH = 22; // R[a] = #V[b]
  public static final int CONCAT = 23; // R[a] = R[b] .. up to .. R[c]
  public static final int JUMP = 24; // go to a
  public static final int JUMP_IF = 25; // go to a if V[b] is true
  public static final int JUMP_UNLESS = 26; // go to a if V[b] is false or nil
  public static final int JUMP_EQUAL = 27; // go to a if V[b] == V[c]
  public static final int JUMP_NOT_EQUAL = 28;
  public static final int JUMP_LESS = 29; // go to a if V[b] < V[c]
  public static final int JUMP_NOT_LESS = 30;
  public static final int JUMP_AT_MOST = 31; // go to a if V[b] <= V[c]
  public static final int JUMP_NOT_AT_MOST = 32;
  public static final int CALL = 33; // R[a], .. c results = R[a](b arguments); both may be OPEN
  public static final int TAIL_CALL = 34; // like CALL, but c is OPEN and a RETURN follows
  public static final int RETURN = 35; // return b values from R[a]; b may be OPEN
  public static final int FOR_PREPARE = 36; // R[b], R[b+1], R[b+2]: start, limit, step; go to a
  public static final int FOR_LOOP = 37; // R[b] += R[b+2]; if in range, R[b+3] = R[b], go to a
  public static final int FOR_EACH = 38; // R[b+3].. c = R[b](R[b+1], R[b+2]); if not nil, go to a
  public static final int CLOSURE = 39; // R[a] = function b
  public static final int VARARG = 40; // R[a] .. b values = ...; b may be OPEN
  public static final int VARARG_TABLE = 41; // R[a] = {n = number of values, ...}

  /** Marks a count known only at run time: the values extend to the frame's top. */
  public static final int OPEN = (1 << 19) - 1;

  /** A flag in operand b or c: the operand is a constant, not a register. */
  public static final int CONSTANT = 1 << 18;

  public static final int MAX_A = (1 << 18) - 1;

  private Opcode() {}

  public static long encode(int op, int a, int b, int c) {
    return op | (long) a << 8 | (long) b << 26 | (long) c << 45;
  }

  public static int op(long instruction) {
    return (int) instruction & 0xff;
  }

  public static int a(long instruction) {
    return (int) (instruction >>> 8) & 0x3ffff;
  }

  public static int b(long instruction) {
    return (int) (instruction >>> 26) & 0x7ffff;
  }

  public static int c(long instruction) {
    return (int) (instruction >>> 45);
  }

  static boolean isJump(int op) {
    return (op >= JUMP && op <= JUMP_NOT_AT_MOST) || (op >= FOR_PREPARE && op <= FOR_EACH);
  }
}
