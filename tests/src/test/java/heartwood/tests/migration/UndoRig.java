package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.Replied;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs {@code heartwood rewind}, and the commands that it prints. */
abstract class UndoRig extends MigrationRig {
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|[^' ])+");

  /** Runs commands, and returns the options for their interval. */
  final String damage(String... commands) {
    String before = now();
    heartwood.run(commands);
    return " --to " + before + " --until " + now();
  }

  final String now() {
    return "@" + Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  final ToolRun rewind(String options) {
    return run("heartwood rewind -p " + heartwood.port + " " + options);
  }

  /** Runs a command line, whose words may have single quotes. */
  static ToolRun run(String line) {
    return new ToolRun(wordsOf(line).toArray());
  }

  /** The words after the program's name. */
  static List<String> wordsOf(String line) {
    return WORD.matcher(line)
        .results()
        .skip(1)
        .map(MatchResult::group)
        .map(word -> word.replace("'", ""))
        .toList();
  }

  /** The line after the last one with a text. */
  static String commandAfter(String text, String output) {
    assertThat(output).contains(text);
    return output.substring(output.lastIndexOf(text)).lines().toList().get(1).strip();
  }

  final List<String> texts(String command) {
    return Replied.texts(heartwood.call(command.split(" ", -1)));
  }
}
