package heartwood.tools.help;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_HEADER;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_SYNOPSIS;

import heartwood.tools.help.SharedOptions.Topic;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Writes the help of a command: examples, purpose, usage, options by importance. Stateless. */
public final class HelpPage {
  /** A command that picocli cannot describe, such as one that parses its own arguments. */
  public interface OwnSections {
    /** Replaces the sections for the options and subcommands. */
    String helpSections(CommandSpec command);
  }

  private HelpPage() {}

  /** Makes picocli print these sections for one command. */
  public static void install(CommandLine command) {
    UsageMessageSpec usage = command.getCommandSpec().usageMessage();
    Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>();
    sections.put(SECTION_KEY_HEADER, help -> exampleSection(help.commandSpec()));
    sections.put(SECTION_KEY_DESCRIPTION, help -> prose(" ", usage.description()));
    sections.put(SECTION_KEY_SYNOPSIS, HelpPage::synopsis);
    sections.put(SECTION_KEY_FOOTER, help -> prose("\n", usage.footer()));
    sections.put(SECTION_KEY_OPTION_LIST, help -> lists(help.commandSpec()));
    usage
        .sectionKeys(List.copyOf(sections.keySet()))
        .sectionMap(sections)
        .synopsisSubcommandLabel("COMMAND");
  }

  /** The page of a command that runs without picocli. */
  public static String of(Object annotated) {
    CommandLine command = new CommandLine(annotated);
    install(command);
    return command.getUsageMessage(Help.Ansi.OFF);
  }

  private static String prose(String separator, String[] parts) {
    String text = String.join(separator, parts).strip();
    return text.isEmpty() ? "" : "\n" + HelpText.paragraphs(text, 0);
  }

  private static String exampleSection(CommandSpec command) {
    List<String> examples = examples(command);
    return (examples.size() == 1 ? "Example:\n" : "Examples:\n")
        + examples.stream().map(HelpText::command).collect(joining());
  }

  public static List<String> examples(CommandSpec command) {
    return List.of(pageOf(command).examples());
  }

  /** A command is an object or a method. */
  private static Page pageOf(CommandSpec command) {
    Object code = command.userObject();
    AnnotatedElement element = code instanceof AnnotatedElement method ? method : code.getClass();
    return requireNonNull(element.getAnnotation(Page.class), command.name() + " has no @Page");
  }

  /** Names only the options that are required. */
  private static String synopsis(Help help) {
    CommandSpec command = help.commandSpec();
    String required =
        command.options().stream()
            .filter(ArgSpec::required)
            .map(each -> term(each) + " ")
            .collect(joining());
    String forms =
        command.usageMessage().customSynopsis().length > 0
            ? help.customSynopsis()
            : help.abbreviatedSynopsis().replace("[OPTIONS]", required + "[OPTIONS]");
    return "\nUsage: " + HelpText.paragraphs(forms.strip(), "Usage: ".length()).stripLeading();
  }

  private static String lists(CommandSpec command) {
    return command.userObject() instanceof OwnSections own
        ? own.helpSections(command)
        : commands("Commands", command.subcommands().values()) + arguments(command);
  }

  /** A section with the first sentence about each command. */
  public static String commands(String heading, Collection<CommandLine> commands) {
    Map<String, String> rows = new LinkedHashMap<>();
    for (CommandLine command : commands) {
      if (!command.getCommandSpec().usageMessage().hidden()) {
        String purpose = String.join(" ", command.getCommandSpec().usageMessage().description());
        rows.put(command.getCommandName(), purpose.replaceFirst("(?<=\\.) .*", ""));
      }
    }
    return HelpText.section(heading, rows);
  }

  /** The sections with the parameters and the options. */
  public static String arguments(CommandSpec command) {
    StringBuilder text = new StringBuilder();
    text.append(section("Arguments", shown(command.positionalParameters())));
    List<OptionSpec> rest = new ArrayList<>(shown(command.options()));
    String[] groups = pageOf(command).groups();
    for (String group : groups) {
      int colon = group.lastIndexOf(": ");
      List<OptionSpec> options =
          Stream.of(group.substring(colon + 2).split(" ", -1))
              .map(name -> requireNonNull(command.findOption(name), name))
              .toList();
      rest.removeAll(options);
      text.append(section(group.substring(0, colon), options));
    }
    text.append(section(groups.length == 0 ? "Options" : "Other options", about(null, rest)));
    for (Topic topic : Topic.values()) {
      text.append(section(topic.heading, about(topic, rest)));
    }
    return text.toString();
  }

  private static List<OptionSpec> about(@Nullable Topic topic, List<OptionSpec> options) {
    return options.stream().filter(option -> topicOf(option) == topic).toList();
  }

  private static @Nullable Topic topicOf(OptionSpec option) {
    SharedOptions shared =
        option.userObject() instanceof Field field
            ? field.getDeclaringClass().getAnnotation(SharedOptions.class)
            : null;
    return shared == null ? null : shared.value();
  }

  /** Every command has --help and --version, so no page lists them. */
  private static <T extends ArgSpec> List<T> shown(List<T> arguments) {
    return arguments.stream()
        .filter(each -> !each.hidden())
        .filter(
            each ->
                !(each instanceof OptionSpec option
                    && (option.usageHelp() || option.versionHelp())))
        .toList();
  }

  private static String section(String heading, List<? extends ArgSpec> arguments) {
    Map<String, String> rows = new LinkedHashMap<>();
    arguments.forEach(each -> rows.put(term(each), String.join(" ", each.description())));
    return HelpText.section(heading, rows);
  }

  /** The names of an option, if it is one, and the label of its value. */
  public static String term(ArgSpec argument) {
    String label = argument.arity().max() == 0 ? "" : argument.paramLabel();
    return argument instanceof OptionSpec option
        ? (String.join(", ", option.names()) + " " + label).strip()
        : label;
  }
}
