package heartwood.engine.search.schema;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.OptionCursor;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes the values of options in a definition or a pipeline, with RediSearch's errors. Strings are
 * {@link ByteStrings}, and {@code option} is the name that an error shows. Stateless.
 */
public final class SearchSyntax {
  public static final String NO_ARGUMENT = "Expected an argument, but none provided";

  private SearchSyntax() {}

  public static OptionCursor cursorOver(List<String> words) {
    return new OptionCursor(
        Arguments.of(words.stream().map(ByteStrings::bytes).toArray(byte[][]::new)), 0);
  }

  /** Changes only ASCII letters, so that no other byte can spell a keyword. */
  public static String upperCase(String word) {
    char[] letters = word.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (letters[i] >= 'a' && letters[i] <= 'z') {
        letters[i] = (char) (letters[i] - 'a' + 'A');
      }
    }
    return new String(letters);
  }

  public static String word(OptionCursor words, String option) {
    if (!words.hasNext()) {
      throw bad(option, NO_ARGUMENT);
    }
    return ByteStrings.of(words.args(), words.take());
  }

  static <E extends Enum<E>> E oneOf(OptionCursor words, String option, E[] constants) {
    E constant = words.tryTake(constants);
    if (constant == null) {
      throw unsupported(option + " " + word(words, option));
    }
    return constant;
  }

  public static double number(OptionCursor words, String option, int min, int max) {
    double number = Decimals.parse(word(words, option));
    if (!(number >= min && number <= max)) {
      throw bad(option, "Expected a number from " + min + " to " + max);
    }
    return number;
  }

  public static int integer(OptionCursor words, String option, int min, int max) {
    double number = number(words, option, min, max);
    if (number != (int) number) {
      throw bad(option, "Expected an integer");
    }
    return (int) number;
  }

  /** Takes a count and that many words, and returns the words. */
  public static List<String> counted(OptionCursor words, String option, int maxCount) {
    List<String> values = new ArrayList<>();
    for (int count = integer(words, option, 0, maxCount); count > 0; count--) {
      values.add(word(words, option));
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
