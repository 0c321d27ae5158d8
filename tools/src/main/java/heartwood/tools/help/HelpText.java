package heartwood.tools.help;

import static java.util.stream.Collectors.joining;

import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lays out the parts of a help page in picocli's tables. Stateless. */
public final class HelpText {
  public static final int WIDTH = UsageMessageSpec.DEFAULT_USAGE_WIDTH;

  /** The meaning of a longer term begins on the next line. */
  private static final int MAX_TERM_CHARS = 24;

  /** Picocli would break {@code ./data} or a URL at these places, unless they have glue. */
  private static final Pattern INSIDE_WORD =
      Pattern.compile("(?<=[\\p{Punct}&&[^-]])(?=\\S)|(?<=\\w)(?=[(\\[])");

  private static final String GLUE = "\ufeff";

  /** The words that fit beside the indent and the backslash, or one longer word. */
  private static final Pattern COMMAND_PART = Pattern.compile("(^.{1,76}|\\S.{0,71}|\\S+)(?= |$)");

  private HelpText() {}

  /** Each line of the text is a paragraph. */
  public static String paragraphs(String text, int indent) {
    TextTable table = table(new Column(WIDTH, indent, Overflow.WRAP));
    table.addRowValues(glued(text));
    return text.isEmpty() ? "" : table.toString().replace(GLUE, "");
  }

  /** An indented command line. A shell must still read it as one, so picocli cannot wrap it. */
  public static String command(String line) {
    return COMMAND_PART
        .matcher(line)
        .results()
        .map(MatchResult::group)
        .collect(joining(" \\\n      ", "  ", "\n"));
  }

  /** Terms beside their meanings, after an empty line and a heading. Empty without rows. */
  public static String section(String heading, Map<String, String> rows) {
    int termChars =
        rows.keySet().stream()
            .mapToInt(String::length)
            .filter(chars -> chars <= MAX_TERM_CHARS)
            .max()
            .orElse(2);
    TextTable table =
        table(
            new Column(termChars + 2, 2, Overflow.SPAN),
            new Column(WIDTH - termChars - 2, 2, Overflow.WRAP));
    rows.forEach((term, meaning) -> table.addRowValues(term, glued(meaning)));
    return rows.isEmpty() ? "" : "\n" + heading + ":\n" + table.toString().replace(GLUE, "");
  }

  private static String glued(String text) {
    return INSIDE_WORD.matcher(text).replaceAll(GLUE);
  }

  private static TextTable table(Column... columns) {
    TextTable table = TextTable.forColumns(Help.defaultColorScheme(Help.Ansi.OFF), columns);
    table.indentWrappedLines = 0;
    return table;
  }
}
