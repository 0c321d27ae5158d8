package heartwood.lua.compiler;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The names visible at the parser's current position in a function. */
final class FunctionScope {
  private static final int MAX_LOCALS = 200;
  private static final int MAX_UPVALUES = 60;

  final @Nullable FunctionScope outer;
  final int line;
  final boolean isVararg;

  /** Whether the function uses {@code ...} directly and so needs no {@code arg} table. */
  boolean usesVararg;

  int loopDepth;

  /** Variables of outer functions that are used by this function or its nested functions. */
  final List<Variable> upvalues = new ArrayList<>();

  private final List<Variable> visible = new ArrayList<>();

  FunctionScope(@Nullable FunctionScope outer, int line, boolean isVararg) {
    this.outer = outer;
    this.line = line;
    this.isVararg = isVararg;
  }

  /** The number of visible variables. Pass it to {@link #hideFrom} at the end of a block. */
  int visibleCount() {
    return visible.size();
  }

  void hideFrom(int count) {
    visible.subList(count, visible.size()).clear();
  }

  void show(Variable variable, Lexer lexer) {
    requireRoom(visible.size(), MAX_LOCALS, "local variables", lexer);
    visible.add(variable);
  }

  /** The variable with that name, of this function or an outer one; null for a global. */
  @Nullable Variable find(String name, Lexer lexer) {
    for (int i = visible.size() - 1; i >= 0; i--) {
      if (visible.get(i).name.equals(name)) {
        return visible.get(i);
      }
    }
    Variable variable = outer == null ? null : outer.find(name, lexer);
    if (variable != null) {
      variable.isCaptured = true;
      if (!upvalues.contains(variable)) {
        requireRoom(upvalues.size(), MAX_UPVALUES, "upvalues", lexer);
        upvalues.add(variable);
      }
    }
    return variable;
  }

  private void requireRoom(int count, int limit, String what, Lexer lexer) {
    if (count >= limit) {
      String function = outer == null ? "main function" : "function at line " + line;
      throw lexer.plainError(function + " has more than " + limit + " " + what);
    }
  }
}
