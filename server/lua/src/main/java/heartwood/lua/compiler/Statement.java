package heartwood.lua.compiler;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement in the syntax tree. */
sealed interface Statement {
  /** The line at which the statement starts. */
  int line();

  record Local(List<Variable> variables, List<Expression> values, int line) implements Statement {}

  record LocalFunction(Variable variable, Expression.Function function, int line)
      implements Statement {}

  record Assign(List<Expression> targets, List<Expression> values, int line) implements Statement {}

  record Call(Expression.Call call, int line) implements Statement {}

  record Do(List<Statement> body, int line) implements Statement {}

  record While(Expression condition, List<Statement> body, int line) implements Statement {}

  record Repeat(List<Statement> body, Expression condition, int line) implements Statement {}

  record Clause(Expression condition, List<Statement> body) {}

  record If(List<Clause> clauses, @Nullable List<Statement> otherwise, int line)
      implements Statement {}

  record NumericFor(
      Variable variable,
      Expression start,
      Expression limit,
      @Nullable Expression step,
      List<Statement> body,
      int line)
      implements Statement {}

  record GenericFor(
      List<Variable> variables, List<Expression> iterator, List<Statement> body, int line)
      implements Statement {}

  record Return(List<Expression> values, int line) implements Statement {}

  record Break(int line) implements Statement {}
}
