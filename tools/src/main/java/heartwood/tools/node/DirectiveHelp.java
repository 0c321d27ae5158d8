package heartwood.tools.node;

import static java.util.stream.Collectors.joining;

import heartwood.server.config.ConfigHelp;
import heartwood.server.config.Directive;
import heartwood.tools.help.HelpText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lists the directives of a node as flags, the most important ones first. Stateless. */
public final class DirectiveHelp {
  private record Group(String heading, String names) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("The node", "dir port bind dashboard logfile"),
          new Group("A cluster", "cluster-peers cluster-self cluster-id proxy-port"),
          new Group("Access", "requirepass aclfile tls-clients tls-cert-file tls-key-file"),
          new Group("Space", "history-retention history-max-bytes max-data-bytes cache-keys"));

  private DirectiveHelp() {}

  /** Explains the important directives, and only names the others. */
  static String important() {
    List<Directive<?>> rest = new ArrayList<>(ConfigHelp.settable());
    String groups = takeGroups(rest);
    String names = rest.stream().map(Directive::name).sorted().collect(joining(", "));
    return groups
        + "\nOther directives, which heartwood help directives explains:\n"
        + HelpText.paragraphs(names, 2);
  }

  /** The page of {@code heartwood help directives}. */
  public static String all() {
    List<Directive<?>> rest = new ArrayList<>(ConfigHelp.settable());
    String groups = takeGroups(rest);
    return "Example:\n"
        + HelpText.command("heartwood server --dir data --history-retention 7d")
        + groups
        + section("Other directives", rest);
  }

  /** Removes the directives of the groups from a list, and returns their sections. */
  private static String takeGroups(List<Directive<?>> rest) {
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      List<Directive<?>> directives =
          Stream.of(group.names().split(" ", -1))
              .<Directive<?>>map(
                  name ->
                      rest.stream()
                          .filter(each -> each.name().equals(name))
                          .findAny()
                          .orElseThrow())
              .toList();
      rest.removeAll(directives);
      text.append(section(group.heading(), directives));
    }
    return text.toString();
  }

  private static String section(String heading, List<Directive<?>> directives) {
    Map<String, String> rows = new LinkedHashMap<>();
    directives.forEach(each -> rows.put(ConfigHelp.flag(each), ConfigHelp.meaning(each)));
    return HelpText.section(heading, rows);
  }
}
