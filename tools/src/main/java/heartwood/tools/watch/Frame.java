package heartwood.tools.watch;

import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Event;
import heartwood.server.report.NodeReport.Health;
import heartwood.server.report.NodeReport.Member;
import heartwood.server.report.NodeReport.Percentiles;
import heartwood.tools.cluster.AdminPorts;
import heartwood.tools.console.TextTable;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.ClusterReports.NodeSight;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Draws the state of the cluster as lines of text. Stateless. */
final class Frame {
  private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss");
  private static final List<String> COLUMNS =
      List.of(
          "node",
          "role",
          "term",
          "commit",
          "applied",
          "behind",
          "writes/s",
          "p99 ms",
          "sync ms",
          "heard",
          "",
          "host");

  /** The columns to drop on a narrow terminal, in the order in which they are dropped. */
  private static final List<String> DISPENSABLE =
      List.of("sync ms", "applied", "p99 ms", "commit", "heard", "writes/s", "term", "host");

  private static final int MIN_LANE = 10;
  private static final int MIN_EVENTS = 3;

  private final ZoneId zone;

  Frame(ZoneId zone) {
    this.zone = zone;
  }

  /**
   * @param height the number of lines that there is room for; the events take what is left
   */
  List<String> lines(ClusterReports sight, int width, int height) {
    List<String> lines = new ArrayList<>();
    NodeReport main = sight.main();
    String cluster = main == null || main.cluster().isEmpty() ? "" : main.cluster() + "  ";
    lines.add(cluster + time(sight.atMillis()));
    if (main == null) {
      lines.add("Unknown: no node gives its status.");
      if (AdminPorts.isOnlyDefault(sight)) {
        lines.addAll(wrapped(AdminPorts.HINT, width));
      }
      lines.add("");
    } else {
      Health health = Objects.requireNonNullElse(sight.mixedVoters(), main.health());
      lines.addAll(wrapped(health.title(), width));
      lines.addAll(wrapped((health.cause() + " " + health.advice()).strip(), width));
      sight.warningLines().forEach(line -> lines.addAll(wrapped(line, width)));
      lines.add("");
    }
    lines.addAll(table(sight, main, width));
    if (main != null) {
      lines.add("");
      lanes(lines, sight, width);
      events(lines, sight, Math.max(MIN_EVENTS, height - lines.size() - 2));
    }
    return lines.stream().map(line -> fitted(line, width)).toList();
  }

  /** Wraps text instead of truncating it, because it tells the user what to do. */
  private static List<String> wrapped(String text, int width) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String word : text.split(" ", -1)) {
      if (line.length() > 0 && line.length() + 1 + word.length() > width) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.length() == 0 ? "" : " ").append(word);
    }
    lines.add(line.toString());
    return lines;
  }

  private static String fitted(String line, int width) {
    String stripped = line.stripTrailing();
    return stripped.length() <= width ? stripped : stripped.substring(0, width - 1) + "…";
  }

  /** The table with as many columns as there is room for. */
  private static List<String> table(ClusterReports sight, @Nullable NodeReport main, int width) {
    List<Map<String, String>> rows = new ArrayList<>();
    for (NodeSight node : sight.nodes()) {
      Map<String, String> row = new HashMap<>(row(node, main));
      row.put("host", hostOf(node.node(), main));
      rows.add(row);
    }
    List<String> columns = new ArrayList<>(COLUMNS);
    List<String> lines = table(columns, rows);
    for (String dispensable : DISPENSABLE) {
      if (lines.stream().allMatch(line -> line.length() <= width)) {
        break;
      }
      columns.remove(dispensable);
      lines = table(columns, rows);
    }
    return lines;
  }

  private static List<String> table(List<String> columns, List<Map<String, String>> rows) {
    TextTable table = new TextTable(columns.toArray(String[]::new));
    for (Map<String, String> row : rows) {
      table.row(
          columns.stream().map(column -> row.getOrDefault(column, "")).toArray(String[]::new));
    }
    return table.toString().lines().map(String::stripTrailing).toList();
  }

  private static Map<String, String> row(NodeSight node, @Nullable NodeReport main) {
    NodeReport report = node.report();
    if (report == null) {
      return Map.of("node", node.node(), "role", "silent", "", node.problem());
    }
    boolean leads = report.raft().role().equals("leader");
    return Map.of(
        "node", node.node(),
        "role", report.raft().role(),
        "term", String.valueOf(report.raft().term()),
        "commit", String.valueOf(report.log().committed()),
        "applied", String.valueOf(report.log().applied()),
        "behind", leads ? "" : behind(node.node(), main),
        "writes/s", String.valueOf(report.load().writes()),
        "p99 ms", p99(report.load().writeMillis()),
        "sync ms", p99(report.load().syncMillis()),
        "heard", leads ? "" : report.raft().heardMillis() + " ms ago");
  }

  /** Empty if all members share one host. */
  private static String hostOf(String node, @Nullable NodeReport main) {
    List<Member> members = main == null ? List.of() : main.members();
    return members.stream().map(Member::host).distinct().count() < 2
        ? ""
        : members.stream()
            .filter(member -> member.node().equals(node))
            .map(Member::host)
            .findAny()
            .orElse("");
  }

  /** The number of entries that a follower lacks. Only the leader knows it. */
  private static String behind(String node, @Nullable NodeReport main) {
    return main == null
        ? ""
        : main.members().stream()
            .filter(member -> member.node().equals(node) && member.behind() >= 0)
            .map(Member::behind)
            .map(String::valueOf)
            .findFirst()
            .orElse("");
  }

  private static String p99(Percentiles durations) {
    return durations.p99() < 0 ? "" : String.format(Locale.ROOT, "%.1f", durations.p99());
  }

  private static void lanes(List<String> lines, ClusterReports sight, int width) {
    int names = sight.nodes().stream().mapToInt(node -> node.node().length()).max().orElse(0) + 2;
    LogLanes lanes = new LogLanes(sight.reports(), Math.max(MIN_LANE, width - names));
    String legend =
        "log: " + lanes.scale() + ", █▓▒ committed, a shade a term, · not committed yet";
    lines.addAll(wrapped(legend, width));
    for (NodeSight node : sight.nodes()) {
      NodeReport report = node.report();
      String lane = report == null ? "" : lanes.lane(report.log());
      lines.add(node.node() + " ".repeat(names - node.node().length()) + lane);
    }
  }

  private void events(List<String> lines, ClusterReports sight, int count) {
    List<Event> all = sight.events();
    // Frequent kinds get only the lines that the others leave free.
    Set<Event> shown =
        all.stream()
            .sorted(
                Comparator.comparingInt(
                    event -> List.of("missing", "stall", "admin", "slow").indexOf(event.kind())))
            .limit(count)
            .collect(Collectors.toSet());
    List<String> events =
        all.stream()
            .filter(shown::contains)
            .map(event -> time(event.atMillis()) + "  " + event.text())
            .toList();
    if (!events.isEmpty()) {
      lines.add("");
      lines.addAll(events);
    }
  }

  private String time(long millis) {
    return CLOCK.format(Instant.ofEpochMilli(millis).atZone(zone));
  }
}
