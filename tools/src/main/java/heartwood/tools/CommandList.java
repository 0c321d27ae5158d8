package heartwood.tools;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import picocli.CommandLine.Help;

/** Lists the subcommands by task, and finds those that a mistyped word may mean. Stateless. */
final class CommandList {
  private record Group(String heading, String names) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("Every day", "status cli rewind watch changes"),
          new Group("Run nodes", "demo server redis-server cluster init certs"),
          new Group("Back up and move data", "backup restore verify archive import export"),
          new Group("Maintain and repair", "usage defrag erase recover bug-report"),
          new Group("Measure and test", "bench simulate chaos"));

  private CommandList() {}

  static String render(Help help) {
    Map<String, Help> left = new LinkedHashMap<>(help.subcommands());
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      Map<String, Help> commands = new LinkedHashMap<>();
      for (String name : group.names().split(" ", -1)) {
        commands.computeIfAbsent(name, left::remove); // Only a checkout has all of them.
      }
      text.append(section(group.heading(), commands, help));
    }
    return text + section("Other", left, help);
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

  private static String section(String heading, Map<String, Help> commands, Help help) {
    return "%n%s:%n%s".formatted(heading, help.commandList(commands));
  }
}
