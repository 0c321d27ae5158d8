package heartwood.lua.compiler;

import heartwood.lua.runtime.LuaString;
import java.util.ArrayList;
import java.util.List;

/** Parses Lua 5.1 expressions, using the binding power of each operator. */
final class ExpressionParser {
  private static final int UNARY_POWER = 8;

  private final Parser parser;

  ExpressionParser(Parser parser) {
    this.parser = parser;
  }

  private Lexer lexer() {
    return parser.lexer;
  }

  List<Expression> list() {
    List<Expression> list = new ArrayList<>();
    do {
      list.add(expression());
    } while (parser.accept(Token.COMMA));
    return list;
  }

  Expression expression() {
    return expression(0);
  }

  /** Parses an expression whose operators bind more tightly than {@code limit}. */
  private Expression expression(int limit) {
    parser.enter();
    Expression left;
    Token operator = lexer().token;
    if (operator == Token.NOT || operator == Token.MINUS || operator == Token.HASH) {
      lexer().advance();
      left = unary(operator, expression(UNARY_POWER));
    } else {
      left = simple();
    }
    operator = lexer().token;
    while (leftPower(operator) > limit) {
      lexer().advance();
      Expression right = expression(rightPower(operator));
      left = binary(operator, left, right);
      operator = lexer().token;
    }
    parser.leave();
    return left;
  }

  private static int leftPower(Token operator) {
    return switch (operator) {
      case OR -> 1;
      case AND -> 2;
      case LESS, GREATER, AT_MOST, AT_LEAST, EQUAL, NOT_EQUAL -> 3;
      case CONCAT -> 5;
      case PLUS, MINUS -> 6;
      case STAR, SLASH, PERCENT -> 7;
      case CARET -> 10;
      default -> 0;
    };
  }

  private static int rightPower(Token operator) {
    return switch (operator) {
      case CONCAT -> 4;
      case CARET -> 9;
      default -> leftPower(operator);
    };
  }

  private Expression unary(Token operator, Expression operand) {
    if (operator == Token.MINUS
        && operand instanceof Expression.Constant constant
        && constant.value() instanceof Double number) {
      return new Expression.Constant(-number);
    }
    return new Expression.Unary(operator, operand, lexer().lastLine);
  }

  private Expression binary(Token operator, Expression left, Expression right) {
    int line = lexer().lastLine;
    if (operator == Token.AND || operator == Token.OR) {
      return logical(operator == Token.AND, left, right);
    }
    if (operator != Token.CONCAT) {
      return new Expression.Binary(operator, left, right, line);
    }
    List<Expression> parts = new ArrayList<>();
    parts.add(left);
    if (right instanceof Expression.Concat concat) {
      parts.addAll(concat.parts());
    } else {
      parts.add(right);
    }
    return new Expression.Concat(parts, line);
  }

  private static Expression logical(boolean isAnd, Expression left, Expression right) {
    if (isDecided(isAnd, left)) {
      return new Expression.Single(right);
    }
    if (left instanceof Expression.Logical logical && logical.isAnd() == isAnd) {
      logical.parts().add(right);
      return left;
    }
    return new Expression.Logical(isAnd, new ArrayList<>(List.of(left, right)));
  }

  /**
   * Whether the left operand is a constant that never short-circuits. Lua omits such an operand.
   */
  private static boolean isDecided(boolean isAnd, Expression left) {
    return left instanceof Expression.Constant constant
        && (constant.value() != null && !Boolean.FALSE.equals(constant.value())) == isAnd;
  }

  private Expression simple() {
    Lexer lexer = lexer();
    Expression constant;
    switch (lexer.token) {
      case NUMBER, STRING -> constant = new Expression.Constant(lexer.value);
      case NIL -> constant = new Expression.Constant(null);
      case TRUE -> constant = new Expression.Constant(true);
      case FALSE -> constant = new Expression.Constant(false);
      case DOTS -> {
        if (!parser.scope.isVararg) {
          throw lexer.error("cannot use '...' outside a vararg function");
        }
        parser.scope.usesVararg = true;
        constant = new Expression.Vararg();
      }
      case LEFT_BRACE -> {
        return table();
      }
      case FUNCTION -> {
        lexer.advance();
        return parser.functionBody(false, lexer.line());
      }
      default -> {
        return primary();
      }
    }
    lexer.advance();
    return constant;
  }

  /** Parses a name or a parenthesized expression, and all indexes and calls that follow it. */
  Expression primary() {
    Lexer lexer = lexer();
    Expression expression;
    if (lexer.token == Token.NAME) {
      expression = variable(parser.nameString());
    } else if (lexer.token == Token.LEFT_PAREN) {
      int line = lexer.line();
      lexer.advance();
      Expression inner = expression();
      parser.expectEnd(Token.RIGHT_PAREN, Token.LEFT_PAREN, line);
      expression = new Expression.Single(inner);
    } else {
      throw lexer.error("unexpected symbol");
    }
    while (true) {
      switch (lexer.token) {
        case DOT -> {
          lexer.advance();
          LuaString name = parser.nameString();
          expression =
              new Expression.Index(expression, new Expression.Constant(name), lexer.lastLine);
        }
        case LEFT_BRACKET -> {
          lexer.advance();
          Expression key = expression();
          parser.expect(Token.RIGHT_BRACKET);
          expression = new Expression.Index(expression, key, lexer.lastLine);
        }
        case COLON -> {
          lexer.advance();
          LuaString method = parser.nameString();
          int line = lexer.line();
          expression = new Expression.Call(expression, method, arguments(), line);
        }
        case LEFT_PAREN, STRING, LEFT_BRACE -> {
          int line = lexer.line();
          expression = new Expression.Call(expression, null, arguments(), line);
        }
        default -> {
          return expression;
        }
      }
    }
  }

  Expression variable(LuaString name) {
    Variable variable = parser.find(name);
    return variable == null
        ? new Expression.Global(name, lexer().lastLine)
        : new Expression.Local(variable);
  }

  private List<Expression> arguments() {
    Lexer lexer = lexer();
    switch (lexer.token) {
      case STRING -> {
        Expression argument = new Expression.Constant(lexer.value);
        lexer.advance();
        return List.of(argument);
      }
      case LEFT_BRACE -> {
        return List.of(table());
      }
      case LEFT_PAREN -> {
        int line = lexer.line();
        if (line != lexer.lastLine) {
          throw lexer.error("ambiguous syntax (function call x new statement)");
        }
        lexer.advance();
        List<Expression> list = lexer.token == Token.RIGHT_PAREN ? List.of() : list();
        parser.expectEnd(Token.RIGHT_PAREN, Token.LEFT_PAREN, line);
        return list;
      }
      default -> throw lexer.error("function arguments expected");
    }
  }

  private Expression table() {
    Lexer lexer = lexer();
    int line = lexer.line();
    parser.expect(Token.LEFT_BRACE);
    List<Expression.Field> fields = new ArrayList<>();
    while (lexer.token != Token.RIGHT_BRACE) {
      fields.add(field());
      if (!parser.accept(Token.COMMA) && !parser.accept(Token.SEMICOLON)) {
        break;
      }
    }
    parser.expectEnd(Token.RIGHT_BRACE, Token.LEFT_BRACE, line);
    return new Expression.Table(fields, line);
  }

  private Expression.Field field() {
    Lexer lexer = lexer();
    if (lexer.token == Token.LEFT_BRACKET) {
      lexer.advance();
      Expression key = expression();
      parser.expect(Token.RIGHT_BRACKET);
      parser.expect(Token.ASSIGN);
      return new Expression.Field(key, expression(), lexer.lastLine);
    }
    if (lexer.token == Token.NAME && lexer.isFollowedByAssign()) {
      Expression key = new Expression.Constant(lexer.value);
      lexer.advance();
      lexer.advance();
      return new Expression.Field(key, expression(), lexer.lastLine);
    }
    return new Expression.Field(null, expression(), lexer.lastLine);
  }
}
