package heartwood.lua.compiler;

import heartwood.lua.runtime.Opcode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Compiles expressions to instructions. Chains of unlimited length, such as {@code a+b+c+…} and
 * {@code a.b.c…}, are compiled in a loop. Recursion is used only for nesting whose depth the parser
 * limits.
 */
final class ExpressionCompiler {
  /** The maximum number of list items held in registers before they are stored in their table. */
  private static final int ITEMS_AT_ONCE = 50;

  private static final int MAX_SIZE_HINT = 1 << 18;

  private final FunctionCompiler function;
  private final Code code;

  ExpressionCompiler(FunctionCompiler function, Code code) {
    this.function = function;
    this.code = code;
  }

  // ---- Operands and registers ----

  /**
   * Compiles an expression and returns its operand: a constant, a variable or a new temporary
   * register.
   */
  int operand(Expression expression) {
    if (expression instanceof Expression.Constant constant) {
      return code.constant(constant.value());
    } else if (expression instanceof Expression.Single single && !single.inner().isOpen()) {
      return operand(single.inner());
    }
    return register(expression);
  }

  /** Compiles an expression and returns the register that holds its value. */
  int register(Expression expression) {
    if (expression instanceof Expression.Local local && function.isPlainLocal(local.variable())) {
      return local.variable().register;
    }
    if (expression instanceof Expression.Single single && !single.inner().isOpen()) {
      return register(single.inner());
    }
    return temporary(expression);
  }

  int temporary(Expression expression) {
    int register = code.allocate();
    into(expression, register);
    return register;
  }

  /**
   * Compiles two operands in Lua's evaluation order. A local variable on the left is read only when
   * the instruction runs, so it reflects assignments made by calls on the right.
   */
  private int[] operands(Expression left, Expression right) {
    if (left instanceof Expression.Local local && function.isOwnCell(local.variable())) {
      int later = operand(right);
      return new int[] {operand(left), later};
    }
    int first = operand(left);
    return new int[] {first, operand(right)};
  }

  /** Compiles an expression into the target register, which may be a variable or a temporary. */
  void into(Expression expression, int target) {
    int mark = code.free;
    if (needsTemporary(expression) && !(code.isTemporary(target) && target == mark - 1)) {
      int temporary = temporary(expression);
      code.emit(0, Opcode.MOVE, target, temporary, 0);
    } else if (expression instanceof Expression.Constant constant) {
      constant(constant, target);
    } else if (expression instanceof Expression.Vararg) {
      code.emit(0, Opcode.VARARG, target, 1, 0);
    } else if (expression instanceof Expression.Local local) {
      variable(local.variable(), target);
    } else if (expression instanceof Expression.Global global) {
      code.emit(global.line(), Opcode.GET_GLOBAL, target, code.constant(global.name()), 0);
    } else if (expression instanceof Expression.Index || expression instanceof Expression.Call) {
      suffixes(expression, target);
    } else if (expression instanceof Expression.Single single) {
      into(single.inner(), target);
    } else if (expression instanceof Expression.Unary unary) {
      unary(unary, target);
    } else if (expression instanceof Expression.Binary binary) {
      binary(binary, target);
    } else if (expression instanceof Expression.Logical logical) {
      logical(logical, target);
    } else if (expression instanceof Expression.Concat concat) {
      int first = code.free;
      concat.parts().forEach(this::temporary);
      code.emit(concat.line(), Opcode.CONCAT, target, first, code.free - 1);
    } else if (expression instanceof Expression.Table table) {
      table(table, target);
    } else if (expression instanceof Expression.Function inner) {
      code.emit(inner.lastLine(), Opcode.CLOSURE, target, function.addFunction(inner), 0);
    } else {
      throw new AssertionError(expression);
    }
    code.free = mark;
  }

  /**
   * Whether the expression writes its target before it has read all its inputs. If so, the target
   * must not be a variable.
   */
  private static boolean needsTemporary(Expression expression) {
    return expression instanceof Expression.Logical
        || expression instanceof Expression.Table
        || expression instanceof Expression.Call
        || (expression instanceof Expression.Single single && needsTemporary(single.inner()));
  }

  private void constant(Expression.Constant constant, int target) {
    if (constant.value() == null) {
      code.emit(0, Opcode.LOAD_NIL, target, 1, 0);
    } else {
      code.emit(0, Opcode.MOVE, target, code.constant(constant.value()), 0);
    }
  }

  private void variable(Variable variable, int target) {
    if (function.isPlainLocal(variable)) {
      if (variable.register != target) {
        code.emit(0, Opcode.MOVE, target, variable.register, 0);
      }
    } else if (function.isOwnCell(variable)) {
      code.emit(0, Opcode.GET_CELL, target, variable.register, 0);
    } else {
      code.emit(0, Opcode.GET_UPVALUE, target, function.upvalue(variable), 0);
    }
  }

  // ---- Indices and calls ----

  /** Compiles a chain of indexes and calls such as {@code a.b(c).d}, innermost first. */
  private void suffixes(Expression outermost, int target) {
    Deque<Expression> suffixes = new ArrayDeque<>();
    Expression root = outermost;
    while (true) {
      if (root instanceof Expression.Index index) {
        suffixes.push(index);
        root = index.object();
      } else if (root instanceof Expression.Call call) {
        suffixes.push(call);
        root = call.callee();
      } else {
        break;
      }
    }
    boolean canUseTarget = code.isTemporary(target) && target == code.free - 1;
    int between = canUseTarget ? target : code.allocate();
    int object = -1;
    if (suffixes.peek() instanceof Expression.Index first) {
      suffixes.pop();
      int[] operands = operands(root, first.key());
      object = suffixes.isEmpty() ? target : between;
      code.emit(first.line(), Opcode.GET_INDEX, object, operands[0], operands[1]);
      code.free = between + 1;
    }
    while (!suffixes.isEmpty()) {
      Expression suffix = suffixes.pop();
      if (suffix instanceof Expression.Index index) {
        int key = operand(index.key());
        object = suffixes.isEmpty() ? target : between;
        code.emit(index.line(), Opcode.GET_INDEX, object, between, key);
      } else if (suffix instanceof Expression.Call call) {
        if (object < 0) {
          callee(call, root, between);
        } else {
          callee(call, between);
        }
        finishCall(call, between, 1);
        object = between;
      }
      code.free = between + 1;
    }
    if (object != target) {
      code.emit(0, Opcode.MOVE, target, object, 0);
    }
  }

  /**
   * Loads the function into register {@code base}. For a method call, loads the object into the
   * next register.
   */
  private void callee(Expression.Call call, Expression callee, int base) {
    if (call.method() == null) {
      into(callee, base);
      return;
    }
    int self = code.allocate();
    int object = operand(callee);
    code.emit(call.line(), Opcode.SELF, base, object, code.constant(call.method()));
    code.free = self + 1;
  }

  /** Prepares a call whose function or object is already in register {@code base}. */
  private void callee(Expression.Call call, int base) {
    if (call.method() != null) {
      code.allocate();
      code.emit(call.line(), Opcode.SELF, base, base, code.constant(call.method()));
    }
  }

  /**
   * Compiles a call that yields {@code wanted} results, or an open list. Returns the register of
   * the first result.
   */
  int call(Expression.Call call, int wanted) {
    int base = code.allocate();
    callee(call, call.callee(), base);
    finishCall(call, base, wanted);
    code.free = base;
    return base;
  }

  void tailCall(Expression.Call call) {
    int base = code.allocate();
    callee(call, call.callee(), base);
    int count = arguments(call);
    code.emit(call.line(), Opcode.TAIL_CALL, base, count, Opcode.OPEN);
    code.emit(call.line(), Opcode.RETURN, base, Opcode.OPEN, 0);
    code.free = base;
  }

  private void finishCall(Expression.Call call, int base, int wanted) {
    code.emit(call.line(), Opcode.CALL, base, arguments(call), wanted);
  }

  private int arguments(Expression.Call call) {
    int count = openList(call.arguments());
    return count == Opcode.OPEN || call.method() == null ? count : count + 1;
  }

  /**
   * Compiles expressions into new consecutive registers. Returns their count, or OPEN if the last
   * one can yield any number of values.
   */
  int openList(List<Expression> expressions) {
    for (int i = 0; i < expressions.size(); i++) {
      Expression expression = expressions.get(i);
      if (i == expressions.size() - 1 && expression.isOpen()) {
        open(expression, Opcode.OPEN);
        return Opcode.OPEN;
      }
      temporary(expression);
    }
    return expressions.size();
  }

  /**
   * Compiles expressions into exactly {@code wanted} new consecutive registers and returns the
   * first.
   */
  int closedList(List<Expression> expressions, int wanted) {
    int first = code.free;
    for (int i = 0; i < expressions.size(); i++) {
      Expression expression = expressions.get(i);
      int missing = wanted - i;
      if (i == expressions.size() - 1 && expression.isOpen() && missing != 1) {
        int count = Math.max(0, missing);
        open(expression, count);
        code.allocate(count);
      } else {
        temporary(expression);
      }
    }
    int missing = first + wanted - code.free;
    if (missing > 0) {
      code.emit(0, Opcode.LOAD_NIL, code.allocate(missing), missing, 0);
    }
    code.free = first + wanted;
    return first;
  }

  private void open(Expression expression, int wanted) {
    if (expression instanceof Expression.Call call) {
      call(call, wanted);
    } else {
      code.emit(0, Opcode.VARARG, code.free, wanted, 0);
    }
  }

  // ---- Operators ----

  private void unary(Expression.Unary unary, int target) {
    int op =
        switch (unary.operator()) {
          case NOT -> Opcode.NOT;
          case HASH -> Opcode.LENGTH;
          default -> Opcode.NEGATE;
        };
    code.emit(unary.line(), op, target, operand(unary.operand()), 0);
  }

  private void binary(Expression.Binary outermost, int target) {
    Deque<Expression.Binary> chain = new ArrayDeque<>();
    chain.push(outermost);
    while (isArithmetic(chain.element().operator())
        && chain.element().left() instanceof Expression.Binary left) {
      chain.push(left);
    }
    int between = chain.size() == 1 ? target : code.allocate();
    int mark = code.free;
    boolean isFirst = true;
    while (!chain.isEmpty()) {
      Expression.Binary binary = chain.pop();
      int[] operands =
          isFirst
              ? operands(binary.left(), binary.right())
              : new int[] {between, operand(binary.right())};
      int to = chain.isEmpty() ? target : between;
      if (isArithmetic(binary.operator())) {
        code.emit(binary.line(), arithmetic(binary.operator()), to, operands[0], operands[1]);
      } else {
        Code.Label isTrue = new Code.Label();
        compare(binary, operands, true, isTrue);
        truth(isTrue, to);
      }
      code.free = mark;
      isFirst = false;
    }
  }

  private void truth(Code.Label isTrue, int target) {
    Code.Label end = new Code.Label();
    code.emit(0, Opcode.MOVE, target, code.constant(false), 0);
    code.jump(0, Opcode.JUMP, end, 0, 0);
    code.here(isTrue);
    code.emit(0, Opcode.MOVE, target, code.constant(true), 0);
    code.here(end);
  }

  private static boolean isArithmetic(Token operator) {
    return switch (operator) {
      case PLUS, MINUS, STAR, SLASH, PERCENT, CARET -> true;
      default -> false;
    };
  }

  private static int arithmetic(Token operator) {
    return switch (operator) {
      case PLUS -> Opcode.ADD;
      case MINUS -> Opcode.SUBTRACT;
      case STAR -> Opcode.MULTIPLY;
      case SLASH -> Opcode.DIVIDE;
      case PERCENT -> Opcode.MODULO;
      default -> Opcode.POWER;
    };
  }

  private void compare(Expression.Binary binary, int[] operands, boolean when, Code.Label to) {
    Token operator = binary.operator();
    int op =
        switch (operator) {
          case EQUAL -> when ? Opcode.JUMP_EQUAL : Opcode.JUMP_NOT_EQUAL;
          case NOT_EQUAL -> when ? Opcode.JUMP_NOT_EQUAL : Opcode.JUMP_EQUAL;
          case LESS, GREATER -> when ? Opcode.JUMP_LESS : Opcode.JUMP_NOT_LESS;
          default -> when ? Opcode.JUMP_AT_MOST : Opcode.JUMP_NOT_AT_MOST;
        };
    boolean isSwapped = operator == Token.GREATER || operator == Token.AT_LEAST;
    code.jump(binary.line(), op, to, operands[isSwapped ? 1 : 0], operands[isSwapped ? 0 : 1]);
  }

  private void logical(Expression.Logical logical, int target) {
    Code.Label end = new Code.Label();
    int op = logical.isAnd() ? Opcode.JUMP_UNLESS : Opcode.JUMP_IF;
    int last = logical.parts().size() - 1;
    for (Expression part : logical.parts().subList(0, last)) {
      into(part, target);
      code.jump(0, op, end, target, 0);
    }
    into(logical.parts().get(last), target);
    code.here(end);
  }

  /**
   * Emits code that jumps if the condition's truth value equals {@code when}, and falls through
   * otherwise.
   */
  void jump(Expression condition, boolean when, Code.Label to) {
    int mark = code.free;
    if (condition instanceof Expression.Constant constant) {
      if ((constant.value() != null && !Boolean.FALSE.equals(constant.value())) == when) {
        code.jump(0, Opcode.JUMP, to, 0, 0);
      }
    } else if (condition instanceof Expression.Single single) {
      jump(single.inner(), when, to);
    } else if (condition instanceof Expression.Unary unary && unary.operator() == Token.NOT) {
      jump(unary.operand(), !when, to);
    } else if (condition instanceof Expression.Logical logical) {
      jump(logical, when, to);
    } else if (condition instanceof Expression.Binary binary && !isArithmetic(binary.operator())) {
      compare(binary, operands(binary.left(), binary.right()), when, to);
    } else {
      code.jump(0, when ? Opcode.JUMP_IF : Opcode.JUMP_UNLESS, to, operand(condition), 0);
    }
    code.free = mark;
  }

  private void jump(Expression.Logical logical, boolean when, Code.Label to) {
    if (logical.isAnd() != when) {
      logical.parts().forEach(part -> jump(part, when, to));
      return;
    }
    Code.Label otherwise = new Code.Label();
    int last = logical.parts().size() - 1;
    logical.parts().subList(0, last).forEach(part -> jump(part, !when, otherwise));
    jump(logical.parts().get(last), when, to);
    code.here(otherwise);
  }

  // ---- Tables ----

  private void table(Expression.Table table, int target) {
    List<Expression.Field> fields = table.fields();
    int keys = (int) fields.stream().filter(field -> field.key() != null).count();
    boolean endsOpen =
        !fields.isEmpty()
            && fields.get(fields.size() - 1).key() == null
            && fields.get(fields.size() - 1).value().isOpen();
    int items = fields.size() - keys - (endsOpen ? 1 : 0);
    code.emit(table.line(), Opcode.NEW_TABLE, target, sizeHint(items), sizeHint(keys));
    int stored = 0;
    int waiting = 0;
    for (int i = 0; i < fields.size(); i++) {
      Expression.Field field = fields.get(i);
      Expression key = field.key();
      if (key != null) {
        int mark = code.free;
        int[] operands = operands(key, field.value());
        code.emit(field.line(), Opcode.SET_INDEX, target, operands[0], operands[1]);
        code.free = mark;
      } else if (endsOpen && i == fields.size() - 1) {
        open(field.value(), Opcode.OPEN);
        code.emit(field.line(), Opcode.SET_LIST, target, Opcode.OPEN, stored);
        waiting = 0;
      } else {
        temporary(field.value());
        waiting++;
        if (waiting == ITEMS_AT_ONCE) {
          code.emit(field.line(), Opcode.SET_LIST, target, waiting, stored);
          stored += waiting;
          waiting = 0;
          code.free = target + 1;
        }
      }
    }
    if (waiting > 0) {
      code.emit(table.line(), Opcode.SET_LIST, target, waiting, stored);
    }
  }

  /**
   * Rounds a size up to four bits of precision, as Lua 5.1 does. This affects {@code #} on tables
   * with holes.
   */
  private static int sizeHint(int size) {
    int mantissa = size;
    int exponent = 0;
    while (mantissa >= 16) {
      mantissa = (mantissa + 1) >> 1;
      exponent++;
    }
    return Math.min(mantissa << exponent, MAX_SIZE_HINT);
  }
}
