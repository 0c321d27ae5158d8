package heartwood.lua;

import java.util.Random;

/**
 * A program from a seed: it ends, it may fail, and it shows the values of its variables. It leaves
 * out what Lua does not fix: addresses, the order of a traversal, and the sign of a constant zero.
 */
final class RandomProgram {
  private static final String[] VARIABLES = {"a", "b", "c", "d", "t", "f", "g"};
  private static final String[] CONSTANTS = {
    "1", "2", "3", "7", "10", "0.5", "1e3", "'x'", "'10'", "'abc'", "''", "nil", "true", "false"
  };
  private static final String[] ARITHMETIC = {"+", "-", "*", "/", "%"};
  private static final String[] COMPARISONS = {"==", "~=", "<", "<=", ">", ">="};
  private static final String[] FIELDS = {"x", "y", "n"};

  private final Random random;
  private final StringBuilder text = new StringBuilder();
  private int loops;

  private RandomProgram(long seed) {
    this.random = new Random(seed);
  }

  static String of(long seed) {
    return new RandomProgram(seed).program();
  }

  private String program() {
    text.append("local a, b, c, d = 1, 'x', 2.5, nil\n")
        .append("local t = { 1, 2, 3, x = 5, y = 'z' }\n")
        .append("local function f(x, ...) a = x; return x, ... end\n")
        .append("g = function(...) return select('#', ...) end\n");
    for (int i = 0; i < 12; i++) {
      text.append("print(pcall(function()\n");
      statements(3);
      text.append("return ").append(expression(2)).append("\nend))\n");
      text.append("print(a, b, c, d, t[1], t[2], t[3], t[4], t.x, t.y, t.n)\n");
    }
    return text.toString();
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  // ---- Statements ----

  private void statements(int depth) {
    for (int i = random.nextInt(4); i >= 0; i--) {
      statement(depth);
    }
  }

  private void statement(int depth) {
    switch (random.nextInt(depth > 0 ? 13 : 6)) {
      case 0 -> line(oneOf("a", "b", "c", "d"), " = ", expression(3));
      case 1 -> line("t.", oneOf(FIELDS), " = ", expression(2));
      case 2 ->
          line("t[", oneOf("1", "2", "3", "4", "#t", "#t + 1"), "] = ", expression(2), " or 1");
      case 3 -> line("a, b = ", expression(2), ", ", expression(2));
      case 4 -> line("f(", expression(2), ", ", expression(1), ")");
      case 5 -> line("local ", oneOf("a", "b", "e"), " = ", expression(2));
      case 6, 7 -> {
        line("if ", expression(2), " then");
        statements(depth - 1);
        if (random.nextBoolean()) {
          line("elseif ", expression(2), " then");
          statements(depth - 1);
        }
        line("else");
        statements(depth - 1);
        line("end");
      }
      case 8 -> {
        line("for i = ", oneOf("1, 3", "3, 1, -1", "1, 2, 0.5", "2, 1"), " do");
        statements(depth - 1);
        line("c = ", oneOf("i", "c", "{ i }"));
        line("end");
      }
      case 9 -> {
        line("for i, v in ipairs(t) do");
        line("if i > 4 then break end");
        statements(depth - 1);
        line("end");
      }
      case 10 -> {
        String counter = "n" + loops++;
        line("local ", counter, " = 0");
        line("while ", counter, " < 3 and ", expression(1), " do");
        line(counter, " = ", counter, " + 1");
        statements(depth - 1);
        line("end");
      }
      case 11 -> {
        line("local function h(a, b)");
        statements(depth - 1);
        line("return ", expression(2), ", ", expression(1));
        line("end");
        line("c, d = h(", expression(1), ")");
      }
      default -> {
        line("do");
        statements(depth - 1);
        line("end");
      }
    }
  }

  private void line(String... parts) {
    for (String part : parts) {
      text.append(part);
    }
    text.append('\n');
  }

  // ---- Expressions ----

  private String expression(int depth) {
    if (depth == 0) {
      return random.nextBoolean() ? oneOf(VARIABLES) : oneOf(CONSTANTS);
    }
    int less = depth - 1;
    return switch (random.nextInt(16)) {
      case 0, 1 -> "(" + expression(less) + " " + oneOf(ARITHMETIC) + " " + operand(less) + ")";
      case 2 -> expression(less) + " " + oneOf(COMPARISONS) + " " + expression(0);
      case 3 -> "(" + expression(less) + " and " + expression(less) + ")";
      case 4 -> "(" + expression(less) + " or " + expression(less) + ")";
      case 5 -> "not " + operand(less);
      case 6 -> operand(less) + " .. " + operand(less);
      case 7 -> "#" + oneOf("t", "b", "'abc'", "a");
      case 8 -> "t." + oneOf(FIELDS);
      case 9 -> "t[" + expression(less) + "]";
      case 10 -> "(f(" + expression(less) + ", " + expression(less) + "))";
      case 11 -> "g(" + expression(less) + ", f(" + expression(0) + ", " + expression(0) + "))";
      case 12 ->
          "({ " + expression(less) + ", " + expression(less) + " })[" + oneOf("1", "2") + "]";
      case 13 -> "(" + oneOf("tonumber", "type", "math.floor") + "(" + expression(less) + "))";
      case 14 -> "-" + oneOf("a", "c", "t.x", "t[2]");
      default -> expression(0);
    };
  }

  /** Never constant, so lua5.1 cannot compute the operation when it compiles. */
  private String operand(int depth) {
    return switch (random.nextInt(depth > 0 ? 5 : 3)) {
      case 0, 1 -> oneOf("a", "b", "c", "d");
      case 2 -> "t." + oneOf(FIELDS);
      case 3 -> "t[" + expression(depth - 1) + "]";
      default -> "(f(" + expression(depth - 1) + "))";
    };
  }
}
