package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;

import heartwood.engine.command.CommandException;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Decimals;
import heartwood.engine.search.text.CaseFolding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses one expression, by precedence climbing. */
final class ExpressionParser {
  private static final int MAX_BYTES = 64 << 10;
  private static final int MAX_DEPTH = 64;
  private static final int OPERATOR_STEPS = 100;

  private static final Pattern NAME = Pattern.compile("[\\w\\x80-\\xff]++");
  private static final Pattern NUMBER = Pattern.compile("[\\d.]++([eE][-+]?\\d++)?");

  private record Operation(Operator operator, Expression operand) {}

  private final String text;
  private final Consumer<String> onProperty;
  private int position;
  private int depth;

  private ExpressionParser(String text, Consumer<String> onProperty) {
    this.text = text;
    this.onProperty = onProperty;
  }

  /**
   * @param onProperty gets the name of each property that the expression reads
   */
  static Expression parse(String text, Consumer<String> onProperty) {
    if (text.length() > MAX_BYTES) {
      throw new CommandException("Expression is longer than " + MAX_BYTES + " bytes");
    }
    ExpressionParser parser = new ExpressionParser(text, onProperty);
    Expression expression = parser.expression(0);
    if (parser.position < text.length()) {
      throw parser.syntaxError();
    }
    return row -> {
      row.steps(text.length());
      return expression.evaluate(row);
    };
  }

  /** A chain such as {@code a + b + c} is a loop, so that only nesting uses the stack. */
  private Expression expression(int minPrecedence) {
    if (++depth > MAX_DEPTH) {
      throw new CommandException("Expression is nested deeper than " + MAX_DEPTH + " levels");
    }
    Expression first = operand();
    List<Operation> chain = new ArrayList<>();
    for (Operator next = operator(minPrecedence); next != null; next = operator(minPrecedence)) {
      chain.add(new Operation(next, expression(next.precedence + 1)));
    }
    depth--;
    if (chain.isEmpty()) {
      return first;
    }
    return row -> {
      row.steps((long) OPERATOR_STEPS * chain.size());
      Datum result = first.evaluate(row);
      for (Operation each : chain) {
        result = each.operator().apply(result, each.operand().evaluate(row));
      }
      return result;
    };
  }

  private @Nullable Operator operator(int minPrecedence) {
    for (Operator operator : Operator.values()) {
      if (operator.precedence >= minPrecedence && take(operator.symbol)) {
        return operator;
      }
    }
    return null;
  }

  private Expression operand() {
    if (take("(")) {
      Expression inner = expression(0);
      require(")");
      return inner;
    }
    if (take("!")) {
      Expression negated = expression(Operator.EQUAL.precedence);
      return row -> Datum.of(!negated.evaluate(row).isTrue());
    }
    if (take("-") || take("+")) {
      Datum sign = Datum.of(text.charAt(position - 1) == '-' ? -1 : 1);
      Expression signed = expression(Integer.MAX_VALUE);
      return row -> Operator.TIMES.apply(sign, signed.evaluate(row));
    }
    if (take("@")) {
      String name = name();
      onProperty.accept(name);
      return row -> row.read(name);
    }
    if (take("\"") || take("'")) {
      return constant(Datum.of(string(text.charAt(position - 1))));
    }
    String digits = match(NUMBER);
    if (!Double.isNaN(Decimals.parse(digits))) {
      position += digits.length();
      return constant(Datum.of(Decimals.parse(digits)));
    }
    String name = CaseFolding.fold(name());
    return switch (name) {
      case "null" -> constant(NULL);
      case "inf" -> constant(Datum.of(Double.POSITIVE_INFINITY));
      default -> call(name);
    };
  }

  private static Expression constant(Datum value) {
    return row -> value;
  }

  private Expression call(String name) {
    if (!take("(")) {
      throw new CommandException(
          "Unknown symbol '" + ByteStrings.shown(name) + "': a property begins with @");
    }
    List<Expression> arguments = new ArrayList<>();
    while (!take(")")) {
      if (!arguments.isEmpty()) {
        require(",");
      }
      arguments.add(expression(0));
    }
    return Functions.call(name, arguments);
  }

  private String string(char quote) {
    StringBuilder string = new StringBuilder();
    while (position < text.length()) {
      char next = text.charAt(position++);
      if (next == quote) {
        return string.toString();
      }
      string.append(next == '\\' && position < text.length() ? text.charAt(position++) : next);
    }
    throw syntaxError();
  }

  private String name() {
    String name = match(NAME);
    if (name.isEmpty()) {
      throw syntaxError();
    }
    position += name.length();
    return name;
  }

  private String match(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(position, text.length());
    return matcher.lookingAt() ? matcher.group() : "";
  }

  private void require(String symbol) {
    if (!take(symbol)) {
      throw syntaxError();
    }
  }

  /** Skips white space, and then the symbol if that follows. */
  private boolean take(String symbol) {
    while (position < text.length() && text.charAt(position) <= ' ') {
      position++;
    }
    boolean follows = text.startsWith(symbol, position);
    position += follows ? symbol.length() : 0;
    return follows;
  }

  private CommandException syntaxError() {
    return new CommandException(
        "Syntax error at offset "
            + position
            + " near '"
            + ByteStrings.shown(text.substring(position))
            + "'");
  }
}
