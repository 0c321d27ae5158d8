package heartwood.engine.command.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.script.FunctionLibraries;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the first line of a library: {@code #!lua name=mylib}. Stateless. */
final class LibraryHeader {
  private static final String BAD_NAME =
      "ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";
  private static final String LONG_NAME =
      "ERR Names of libraries and functions can have at most "
          + FunctionLibraries.MAX_NAME_BYTES
          + " characters";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_]+");
  private static final String NAME_OPTION = "name=";

  private LibraryHeader() {}

  /** The error for a name of a library or a function, or null if the name is valid. */
  static @Nullable String faultOf(String name) {
    if (!NAME.matcher(name).matches()) {
      return BAD_NAME;
    }
    return name.length() > FunctionLibraries.MAX_NAME_BYTES ? LONG_NAME : null;
  }

  /**
   * @throws CommandException with Redis' error if the line is missing or wrong
   */
  static String nameIn(byte[] code) {
    Errors.require(Script.hasShebang(code), "ERR Missing library metadata");
    int end = Script.endOfFirstLine(code);
    Errors.require(end != code.length, "ERR Invalid library metadata");
    String[] words = new String(code, 0, end, UTF_8).strip().split("\\s+", -1);
    String name = null;
    for (String word : List.of(words).subList(1, words.length)) {
      if (!word.regionMatches(true, 0, NAME_OPTION, 0, NAME_OPTION.length())) {
        throw new CommandException("ERR Invalid metadata value given: " + word);
      }
      if (name != null) {
        throw new CommandException(
            "ERR Invalid metadata value, name argument was given multiple times");
      }
      name = word.substring(NAME_OPTION.length()).replaceFirst("^([\"'])(.*)\\1$", "$2");
    }
    if (name == null) {
      throw new CommandException("ERR Library name was not given");
    }
    String fault = faultOf(name);
    if (fault != null) {
      throw new CommandException(fault);
    }
    if (!words[0].equalsIgnoreCase("#!lua")) {
      throw new CommandException("ERR Engine '" + words[0].substring(2) + "' not found");
    }
    return name;
  }
}
