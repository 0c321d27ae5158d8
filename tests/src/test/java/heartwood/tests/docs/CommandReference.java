package heartwood.tests.docs;

import heartwood.server.command.CommandTable;
import heartwood.server.command.spec.CommandDescription;
import heartwood.server.command.spec.CommandFile;
import heartwood.server.command.spec.SyntaxText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Writes all commands as Markdown, with a table for each group, from the command files. Stateless.
 */
final class CommandReference {
  private CommandReference() {}

  /** The tables, each under a heading. */
  static String markdown() {
    StringBuilder text = new StringBuilder();
    List<String> groups = new ArrayList<>(CommandTable.GROUPS);
    groups.add(CommandTable.SENTINEL_GROUP);
    for (String group : groups) {
      text.append("### ").append(title(group)).append("\n\n");
      text.append("| command | what it does |\n|---|---|\n");
      for (CommandDescription command : CommandFile.read(group)) {
        appendRow(command, text);
      }
      text.append('\n');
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
    return isOurs(command)
        && !command.ownName().equals("help")
        && !command.summary().startsWith("A container");
  }

  /** Redis has JSON and search as modules. */
  static boolean isOurs(CommandDescription command) {
    return command.isOwn() && !command.name().matches("(json|ft)\\..*");
  }

  private static void appendRow(CommandDescription command, StringBuilder text) {
    String call = syntax(command);
    text.append("| `").append(call.replace("|", "\\|")).append("` | ").append(command.summary());
    if (command.deprecatedSince() != null) {
      text.append(" Deprecated: use ").append(command.replacedBy()).append('.');
    }
    if (hasFullEntry(command)) {
      String anchor = name(command).toLowerCase(Locale.ROOT).replace(' ', '-');
      text.append(" [Details](heartwood-commands.md#").append(anchor).append(')');
    }
    text.append(" |\n");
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
