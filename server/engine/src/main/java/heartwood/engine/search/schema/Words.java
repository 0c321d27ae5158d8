package heartwood.engine.search.schema;

import heartwood.engine.command.CommandException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cursor over the arguments of a definition or a pipeline. Confined to one command. */
public final class Words {
  private final List<String> words;
  private int position;

  public Words(List<String> words) {
    this.words = words;
  }

  /** How many words have been taken. */
  public int position() {
    return position;
  }

  public boolean hasNext() {
    return position < words.size();
  }

  /** A coming word with its ASCII letters in upper case; empty beyond the end. The next is 0. */
  public String peek(int ahead) {
    if (position + ahead >= words.size()) {
      return "";
    }
    char[] letters = words.get(position + ahead).toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (letters[i] >= 'a' && letters[i] <= 'z') {
        letters[i] = (char) (letters[i] - 'a' + 'A');
      }
    }
    return new String(letters);
  }

  public boolean tryTake(String keyword) {
    boolean isNext = peek(0).equals(keyword);
    position += isNext ? 1 : 0;
    return isNext;
  }

  /** Takes the next word if it names one of these constants. */
  <E extends Enum<E>> @Nullable E tryTake(List<E> constants) {
    for (E constant : constants) {
      if (tryTake(constant.name())) {
        return constant;
      }
    }
    return null;
  }

  /** The value of an option, which must name one of these constants. */
  <E extends Enum<E>> E oneOf(String option, E[] constants) {
    E constant = tryTake(List.of(constants));
    if (constant == null) {
      throw unsupported(option + " " + next(option));
    }
    return constant;
  }

  public String next(String option) {
    if (!hasNext()) {
      throw bad(option, "Expected an argument, but none provided");
    }
    return words.get(position++);
  }

  public double number(String option, int min, int max) {
    double number = Decimals.parse(next(option));
    if (!(number >= min && number <= max)) {
      throw bad(option, "Expected a number from " + min + " to " + max);
    }
    return number;
  }

  public int integer(String option, int min, int max) {
    double number = number(option, min, max);
    if (number != (int) number) {
      throw bad(option, "Expected an integer");
    }
    return (int) number;
  }

  /** A count, and then so many words. */
  public List<String> counted(String option, int maxCount) {
    List<String> values = new ArrayList<>();
    for (int count = integer(option, 0, maxCount); count > 0; count--) {
      values.add(next(option));
    }
    return values;
  }

  public static CommandException bad(String option, String reason) {
    return new CommandException("Bad arguments for " + option + ": " + reason);
  }

  public static CommandException unsupported(String what) {
    return new CommandException("ERR " + ByteStrings.shown(what) + " is not supported");
  }
}
