package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;

import java.util.function.DoubleBinaryOperator;

/** The binary operators of expressions. A symbol stands before those that are its prefix. */
enum Operator {
  OR("||", 0),
  AND("&&", 1),
  EQUAL("==", 2),
  NOT_EQUAL("!=", 2),
  AT_MOST("<=", 2),
  AT_LEAST(">=", 2),
  LESS("<", 2),
  GREATER(">", 2),
  PLUS("+", 3),
  MINUS("-", 3),
  TIMES("*", 4),
  DIVIDE("/", 4),
  REMAINDER("%", 4),
  POWER("^", 5);

  final String symbol;
  final int precedence;

  Operator(String symbol, int precedence) {
    this.symbol = symbol;
    this.precedence = precedence;
  }

  Datum apply(Datum a, Datum b) {
    return switch (this) {
      case OR -> Datum.of(a.isTrue() || b.isTrue());
      case AND -> Datum.of(a.isTrue() && b.isTrue());
      case EQUAL -> Datum.of(order(a, b) == 0);
      case NOT_EQUAL -> Datum.of(order(a, b) != 0);
      case AT_MOST -> Datum.of(order(a, b) <= 0);
      case AT_LEAST -> Datum.of(order(a, b) >= 0);
      case LESS -> Datum.of(order(a, b) < 0);
      case GREATER -> Datum.of(order(a, b) > 0);
      case PLUS -> calculate(a, b, (x, y) -> x + y);
      case MINUS -> calculate(a, b, (x, y) -> x - y);
      case TIMES -> calculate(a, b, (x, y) -> x * y);
      case DIVIDE -> calculate(a, b, (x, y) -> x / y);
      case REMAINDER -> calculate(a, b, (x, y) -> x % y);
      case POWER -> calculate(a, b, StrictMath::pow);
    };
  }

  /** Negative, zero or positive; NaN if the values are neither equal nor ordered. */
  private static double order(Datum a, Datum b) {
    if (a instanceof Datum.Text && b instanceof Datum.Text) {
      return a.text().compareTo(b.text());
    }
    if (a instanceof Datum.Numeric || b instanceof Datum.Numeric) {
      return a.number() == b.number() ? 0 : a.number() - b.number();
    }
    return a.identity().equals(b.identity()) ? 0 : Double.NaN;
  }

  private static Datum calculate(Datum a, Datum b, DoubleBinaryOperator operation) {
    double x = a.number();
    double y = b.number();
    return Double.isNaN(x) || Double.isNaN(y) ? NULL : Datum.of(operation.applyAsDouble(x, y));
  }
}
