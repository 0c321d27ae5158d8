package heartwood.lua.compiler;

import heartwood.lua.runtime.LuaString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An expression in the syntax tree. Its line, if it has one, is the line reported in error
 * messages.
 */
sealed interface Expression {
  /** nil, a boolean, a number or a string. */
  record Constant(@Nullable Object value) implements Expression {}

  record Vararg() implements Expression {}

  record Local(Variable variable) implements Expression {}

  record Global(LuaString name, int line) implements Expression {}

  record Index(Expression object, Expression key, int line) implements Expression {}

  /**
   * @param method null for a plain call
   */
  record Call(Expression callee, @Nullable LuaString method, List<Expression> arguments, int line)
      implements Expression {}

  /** A parenthesized expression such as {@code (f())}, which always yields exactly one value. */
  record Single(Expression inner) implements Expression {}

  record Unary(Token operator, Expression operand, int line) implements Expression {}

  /** Arithmetic and comparison. */
  record Binary(Token operator, Expression left, Expression right, int line)
      implements Expression {}

  /**
   * A chain such as {@code a and b and c} or {@code a or b or c}. The parser appends the parts one
   * by one.
   */
  record Logical(boolean isAnd, List<Expression> parts) implements Expression {}

  /** A chain such as {@code a .. b .. c}, concatenated in one operation. */
  record Concat(List<Expression> parts, int line) implements Expression {}

  /**
   * @param key null for an item of the list
   */
  record Field(@Nullable Expression key, Expression value, int line) {}

  record Table(List<Field> fields, int line) implements Expression {}

  record Function(
      FunctionScope scope, List<Variable> parameters, List<Statement> body, int line, int lastLine)
      implements Expression {}

  /** Whether the expression can yield any number of values. */
  default boolean isOpen() {
    return this instanceof Call || this instanceof Vararg;
  }
}
