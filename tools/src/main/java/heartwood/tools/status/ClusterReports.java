package heartwood.tools.status;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import heartwood.server.admin.http.JsonText;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Change;
import heartwood.server.report.NodeReport.Event;
import heartwood.server.report.NodeReport.Health;
import heartwood.server.report.NodeReport.Health.State;
import heartwood.server.report.NodeReport.Warning;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the members of a cluster reported about themselves at about the same time. Immutable.
 *
 * @param atMillis when they were asked
 * @param nodes in the order of their numbers
 */
public record ClusterReports(long atMillis, List<NodeSight> nodes) {

  /**
   * Reports this close in time may describe the same event, because members notice it at different
   * times.
   */
  private static final long SAME_MILLIS = 5000;

  /** An empty result, for callers that have not queried the cluster. */
  public static final ClusterReports NOTHING = new ClusterReports(0, List.of());

  /**
   * One member.
   *
   * @param node its name; its address if no member has reported the name
   * @param report null if the member did not answer
   * @param problem why there is no report; empty if there is one
   */
  public record NodeSight(
      String node, String address, @Nullable NodeReport report, String problem) {
    /** The host of the address, without the brackets of IPv6. */
    public String host() {
      String host = address.substring(0, address.lastIndexOf(':'));
      return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }
  }

  /** The reports of the members that answered. */
  public List<NodeReport> reports() {
    return nodes.stream().map(NodeSight::report).filter(Objects::nonNull).toList();
  }

  /**
   * The report that represents the cluster. This is the leader's, because only the leader knows the
   * progress of the others. Without a leader it is the report with the highest term. Null if no
   * member answered.
   */
  public @Nullable NodeReport main() {
    return reports().stream()
        .max(
            comparingLong((NodeReport report) -> report.raft().term())
                .thenComparing(report -> report.raft().role().equals("leader")))
        .orElse(null);
  }

  /** The health if the voters belong to different clusters, otherwise null. */
  public @Nullable Health mixedVoters() {
    List<Affiliation> affiliations = new ArrayList<>();
    for (NodeSight node : nodes) {
      if (node.report() != null && node.report().replicationId() != null) {
        affiliations.add(Affiliation.of(node.host(), node.report()));
      }
    }
    return Affiliation.ofMixedVoters(affiliations);
  }

  /** The warnings of all members, each once, the most urgent first. */
  public List<Warning> warnings() {
    Map<String, Warning> distinct = new LinkedHashMap<>();
    for (NodeReport report : reports()) {
      for (Warning warning : Objects.requireNonNullElse(report.warnings(), List.<Warning>of())) {
        distinct.putIfAbsent(warning.name() + " " + warning.node(), warning);
      }
    }
    return distinct.values().stream().sorted(comparing(Warning::severity)).toList();
  }

  /** A line for each warning that is more than a notice. */
  public List<String> warningLines() {
    return warnings().stream()
        .filter(warning -> warning.severity() != Warning.Severity.NOTICE)
        .map(warning -> "Warning: " + warning.text() + " " + warning.remedy())
        .toList();
  }

  /** A line for each member that has crashed in the last day, as on the dashboard. */
  public List<String> crashLines() {
    List<String> lines = new ArrayList<>();
    for (NodeReport report : reports()) {
      report.events().stream()
          .filter(event -> event.kind().equals("crash"))
          .filter(event -> report.atMillis() - event.atMillis() < Duration.ofDays(1).toMillis())
          .max(comparingLong(Event::atMillis))
          .ifPresent(
              last -> {
                // This is usually the time of the restart. The text says since when it was down.
                Instant at = Instant.ofEpochSecond(last.atMillis() / 1000);
                lines.add("At " + at + ", " + last.text() + ".");
              });
    }
    return lines;
  }

  /**
   * The events of all members, the newest first. An event that several members report appears once.
   */
  public List<Event> events() {
    List<Event> all =
        reports().stream()
            .flatMap(report -> report.events().stream())
            .sorted(comparingLong(Event::atMillis))
            .toList();
    List<Event> kept = new ArrayList<>();
    for (Event event : all) {
      if (kept.stream().noneMatch(other -> isSame(other, event))) {
        kept.add(event);
      } else if (kept.removeIf(other -> isSame(other, event) && keys(other) < keys(event))) {
        kept.add(event);
      }
    }
    Collections.reverse(kept);
    return kept;
  }

  /** The dashboard compares events in the same way. */
  private static boolean isSame(Event one, Event later) {
    if (!one.kind().equals(later.kind())) {
      return false;
    }
    Change first = one.change();
    Change second = later.change();
    if (first != null && second != null) {
      // A node that lags or was restarted has only a part of a series.
      return first.user().equals(second.user())
          && first.firstRevision() <= second.revision()
          && second.firstRevision() <= first.revision();
    }
    if (List.of("stall", "admin", "refused", "missing", "crash").contains(one.kind())) {
      return false; // Only one node reports these.
    }
    // A term has one leader, but a node that was away learns of it late.
    return one.kind().equals("elected")
        ? before(one, ',').equals(before(later, ','))
        : later.atMillis() - one.atMillis() < SAME_MILLIS
            && (one.kind().equals("leaderless") || before(one, ' ').equals(before(later, ' ')));
  }

  private static long keys(Event event) {
    Change change = event.change();
    return change == null ? 0 : change.keys();
  }

  private static String before(Event event, char end) {
    int length = event.text().indexOf(end);
    return length < 0 ? event.text() : event.text().substring(0, length);
  }

  /** A line of JSON with the reports as the nodes sent them. */
  public String json() {
    List<Object> members = new ArrayList<>();
    for (NodeSight node : nodes) {
      Map<String, @Nullable Object> member = new LinkedHashMap<>();
      member.put("node", node.node());
      member.put("address", node.address());
      member.put(
          node.report() == null ? "problem" : "report",
          node.report() == null ? node.problem() : node.report());
      members.add(member);
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("atMillis", atMillis);
    all.put("healthy", isHealthy());
    all.put("nodes", members);
    return JsonText.of(all);
  }

  /** Whether all members answer, and the cluster needs no attention. */
  public boolean isHealthy() {
    NodeReport main = main();
    return main != null
        && main.health().state() == State.HEALTHY
        && mixedVoters() == null
        && nodes.stream().allMatch(node -> node.report() != null && !isBlocked(node.report()));
  }

  /** Whether a command keeps all others waiting on a node. */
  public static boolean isBlocked(NodeReport report) {
    return report.warnings() != null
        && report.warnings().stream().anyMatch(each -> each.name().equals(Warning.NODE_BLOCKED));
  }
}
