package heartwood.engine.types.json.regex;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.types.json.regex.Term.Anchor;
import heartwood.engine.types.json.regex.Term.Choice;
import heartwood.engine.types.json.regex.Term.Letter;
import heartwood.engine.types.json.regex.Term.Repeat;
import heartwood.engine.types.json.regex.Term.Sequence;
import heartwood.engine.types.json.text.Utf8;
import heartwood.engine.types.json.value.JsonMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A compiled regular expression, which tells whether it matches anywhere in a text. The time is
 * proportional to the text's length, times the number of states. Confined to one command.
 */
public final class Regex {
  /*
   * The expression becomes a nondeterministic automaton (K. Thompson, "Regular expression search
   * algorithm", 1968). The search keeps the set of states that the text so far can reach. It visits
   * each state at most once for each character, so it never backtracks.
   */
  private static final int MAX_SIZE = 20_000;
  private static final String TOO_LARGE = "ERR the regular expression is too large";

  /** The memory that compiling takes, for each byte and each part of a pattern. */
  private static final int BYTES_A_PART = 100;

  private static final int STEPS_A_BYTE = 200;
  private static final int STEPS_A_PART = 50;
  private static final int STEPS_A_STATE = 8;

  /** Reads a letter, tests an anchor, or forks if it has no term. */
  private static final class State {
    final @Nullable Term term;
    @Nullable State next;
    @Nullable State other;

    /** The last round of the search that has reached this state. */
    long round;

    State(@Nullable Term term, @Nullable State next, @Nullable State other) {
      this.term = term;
      this.next = next;
      this.other = other;
    }
  }

  private final State accepted = new State(null, null, null);
  private final State start;
  private final int patternLength;
  private final JsonMeter compileMeter;
  private final ArrayDeque<State> pending = new ArrayDeque<>();

  /** The states that want to read the next character. */
  private final List<State> reading = new ArrayList<>();

  private int partCount;
  private long round;

  private Regex(byte[] pattern, JsonMeter meter) {
    patternLength = pattern.length;
    compileMeter = meter;
    start = compile(RegexParser.parse(pattern), accepted);
  }

  /**
   * Compiles a pattern in UTF-8. An invalid one matches nothing, as in RedisJSON.
   *
   * @throws CommandException if the pattern is too large, or has syntax that only RedisJSON knows
   */
  public static Regex compile(byte[] pattern, JsonMeter meter) {
    Errors.require(pattern.length <= MAX_SIZE, TOO_LARGE);
    meter.steps((long) STEPS_A_BYTE * pattern.length);
    return new Regex(pattern, meter);
  }

  /** The memory that a caller must collect if it keeps this expression. At most 4 MB. */
  public long heapBytes() {
    return (long) BYTES_A_PART * (patternLength + partCount);
  }

  /** Returns the state that matches a term, and then goes on with {@code next}. */
  private State compile(Term term, State next) {
    Errors.require(++partCount <= MAX_SIZE, TOO_LARGE);
    compileMeter.steps(STEPS_A_PART);
    if (term instanceof Sequence sequence) {
      State first = next;
      for (int i = sequence.terms().size() - 1; i >= 0; i--) {
        first = compile(sequence.terms().get(i), first);
      }
      return first;
    }
    if (term instanceof Choice choice) {
      State first = new State(null, null, null);
      for (Term branch : choice.terms()) {
        first = new State(null, compile(branch, next), first);
      }
      return first;
    }
    return term instanceof Repeat repeat ? repeat(repeat, next) : new State(term, next, null);
  }

  private State repeat(Repeat repeat, State next) {
    State first = next;
    int copies = repeat.min();
    if (repeat.max() == Repeat.UNLIMITED) {
      State loop = new State(null, null, next);
      State body = compile(repeat.term(), loop);
      loop.next = body;
      first = copies == 0 ? loop : body;
      copies--;
    }
    for (int i = repeat.min(); i < repeat.max(); i++) {
      first = new State(null, compile(repeat.term(), first), next);
    }
    for (int i = 0; i < copies; i++) {
      first = compile(repeat.term(), first);
    }
    return first;
  }

  /**
   * @param text valid UTF-8
   */
  public boolean isFoundIn(byte[] text, JsonMeter meter) {
    pending.clear();
    int before = Anchor.EDGE;
    for (int offset = 0; ; offset += Utf8.length(before)) {
      int letter = offset < text.length ? Utf8.codePointAt(text, offset) : Anchor.EDGE;
      pending.push(start); // A match may begin at any position.
      meter.steps(advance(before, letter));
      if (accepted.round == round || letter == Anchor.EDGE) {
        return accepted.round == round;
      }
      for (State state : reading) {
        if (state.term instanceof Letter wanted && wanted.set().test(letter)) {
          push(state.next);
        }
      }
      before = letter;
    }
  }

  /** Follows forks and anchors from the pending states. Returns the steps of the whole round. */
  private long advance(int before, int after) {
    round++;
    reading.clear();
    long steps = 0;
    for (State state = pending.poll(); state != null; state = pending.poll()) {
      steps += STEPS_A_STATE;
      if (state.round == round) {
        continue;
      }
      state.round = round;
      if (state.term instanceof Letter letter) {
        steps += letter.steps();
        reading.add(state);
      } else if (!(state.term instanceof Anchor anchor) || anchor.holds(before, after)) {
        push(state.next);
        push(state.other);
      }
    }
    return steps;
  }

  private void push(@Nullable State state) {
    if (state != null) {
      pending.push(state);
    }
  }
}
