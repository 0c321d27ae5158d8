package heartwood.engine.types.json.regex;

import java.util.List;
import java.util.function.IntPredicate;

/** A part of a parsed regular expression. Immutable. */
sealed interface Term {
  /**
   * One character of a set.
   *
   * @param steps the cost of one test
   */
  record Letter(IntPredicate set, int steps) implements Term {
    Letter negate() {
      return new Letter(set.negate(), steps);
    }
  }

  /** A condition on the characters around a position. Outside the text, they are {@link #EDGE}. */
  @FunctionalInterface
  non-sealed interface Anchor extends Term {
    int EDGE = -1;

    boolean holds(int before, int after);
  }

  record Sequence(List<Term> terms) implements Term {}

  record Choice(List<Term> terms) implements Term {}

  record Repeat(Term term, int min, int max) implements Term {
    static final int UNLIMITED = -1;
  }
}
