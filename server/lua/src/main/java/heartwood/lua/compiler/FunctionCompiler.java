package heartwood.lua.compiler;

import heartwood.lua.runtime.Opcode;
import heartwood.lua.runtime.Prototype;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compiles one function: its statements, variables and upvalues. */
final class FunctionCompiler {
  private final String chunk;
  private final Expression.Function function;
  private final FunctionScope scope;
  private final @Nullable FunctionCompiler outer;
  private final Code code;
  private final ExpressionCompiler expressions;
  private final List<Prototype> functions = new ArrayList<>();
  private final List<Prototype.Local> locals = new ArrayList<>();

  /** The variables in scope, each with the instruction at which its scope starts. */
  private final List<Declared> declared = new ArrayList<>();

  private Code.Label loopEnd = new Code.Label();

  private record Declared(Variable variable, int start) {}

  FunctionCompiler(String chunk, Expression.Function function, @Nullable FunctionCompiler outer) {
    this.chunk = chunk;
    this.function = function;
    this.scope = function.scope();
    this.outer = outer;
    this.code = new Code(chunk, function.line());
    this.expressions = new ExpressionCompiler(this, code);
  }

  Prototype compile() {
    List<Variable> parameters = function.parameters();
    code.allocate(parameters.size());
    boolean hasTable = outer != null && scope.isVararg; // the last parameter, arg
    if (hasTable && !scope.usesVararg) {
      code.emit(function.line(), Opcode.VARARG_TABLE, parameters.size() - 1, 0, 0);
    }
    declare(parameters, 0);
    function.body().forEach(this::statement);
    code.emit(function.lastLine(), Opcode.RETURN, 0, 0, 0);
    hide(0);
    return new Prototype(
        chunk,
        parameters.size() - (hasTable ? 1 : 0),
        scope.isVararg,
        code.registerCount(),
        code.instructions(),
        code.constants(),
        functions.toArray(new Prototype[0]),
        captures(),
        scope.upvalues.stream().map(variable -> variable.name).toArray(String[]::new),
        code.lines(),
        locals.toArray(new Prototype.Local[0]));
  }

  /** Where the outer function finds the cells when it makes a closure of this one. */
  private int[] captures() {
    if (outer == null) {
      return new int[0];
    }
    FunctionCompiler from = outer;
    return scope.upvalues.stream()
        .mapToInt(
            variable -> variable.owner == from.scope ? variable.register : ~from.upvalue(variable))
        .toArray();
  }

  int addFunction(Expression.Function inner) {
    functions.add(new FunctionCompiler(chunk, inner, this).compile());
    return functions.size() - 1;
  }

  // ---- Variables ----

  boolean isPlainLocal(Variable variable) {
    return variable.owner == scope && !variable.isCaptured;
  }

  boolean isOwnCell(Variable variable) {
    return variable.owner == scope && variable.isCaptured;
  }

  int upvalue(Variable variable) {
    return scope.upvalues.indexOf(variable);
  }

  /**
   * Brings variables into scope. Their values are in consecutive registers starting at {@code
   * first}.
   */
  private void declare(List<Variable> variables, int first) {
    int register = first;
    for (Variable variable : variables) {
      variable.register = register;
      if (variable.isCaptured) {
        code.emit(0, Opcode.NEW_CELL, register, 0, 0);
      }
      declared.add(new Declared(variable, code.position()));
      register++;
    }
    code.firstTemporary = register;
  }

  /** Ends the scope of all variables but the first {@code count}. */
  private void hide(int count) {
    for (Declared gone : declared.subList(count, declared.size())) {
      Variable variable = gone.variable();
      locals.add(
          new Prototype.Local(variable.name, variable.register, gone.start(), code.position()));
    }
    declared.subList(count, declared.size()).clear();
  }

  // ---- Statements ----

  private void block(List<Statement> statements) {
    int free = code.free;
    int firstTemporary = code.firstTemporary;
    int count = declared.size();
    statements.forEach(this::statement);
    hide(count);
    code.free = free;
    code.firstTemporary = firstTemporary;
  }

  private void statement(Statement statement) {
    if (statement instanceof Statement.Local local) {
      int first = expressions.closedList(local.values(), local.variables().size());
      declare(local.variables(), first);
      return;
    } else if (statement instanceof Statement.LocalFunction local) {
      localFunction(local);
      return;
    }
    int free = code.free;
    if (statement instanceof Statement.Assign assign) {
      assign(assign);
    } else if (statement instanceof Statement.Call call) {
      expressions.call(call.call(), 0);
    } else if (statement instanceof Statement.Do block) {
      block(block.body());
    } else if (statement instanceof Statement.While loop) {
      whileLoop(loop);
    } else if (statement instanceof Statement.Repeat loop) {
      repeatLoop(loop);
    } else if (statement instanceof Statement.If branches) {
      branches(branches);
    } else if (statement instanceof Statement.NumericFor loop) {
      numericFor(loop);
    } else if (statement instanceof Statement.GenericFor loop) {
      genericFor(loop);
    } else if (statement instanceof Statement.Return result) {
      returnValues(result);
    } else if (statement instanceof Statement.Break) {
      code.jump(statement.line(), Opcode.JUMP, loopEnd, 0, 0);
    } else {
      throw new AssertionError(statement);
    }
    code.free = free;
  }

  private void localFunction(Statement.LocalFunction local) {
    int register = code.allocate();
    if (local.variable().isCaptured) { // the function may call itself
      code.emit(0, Opcode.LOAD_NIL, register, 1, 0);
      declare(List.of(local.variable()), register);
      int closure = expressions.temporary(local.function());
      code.emit(0, Opcode.SET_CELL, register, closure, 0);
      code.free = register + 1;
    } else {
      expressions.into(local.function(), register);
      declare(List.of(local.variable()), register);
    }
  }

  private void returnValues(Statement.Return result) {
    List<Expression> values = result.values();
    if (values.size() == 1 && values.get(0) instanceof Expression.Call call) {
      expressions.tailCall(call);
    } else if (values.size() == 1 && !values.get(0).isOpen()) {
      code.emit(result.line(), Opcode.RETURN, expressions.register(values.get(0)), 1, 0);
    } else {
      int first = code.free;
      code.emit(result.line(), Opcode.RETURN, first, expressions.openList(values), 0);
    }
  }

  private void branches(Statement.If branches) {
    Code.Label end = new Code.Label();
    for (int i = 0; i < branches.clauses().size(); i++) {
      Statement.Clause clause = branches.clauses().get(i);
      Code.Label next = new Code.Label();
      expressions.jump(clause.condition(), false, next);
      block(clause.body());
      if (i < branches.clauses().size() - 1 || branches.otherwise() != null) {
        code.jump(0, Opcode.JUMP, end, 0, 0);
      }
      code.here(next);
    }
    if (branches.otherwise() != null) {
      block(branches.otherwise());
    }
    code.here(end);
  }

  // ---- Assignments ----

  /** An assignment target whose table and key, if any, have been evaluated. */
  private record Target(Expression expression, int object, int key) {}

  private void assign(Statement.Assign assign) {
    List<Expression> targets = assign.targets();
    if (targets.size() == 1 && assign.values().size() == 1) {
      assignOne(targets.get(0), assign.values().get(0), assign.line());
      return;
    }
    List<Target> ready = new ArrayList<>();
    for (Expression target : targets) {
      ready.add(
          target instanceof Expression.Index index
              ? new Target(
                  target, expressions.temporary(index.object()), expressions.temporary(index.key()))
              : new Target(target, -1, -1));
    }
    int first = expressions.closedList(assign.values(), targets.size());
    for (int i = targets.size() - 1; i >= 0; i--) {
      store(ready.get(i), first + i, assign.line());
    }
  }

  private void assignOne(Expression target, Expression value, int line) {
    if (target instanceof Expression.Local local && isPlainLocal(local.variable())) {
      expressions.into(value, local.variable().register);
    } else if (target instanceof Expression.Index index) {
      boolean isReadLast =
          index.object() instanceof Expression.Local local && isOwnCell(local.variable());
      int object = isReadLast ? -1 : expressions.register(index.object());
      int key = expressions.operand(index.key());
      int stored = expressions.operand(value);
      store(
          new Target(target, isReadLast ? expressions.register(index.object()) : object, key),
          stored,
          line);
    } else {
      store(new Target(target, -1, -1), expressions.operand(value), line);
    }
  }

  private void store(Target target, int value, int line) {
    if (target.expression() instanceof Expression.Local local) {
      Variable variable = local.variable();
      if (isPlainLocal(variable)) {
        code.emit(line, Opcode.MOVE, variable.register, value, 0);
      } else if (isOwnCell(variable)) {
        code.emit(line, Opcode.SET_CELL, variable.register, value, 0);
      } else {
        code.emit(line, Opcode.SET_UPVALUE, upvalue(variable), value, 0);
      }
    } else if (target.expression() instanceof Expression.Global global) {
      int name = code.constant(global.name()) & ~Opcode.CONSTANT;
      code.emit(line, Opcode.SET_GLOBAL, name, value, 0);
    } else {
      code.emit(line, Opcode.SET_INDEX, target.object(), target.key(), value);
    }
  }

  // ---- Loops ----

  /**
   * Compiles a loop body. Returns the label of its breaks, which the caller places after the loop.
   */
  private Code.Label loopBody(List<Statement> body) {
    Code.Label outerEnd = loopEnd;
    Code.Label breaks = new Code.Label();
    loopEnd = breaks;
    block(body);
    loopEnd = outerEnd;
    return breaks;
  }

  private void whileLoop(Statement.While loop) {
    int start = code.position();
    Code.Label end = new Code.Label();
    expressions.jump(loop.condition(), false, end);
    Code.Label breaks = loopBody(loop.body());
    code.emit(loop.line(), Opcode.JUMP, start, 0, 0);
    code.here(end);
    code.here(breaks);
  }

  private void repeatLoop(Statement.Repeat loop) {
    int start = code.position();
    Code.Label outerEnd = loopEnd;
    loopEnd = new Code.Label();
    int free = code.free;
    int firstTemporary = code.firstTemporary;
    int count = declared.size();
    loop.body().forEach(this::statement);
    Code.Label again = new Code.Label();
    expressions.jump(loop.condition(), false, again);
    code.to(again, start);
    hide(count);
    code.free = free;
    code.firstTemporary = firstTemporary;
    code.here(loopEnd);
    loopEnd = outerEnd;
  }

  private void numericFor(Statement.NumericFor loop) {
    int base = expressions.temporary(loop.start());
    expressions.temporary(loop.limit());
    Expression step = loop.step();
    expressions.temporary(step == null ? new Expression.Constant(1.0) : step);
    Code.Label check = new Code.Label();
    code.jump(loop.line(), Opcode.FOR_PREPARE, check, base, 0);
    int start = code.position();
    Code.Label breaks = rounds(List.of(loop.variable()), loop.body());
    code.here(check);
    code.emit(loop.line(), Opcode.FOR_LOOP, start, base, 0);
    code.here(breaks);
  }

  private void genericFor(Statement.GenericFor loop) {
    int base = expressions.closedList(loop.iterator(), 3);
    Code.Label check = new Code.Label();
    code.jump(loop.line(), Opcode.JUMP, check, 0, 0);
    int start = code.position();
    Code.Label breaks = rounds(loop.variables(), loop.body());
    code.here(check);
    code.emit(loop.line(), Opcode.FOR_EACH, start, base, loop.variables().size());
    code.here(breaks);
  }

  /**
   * Compiles a loop body whose variables are fresh in each iteration. Returns the label of its
   * breaks.
   */
  private Code.Label rounds(List<Variable> variables, List<Statement> body) {
    int firstTemporary = code.firstTemporary;
    int count = declared.size();
    declare(variables, code.allocate(variables.size()));
    Code.Label breaks = loopBody(body);
    hide(count);
    code.firstTemporary = firstTemporary;
    return breaks;
  }
}
