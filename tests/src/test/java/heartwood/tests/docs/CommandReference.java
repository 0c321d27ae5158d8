package heartwood.tests.docs;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.CommandFile;
import heartwood.engine.command.spec.SyntaxText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * Writes all commands as Markdown, from the command files: the syntax of Redis' commands, and a
 * link for each of our own. Stateless.
 */
final class CommandReference {
  private CommandReference() {}

  /** The lists, each under the heading of its group. */
  static String markdown() {
    StringBuilder text = new StringBuilder();
    List<String> groups = new ArrayList<>(CommandTable.GROUPS);
    groups.add(CommandTable.SENTINEL_GROUP);
    for (String group : groups) {
      text.append("### ").append(title(group)).append("\n\n");
      appendGroup(CommandFile.read(group), text);
    }
    return text.toString();
  }

  static String name(CommandDescription command) {
    return command.name().replace('|', ' ').toUpperCase(Locale.ROOT);
  }

  static String syntax(CommandDescription command) {
    return (name(command) + " " + SyntaxText.of(command.arguments())).strip();
  }

  /** Whether heartwood-commands.md has a section for the command. */
  static boolean hasFullEntry(CommandDescription command) {
    return isOurs(command) && !command.ownName().equals("help") && !isContainer(command);
  }

  /** Redis has JSON and search as modules. */
  static boolean isOurs(CommandDescription command) {
    return command.isOwn() && !command.name().matches("(json|ft)\\..*");
  }

  private static void appendGroup(List<CommandDescription> commands, StringBuilder text) {
    StringJoiner calls = new StringJoiner("\n", "```text\n", "\n```\n\n").setEmptyValue("");
    StringJoiner own = new StringJoiner(", ", "Heartwood's own: ", ".\n\n").setEmptyValue("");
    for (CommandDescription command : commands) {
      String name = name(command);
      if (hasFullEntry(command)) {
        String anchor = name.toLowerCase(Locale.ROOT).replace(' ', '-');
        own.add("[`" + name + "`](heartwood-commands.md#" + anchor + ")");
      } else if (command.summary().startsWith("Refused")) {
        calls.add(name + "    (refused)");
      } else if (!isContainer(command)) {
        calls.add(syntax(command));
      }
    }
    text.append(calls).append(own);
  }

  private static boolean isContainer(CommandDescription command) {
    return command.summary().startsWith("A container");
  }

  private static String title(String group) {
    if (group.equals("json")) {
      return "JSON";
    }
    List<String> words = List.of(group.split("-", -1));
    String first = words.get(0);
    return first.substring(0, 1).toUpperCase(Locale.ROOT) + String.join(" ", words).substring(1);
  }
}
