package heartwood.tests.docs;

import static java.util.stream.Collectors.joining;

import heartwood.tools.Main;
import heartwood.tools.backup.BackupCheck;
import heartwood.tools.help.HelpPage;
import heartwood.tools.help.HelpText;
import heartwood.tools.node.ServerCommand;
import heartwood.tools.node.VerifyCommand;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the help of the installed subcommands as Markdown. Confined to one thread. */
final class SubcommandReference {
  /** The options of these classes stand once, because many subcommands have them. */
  private static final Map<String, String> TOPICS =
      Map.of(
          "TargetOptions",
          "addresses",
          "ClusterDirOption",
          "folders",
          "WithDir",
          "folders",
          "ConnectOptions",
          "login",
          "TlsOptions",
          "TLS",
          "S3Options",
          "S3");

  private final StringBuilder page = new StringBuilder();
  private final Map<String, Set<String>> rowsByTopic = new LinkedHashMap<>();

  private SubcommandReference() {}

  static String markdown() {
    SubcommandReference reference = new SubcommandReference();
    reference.addSubcommands(Main.commandLine(List.of()));
    // The site's search lists the rows of a flag in the page's order, so the shared ones are first.
    StringBuilder shared = new StringBuilder("\n## Shared options\n");
    reference.rowsByTopic.forEach(
        (topic, rows) -> shared.append("\n### Options for " + topic + "\n" + table(rows)));
    return shared + "\n## Subcommands\n" + reference.page;
  }

  private void addSubcommands(CommandLine parent) {
    List<CommandLine> commands = new ArrayList<>(Set.copyOf(parent.getSubcommands().values()));
    commands.sort(Comparator.comparing(CommandLine::getCommandName));
    for (CommandLine command : commands) {
      add(command.getCommandSpec());
      addSubcommands(command);
    }
  }

  private void add(CommandSpec command) {
    Set<String> rows = new LinkedHashSet<>();
    Set<String> links = new LinkedHashSet<>();
    if (command.userObject() instanceof ServerCommand) {
      links.add("[every directive](configuration.md#directives)");
    }
    // verify passes the arguments for a backup on to a parser of their own.
    boolean isVerify = command.userObject() instanceof VerifyCommand;
    for (ArgSpec argument :
        (isVerify ? CommandSpec.forAnnotatedObject(new BackupCheck()) : command).args()) {
      String topic = topicOf(argument);
      if (topic != null) {
        rowsByTopic.computeIfAbsent(topic, unused -> new LinkedHashSet<>()).add(row(argument));
        links.add("[" + topic + "](#options-for-" + topic.toLowerCase(Locale.ROOT) + ")");
      } else if (isShown(argument)) {
        rows.add(isVerify ? row(argument).replace("Required. ", "") : row(argument));
      }
    }
    page.append("\n### ").append(command.qualifiedName()).append("\n\n");
    page.append(text(command.usageMessage().description()));
    page.append(links.isEmpty() ? "" : " Further options: " + String.join(", ", links) + ".");
    page.append('\n').append(table(rows));
    String synopsis = keepLines(command.usageMessage().customSynopsis());
    String notes = String.join("\n", command.usageMessage().footer()).strip();
    String footer = keepLines(synopsis, HelpText.paragraphs(notes, 0));
    page.append("\n```text\n").append(footer).append(footer.isEmpty() ? "" : "\n");
    HelpPage.examples(command).forEach(example -> page.append("Example: " + example + "\n"));
    page.append("```\n");
  }

  private static @Nullable String topicOf(ArgSpec argument) {
    return argument.userObject() instanceof Field field
        ? TOPICS.get(field.getDeclaringClass().getSimpleName())
        : null;
  }

  private static boolean isShown(ArgSpec argument) {
    return argument instanceof OptionSpec option
        ? !option.hidden() && !option.usageHelp() && !option.versionHelp()
        : !argument.hidden() && (argument.required() || argument.description().length > 0);
  }

  private static String row(ArgSpec argument) {
    String meaning = (argument.required() ? "Required. " : "") + text(argument.description());
    return "| `%s` | %s |\n"
        .formatted(
            HelpPage.term(argument).replace("|", "\\|"), meaning.strip().replace("|", "\\|"));
  }

  private static String table(Set<String> rows) {
    return rows.isEmpty() ? "" : "\n| argument | meaning |\n|---|---|\n" + String.join("", rows);
  }

  private static String text(String[] lines) {
    return String.join(" ", lines).strip().replaceAll("[*<\\\\]", "\\\\$0");
  }

  /** Joins lines, without empty ones at either end. */
  private static String keepLines(String... lines) {
    return String.join("\n", lines)
        .strip()
        .lines()
        .map(line -> line.stripTrailing() + "\n")
        .collect(joining());
  }
}
