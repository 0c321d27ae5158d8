package heartwood.lua.compiler;

import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses Lua 5.1 statements by recursive descent, resolving names as it goes. */
final class Parser {
  private static final int MAX_DEPTH = 200;

  final Lexer lexer;
  FunctionScope scope;
  private final ExpressionParser expressions = new ExpressionParser(this);
  private int depth;

  private Parser(Lexer lexer) {
    this.lexer = lexer;
    this.scope = new FunctionScope(null, 0, true);
  }

  static Expression.Function parse(String chunk, byte[] source) {
    Lexer lexer = new Lexer(chunk, source);
    Parser parser = new Parser(lexer);
    lexer.advance();
    List<Statement> body = parser.block();
    if (lexer.token != Token.END_OF_FILE) {
      throw parser.expected(Token.END_OF_FILE);
    }
    return new Expression.Function(parser.scope, List.of(), body, 0, lexer.line());
  }

  // ---- Statements ----

  List<Statement> block() {
    enter();
    int visible = scope.visibleCount();
    List<Statement> statements = new ArrayList<>();
    boolean isLast = false;
    while (!isLast && !endsBlock()) {
      Statement statement = statement();
      isLast = statement instanceof Statement.Return || statement instanceof Statement.Break;
      statements.add(statement);
      accept(Token.SEMICOLON);
    }
    scope.hideFrom(visible);
    depth--;
    return statements;
  }

  private boolean endsBlock() {
    return switch (lexer.token) {
      case ELSE, ELSEIF, END, UNTIL, END_OF_FILE -> true;
      default -> false;
    };
  }

  private Statement statement() {
    int line = lexer.line();
    return switch (lexer.token) {
      case IF -> parseIf(line);
      case WHILE -> {
        lexer.advance();
        Expression condition = expressions.expression();
        expect(Token.DO);
        List<Statement> body = loopBody();
        expectEnd(Token.END, Token.WHILE, line);
        yield new Statement.While(condition, body, line);
      }
      case DO -> {
        lexer.advance();
        List<Statement> body = block();
        expectEnd(Token.END, Token.DO, line);
        yield new Statement.Do(body, line);
      }
      case FOR -> parseFor(line);
      case REPEAT -> parseRepeat(line);
      case FUNCTION -> parseFunction(line);
      case LOCAL -> {
        lexer.advance();
        yield accept(Token.FUNCTION) ? parseLocalFunction(line) : parseLocal(line);
      }
      case RETURN -> {
        lexer.advance();
        boolean isEmpty = endsBlock() || lexer.token == Token.SEMICOLON;
        yield new Statement.Return(isEmpty ? List.of() : expressions.list(), line);
      }
      case BREAK -> {
        lexer.advance();
        if (scope.loopDepth == 0) {
          throw lexer.error("no loop to break");
        }
        yield new Statement.Break(line);
      }
      default -> parseExpressionStatement(line);
    };
  }

  private Statement parseIf(int line) {
    List<Statement.Clause> clauses = new ArrayList<>();
    do {
      lexer.advance();
      Expression condition = expressions.expression();
      expect(Token.THEN);
      clauses.add(new Statement.Clause(condition, block()));
    } while (lexer.token == Token.ELSEIF);
    List<Statement> otherwise = accept(Token.ELSE) ? block() : null;
    expectEnd(Token.END, Token.IF, line);
    return new Statement.If(clauses, otherwise, line);
  }

  private List<Statement> loopBody() {
    scope.loopDepth++;
    List<Statement> body = block();
    scope.loopDepth--;
    return body;
  }

  private Statement parseRepeat(int line) {
    lexer.advance();
    enter();
    int visible = scope.visibleCount();
    scope.loopDepth++;
    List<Statement> body = new ArrayList<>();
    boolean isLast = false;
    while (!isLast && !endsBlock()) { // not a block of its own: the condition sees its variables
      Statement statement = statement();
      isLast = statement instanceof Statement.Return || statement instanceof Statement.Break;
      body.add(statement);
      accept(Token.SEMICOLON);
    }
    scope.loopDepth--;
    expectEnd(Token.UNTIL, Token.REPEAT, line);
    Expression condition = expressions.expression();
    scope.hideFrom(visible);
    depth--;
    return new Statement.Repeat(body, condition, line);
  }

  private Statement parseFor(int line) {
    lexer.advance();
    String first = name();
    int visible = scope.visibleCount();
    Statement loop;
    if (lexer.token == Token.ASSIGN) {
      lexer.advance();
      Expression start = expressions.expression();
      expect(Token.COMMA);
      Expression limit = expressions.expression();
      Expression step = accept(Token.COMMA) ? expressions.expression() : null;
      expect(Token.DO);
      Variable variable = declare(first);
      loop = new Statement.NumericFor(variable, start, limit, step, loopBody(), line);
    } else if (lexer.token == Token.COMMA || lexer.token == Token.IN) {
      List<String> names = new ArrayList<>(List.of(first));
      while (accept(Token.COMMA)) {
        names.add(name());
      }
      expect(Token.IN);
      List<Expression> iterator = expressions.list();
      expect(Token.DO);
      List<Variable> variables = names.stream().map(this::declare).toList();
      loop = new Statement.GenericFor(variables, iterator, loopBody(), line);
    } else {
      throw lexer.error("'=' or 'in' expected");
    }
    scope.hideFrom(visible);
    expectEnd(Token.END, Token.FOR, line);
    return loop;
  }

  private Statement parseFunction(int line) {
    lexer.advance();
    Expression target = expressions.variable(nameString());
    boolean isMethod = false;
    while (!isMethod && (lexer.token == Token.DOT || lexer.token == Token.COLON)) {
      isMethod = lexer.token == Token.COLON;
      lexer.advance();
      target = new Expression.Index(target, new Expression.Constant(nameString()), lexer.lastLine);
    }
    Expression function = functionBody(isMethod, line);
    return new Statement.Assign(List.of(target), List.of(function), line);
  }

  private Statement parseLocalFunction(int line) {
    Variable variable = declare(name());
    return new Statement.LocalFunction(variable, functionBody(false, lexer.line()), line);
  }

  private Statement parseLocal(int line) {
    List<String> names = new ArrayList<>();
    do {
      names.add(name());
    } while (accept(Token.COMMA));
    List<Expression> values = accept(Token.ASSIGN) ? expressions.list() : List.of();
    return new Statement.Local(names.stream().map(this::declare).toList(), values, line);
  }

  private Statement parseExpressionStatement(int line) {
    Expression first = expressions.primary();
    if (first instanceof Expression.Call call) {
      return new Statement.Call(call, line);
    }
    List<Expression> targets = new ArrayList<>();
    requireAssignable(first);
    targets.add(first);
    while (accept(Token.COMMA)) {
      Expression next = expressions.primary();
      requireAssignable(next);
      targets.add(next);
      if (targets.size() > MAX_DEPTH) {
        throw lexer.plainError("function has more than " + MAX_DEPTH + " variables in assignment");
      }
    }
    expect(Token.ASSIGN);
    List<Expression> values = expressions.list();
    return new Statement.Assign(targets, values, lexer.lastLine);
  }

  private void requireAssignable(Expression target) {
    if (!(target instanceof Expression.Local
        || target instanceof Expression.Global
        || target instanceof Expression.Index)) {
      throw lexer.error("syntax error");
    }
  }

  // ---- Functions ----

  /** Parses a function from its parameter list to its {@code end}. */
  Expression.Function functionBody(boolean isMethod, int line) {
    expect(Token.LEFT_PAREN);
    List<String> names = new ArrayList<>();
    if (isMethod) {
      names.add("self");
    }
    boolean isVararg = false;
    if (lexer.token != Token.RIGHT_PAREN) {
      do {
        if (accept(Token.DOTS)) {
          isVararg = true;
        } else if (lexer.token == Token.NAME) {
          names.add(name());
        } else {
          throw lexer.error("<name> or '...' expected");
        }
      } while (!isVararg && accept(Token.COMMA));
    }
    expect(Token.RIGHT_PAREN);
    FunctionScope outer = scope;
    scope = new FunctionScope(outer, line, isVararg);
    if (isVararg) {
      names.add("arg"); // Lua 5.0's varargs table; 5.1 keeps it unless the function uses "..."
    }
    List<Variable> parameters = names.stream().map(this::declare).toList();
    List<Statement> body = block();
    int lastLine = lexer.line();
    expectEnd(Token.END, Token.FUNCTION, line);
    Expression.Function function = new Expression.Function(scope, parameters, body, line, lastLine);
    scope = outer;
    return function;
  }

  private Variable declare(String name) {
    Variable variable = new Variable(name, scope);
    scope.show(variable, lexer);
    return variable;
  }

  // ---- Tokens ----

  /**
   * Counts one level of nesting. Every recursive construct calls this, so that the Java stack
   * cannot overflow.
   */
  void enter() {
    if (++depth > MAX_DEPTH) {
      throw lexer.plainError("chunk has too many syntax levels");
    }
  }

  void leave() {
    depth--;
  }

  LuaString nameString() {
    if (lexer.token != Token.NAME || !(lexer.value instanceof LuaString name)) {
      throw lexer.error("'<name>' expected");
    }
    lexer.advance();
    return name;
  }

  private String name() {
    return nameString().toString();
  }

  boolean accept(Token token) {
    if (lexer.token == token) {
      lexer.advance();
      return true;
    }
    return false;
  }

  void expect(Token token) {
    if (!accept(token)) {
      throw expected(token);
    }
  }

  private LuaError expected(Token token) {
    return lexer.error("'" + token.text + "' expected");
  }

  void expectEnd(Token end, Token start, int line) {
    if (accept(end)) {
      return;
    }
    if (line == lexer.line()) {
      throw expected(end);
    }
    throw lexer.error(
        "'" + end.text + "' expected (to close '" + start.text + "' at line " + line + ")");
  }

  @Nullable Variable find(LuaString name) {
    return scope.find(name.toString(), lexer);
  }
}
