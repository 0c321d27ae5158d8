package heartwood.tools;

import heartwood.tools.help.HelpPage;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Lists the subcommands by task, and finds those that a mistyped word may mean. Stateless. */
final class CommandList {
  private record Group(String heading, String names) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("Every day", "status cli diff writers rewind watch changes"),
          new Group("Run nodes", "demo server redis-server cluster init certs"),
          new Group(
              "Back up and move data", "backup restore verify archive sandbox copy import export"),
          new Group("Maintain and repair", "usage defrag erase recover bug-report"),
          new Group("Measure and test", "bench simulate chaos"));

  private CommandList() {}

  static String render(CommandSpec main) {
    Map<String, CommandLine> left = new LinkedHashMap<>(main.subcommands());
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      Map<String, CommandLine> commands = new LinkedHashMap<>();
      for (String name : group.names().split(" ", -1)) {
        commands.computeIfAbsent(name, left::remove); // Only a checkout has all of them.
      }
      text.append(HelpPage.commands(group.heading(), commands.values()));
    }
    return text + HelpPage.commands("Other", left.values());
  }

  /** The commands that begin like a word, or differ from it by a typing error. */
  static List<String> similarTo(String word, Set<String> names) {
    String meant = word.equals("undo") ? "rewind" : word.toLowerCase(Locale.ROOT);
    return names.stream()
        .filter(
            name ->
                name.startsWith(meant)
                    || meant.startsWith(name)
                    || !Collections.disjoint(variantsOf(name), variantsOf(meant)))
        .toList();
  }

  /** The word, and what is left of it without any one letter. */
  private static List<String> variantsOf(String word) {
    return IntStream.rangeClosed(0, word.length())
        .mapToObj(i -> new StringBuilder(word).delete(i, i + 1).toString())
        .toList();
  }
}
