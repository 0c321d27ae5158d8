package heartwood.tools.cluster;

import static java.util.Comparator.comparing;

import heartwood.server.admin.http.JsonText;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Health;
import heartwood.server.report.NodeReport.Health.State;
import heartwood.server.report.NodeReport.Member;
import heartwood.server.report.OpenFlush;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.PlainAddresses;
import heartwood.tools.client.VersionFloor;
import heartwood.tools.console.Failure;
import heartwood.tools.console.TextTable;
import heartwood.tools.status.Affiliation;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.ClusterReports.NodeSight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status of all members at about the same time. Immutable.
 *
 * @param numbers the known numbers of members, by address
 * @param reports what the admin ports have replied
 */
record ClusterStatus(
    List<MemberStatus> members, Map<String, Integer> numbers, ClusterReports reports) {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  ClusterStatus(List<MemberStatus> members, Map<String, Integer> numbers) {
    this(members, numbers, ClusterReports.NOTHING);
  }

  /** Queries the nodes of a local cluster as a client, which shows whether they serve clients. */
  static ClusterStatus of(ClusterFiles files) {
    return ask(files.clients(), files.numbers());
  }

  /** Asks one member after the other, and only briefly, for tools that ask again and again. */
  static ClusterStatus ask(List<ClientOptions> addresses, Map<String, Integer> numbers) {
    return collect(
        addresses,
        numbers,
        ClusterReports.NOTHING,
        at -> MemberStatus.ask(at.withTimeout(TIMEOUT)));
  }

  /**
   * Collects the status of the members at these addresses, and of any other members that they list.
   *
   * @param sight what members have reported at their admin ports
   * @param info gives the status of the others
   */
  static ClusterStatus collect(
      List<ClientOptions> addresses,
      Map<String, Integer> numbers,
      ClusterReports sight,
      Function<ClientOptions, MemberStatus> info) {
    Map<String, MemberStatus> reported = reported(sight);
    Map<String, MemberStatus> found = new LinkedHashMap<>();
    Set<String> asked = new HashSet<>();
    List<ClientOptions> open = new ArrayList<>(addresses);
    while (!open.isEmpty()) {
      ClientOptions options = open.remove(0);
      if (!asked.add(options.address()) || found.containsKey(options.address())) {
        continue;
      }
      MemberStatus known = reported.get(options.address());
      MemberStatus member = known == null ? info.apply(options) : known;
      // A member that was asked at its proxy port may have sent a report too.
      found.put(member.address(), reported.getOrDefault(member.address(), member));
      open.addAll(member.membersWith(options));
    }
    return new ClusterStatus(
        found.values().stream()
            .sorted(comparing(MemberStatus::host).thenComparing(MemberStatus::port))
            .toList(),
        numbers.isEmpty() ? numbers(sight) : numbers,
        sight);
  }

  /** The health in words, as the dashboard shows it; null if only an admin port could say. */
  private @Nullable Health health() {
    Health mixed = mixedVoters();
    NodeReport main = reports.main();
    return mixed != null || main == null ? mixed : main.health();
  }

  /** Whether an address that no member lists has not replied. It may be a proxy port. */
  boolean hasUnlistedSilentAddress() {
    List<String> listed = members.stream().flatMap(each -> each.members().stream()).toList();
    return members.stream()
        .anyMatch(each -> !each.isReachable() && !listed.contains(each.host() + ":" + each.port()));
  }

  /**
   * Drops the row of a silent member's proxy port, because that member has a row under its listed
   * address too. If only the proxy port is silent, its row stays to show that fault.
   */
  ClusterStatus countingOnce(String host, int redirectPort, int proxyPort) {
    List<MemberStatus> silent =
        members.stream().filter(each -> !each.isReachable() && each.host().equals(host)).toList();
    if (silent.stream().noneMatch(each -> each.port() == redirectPort)) {
      return this;
    }
    List<MemberStatus> rows = new ArrayList<>(members);
    rows.removeIf(each -> each.port() == proxyPort && silent.contains(each));
    return new ClusterStatus(List.copyOf(rows), numbers, reports);
  }

  private @Nullable Health mixedVoters() {
    return Affiliation.ofMixedVoters(members.stream().map(MemberStatus::affiliation).toList());
  }

  /** The status of the members that sent a report, by their addresses for clients. */
  private static Map<String, MemberStatus> reported(ClusterReports sight) {
    Map<String, MemberStatus> reported = new HashMap<>();
    for (NodeSight node : sight.nodes()) {
      if (node.report() != null) {
        MemberStatus member = MemberStatus.of(node.host(), node.report());
        reported.put(member.address(), member);
      }
    }
    return reported;
  }

  /**
   * The numbers of all members, by their addresses for clients. Members that did not reply are
   * included.
   */
  private static Map<String, Integer> numbers(ClusterReports sight) {
    Map<String, Integer> numbers = new HashMap<>();
    for (NodeSight node : sight.nodes()) {
      if (node.report() != null) {
        for (Member member : node.report().members()) {
          String host = member.host().isEmpty() ? node.host() : member.host();
          numbers.put(
              ClientOptions.of(host, member.redirectPort()).address(),
              Integer.valueOf(member.node().substring(1)));
        }
      }
    }
    return numbers;
  }

  /** The leader with the highest term. An old leader may not know yet that it was replaced. */
  @Nullable MemberStatus leader() {
    return members.stream()
        .filter(MemberStatus::isLeader)
        .max(comparing(MemberStatus::term))
        .orElse(null);
  }

  /** Whether no leader was found and some members reject this tool. */
  boolean isLocked() {
    return leader() == null && members.stream().anyMatch(MemberStatus::isLocked);
  }

  /** Fails if members reject this tool, because waiting for a leader would not help. */
  ClusterStatus requireLogin() {
    if (isLocked()) {
      throw Failure.failed(sentence());
    }
    return this;
  }

  /** Whether the members work and serve data, and no pattern matches every key by mistake. */
  boolean isHealthy() {
    return areMembersWorking() && !warnsOf(NodeReport.Warning.UNHEALTHY.toArray(String[]::new));
  }

  /** Whether all members reply, know a leader, are fit, are not blocked, and are one cluster. */
  boolean areMembersWorking() {
    return leader() != null
        && members.stream().allMatch(MemberStatus::isReady)
        && mixedVoters() == null
        && !warnsOf(NodeReport.Warning.RIVAL_CLUSTER, NodeReport.Warning.FOREIGN_VOTER);
  }

  /** Whether a member has a warning with one of these names. */
  boolean warnsOf(String... names) {
    return Stream.concat(reports.warnings().stream(), infoWarnings().stream())
        .map(NodeReport.Warning::name)
        .anyMatch(Set.of(names)::contains);
  }

  /** The result in one sentence. */
  String sentence() {
    long reachable = members.stream().filter(MemberStatus::isReachable).count();
    MemberStatus leader = leader();
    String answering = reachable + " of " + members.size() + " members reply";
    if (isLocked()) {
      return members.stream()
          .filter(MemberStatus::isLocked)
          .findFirst()
          .map(member -> "unknown: " + member.address() + ": " + member.problem() + ".")
          .orElseThrow();
    }
    if (leader == null) {
      return "down: " + answering + ", none of them is the leader.";
    }
    String leads = "the leader of term " + leader.term() + " is " + leader.address();
    return (isHealthy() ? "healthy: " : "degraded: ") + answering + ", " + leads + ".";
  }

  /** The reason for a persistent problem, and what to do about it. Empty if there is none. */
  String advice() {
    Health mixed = mixedVoters();
    if (mixed != null) {
      return mixed.title() + " " + mixed.cause() + " " + mixed.advice();
    }
    Health health = health();
    return health == null || health.state() == State.HEALTHY
        ? adviceForUnlisted()
        : (health.cause() + " " + health.advice() + " " + adviceForUnlisted()).strip();
  }

  /** A node that stops during its removal never learns of it, and keeps looking for a leader. */
  private String adviceForUnlisted() {
    MemberStatus leader = leader();
    if (leader == null) {
      return "";
    }
    List<String> unlisted =
        members.stream()
            .filter(each -> !each.hasLeader() && each.commitIndex() > 0)
            .filter(each -> !leader.members().contains(each.host() + ":" + each.port()))
            .map(MemberStatus::address)
            .toList();
    return unlisted.isEmpty()
        ? ""
        : "The leader does not list %s. Stop a node that was removed from the cluster. It can join again only with an empty directory."
            .formatted(String.join(" or ", unlisted));
  }

  /**
   * The options for each member that has replied.
   *
   * @param logins the options for some members. The others get those of the first
   */
  List<ClientOptions> reachable(List<ClientOptions> logins) {
    List<ClientOptions> nodes = new ArrayList<>();
    for (MemberStatus member : members) {
      if (member.isReachable()) {
        ClientOptions login =
            logins.stream()
                .filter(each -> each.address().equals(member.address()))
                .findFirst()
                .orElse(logins.get(0));
        nodes.add(login.at(member.host(), member.port()));
      }
    }
    return nodes;
  }

  /** Whether members reply, and none has named an admin port. */
  boolean hasNoAdminPort() {
    return reports.nodes().isEmpty() && hasReachableMember();
  }

  boolean hasReachableMember() {
    return members.stream().anyMatch(MemberStatus::isReachable);
  }

  /** The warnings of the members that have sent no report. */
  List<NodeReport.Warning> infoWarnings() {
    return members.stream().flatMap(member -> member.infoWarnings().stream()).toList();
  }

  /**
   * A warning for each member whose release is below the {@link VersionFloor}. There is none if a
   * node refuses such a member, because that node knows the remedy better.
   */
  List<NodeReport.Warning> releaseWarnings() {
    if (warnsOf(NodeReport.Warning.BELOW_FLOOR, NodeReport.Warning.PEER_REFUSED)) {
      return List.of();
    }
    return members.stream()
        .filter(member -> VersionFloor.isTooOld(member.release()))
        .map(
            member ->
                new NodeReport.Warning(
                    "OldRelease",
                    NodeReport.Warning.Severity.WARNING,
                    member.address(),
                    "%s runs release %s, which is too old for this release's nodes and most of its tools."
                        .formatted(member.address(), member.release()),
                    VersionFloor.REMEDY))
        .toList();
  }

  /** Says whose warnings this tool could not read, although the member replies, and why. */
  List<String> unknownWarningLines() {
    Map<String, String> addressesByReason = new LinkedHashMap<>();
    for (MemberStatus member : members) {
      String reason = whyWarningsAreUnknown(member);
      if (member.isReachable() && !reason.isEmpty()) {
        addressesByReason.merge(reason, member.address(), (some, next) -> some + ", " + next);
      }
    }
    return addressesByReason.entrySet().stream()
        .map(each -> "Warnings unknown for " + each.getValue() + ": " + each.getKey())
        .toList();
  }

  /** Empty if they are known. */
  private String whyWarningsAreUnknown(MemberStatus member) {
    if (member.areInfoWarningsComplete()) {
      return "";
    }
    String reason = "no admin port was found.";
    for (NodeSight node : reports.nodes()) {
      NodeReport report = node.report();
      if (report == null) {
        // Without any report, no admin port can be matched to its member.
        if (reports.main() == null || node.node().equals("n" + numbers.get(member.address()))) {
          reason = "admin port " + node.address() + ": " + node.problem();
        }
      } else if (MemberStatus.of(node.host(), report).address().equals(member.address())) {
        return report.warnings() == null ? "it has just started." : "";
      }
    }
    return reason;
  }

  /**
   * A line for each member. Scripts expect no first column without an admin port, so the names then
   * come last.
   */
  String table() {
    Map<String, String> names = new HashMap<>();
    members.forEach(member -> names.putAll(member.names()));
    TextTable table =
        new TextTable("node", "address", "role", "term", "commit", "applied", "lag", "", "name");
    for (MemberStatus member : members) {
      Integer number = numbers.get(member.address());
      boolean isKnown = member.isReachable();
      table.row(
          number == null ? "" : number.toString(),
          member.address(),
          member.role(),
          isKnown ? String.valueOf(member.term()) : "",
          isKnown ? String.valueOf(member.commitIndex()) : "",
          isKnown ? String.valueOf(member.appliedIndex()) : "",
          isKnown ? String.valueOf(lag(member)) : "",
          member.remark(),
          number == null ? names.getOrDefault(member.address(), "") : "");
    }
    return table.toString();
  }

  /** The number of committed entries that this member has not applied yet. */
  private long lag(MemberStatus member) {
    long commitIndex = members.stream().mapToLong(MemberStatus::commitIndex).max().orElse(0);
    return commitIndex - member.appliedIndex();
  }

  String json(
      PlainAddresses plain,
      List<OpenFlush> flushes,
      List<Map<String, Object>> deletions,
      NodeReport.@Nullable Cache cache) {
    List<Object> rows = new ArrayList<>();
    for (MemberStatus member : members) {
      Map<String, @Nullable Object> row = new LinkedHashMap<>();
      row.put("node", numbers.get(member.address()));
      row.put("address", member.address());
      row.put("role", member.role());
      row.put("reachable", member.isReachable());
      if (member.isReachable()) {
        row.put("term", member.term());
        row.put("commit", member.commitIndex());
        row.put("applied", member.appliedIndex());
        row.put("lag", lag(member));
      }
      if (!member.remark().isEmpty()) {
        row.put("problem", member.remark());
      }
      row.put("warningsKnown", whyWarningsAreUnknown(member).isEmpty());
      rows.add(row);
    }
    Map<String, @Nullable Object> all = new LinkedHashMap<>();
    MemberStatus leader = leader();
    all.put("healthy", isHealthy());
    all.put("leader", leader == null ? null : leader.address());
    all.put("health", health());
    List<NodeReport.Warning> warnings = new ArrayList<>(reports.warnings());
    warnings.addAll(infoWarnings());
    warnings.addAll(releaseWarnings());
    boolean isKnown =
        reports.reports().stream().anyMatch(report -> report.warnings() != null)
            || members.stream().anyMatch(MemberStatus::areInfoWarningsComplete);
    all.put("warnings", isKnown || !warnings.isEmpty() ? warnings : null);
    all.put("members", rows);
    all.put("connect", plain);
    if (!flushes.isEmpty()) {
      all.put("flushes", flushes);
    }
    if (!deletions.isEmpty()) {
      all.put("deletions", deletions);
    }
    if (cache != null) {
      all.put("cache", cache);
    }
    return JsonText.of(all);
  }
}
