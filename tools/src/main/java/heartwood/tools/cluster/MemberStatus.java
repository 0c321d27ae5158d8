package heartwood.tools.cluster;

import heartwood.resp.Reply;
import heartwood.server.cluster.health.Problem;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Member;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.RejectedException;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.status.Affiliation;
import heartwood.tools.status.ClusterReports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The status of one member, from its report at the admin port or from its INFO. Immutable.
 *
 * @param problem why there is no status; empty if the member replied
 * @param isLocked whether the member is up, but rejects the password, TLS settings or protocol
 * @param hasLeader whether the member knows a leader
 * @param unfitness why a member that replied is not fit
 * @param members the addresses of all members that this one knows
 * @param names of members by address, such as n1; empty if it has sent a report
 * @param isBlocked whether a command keeps all others waiting
 * @param infoWarnings the warnings in its INFO; empty if it has sent a report
 * @param areInfoWarningsComplete false if INFO has only the standing ones
 * @param release the one that it runs, such as 0.12.0; empty if it has not replied
 */
record MemberStatus(
    String host,
    int port,
    String problem,
    boolean isLocked,
    String role,
    long term,
    long commitIndex,
    long appliedIndex,
    boolean hasLeader,
    Problem unfitness,
    List<String> members,
    Map<String, String> names,
    boolean isBlocked,
    List<Warning> infoWarnings,
    boolean areInfoWarningsComplete,
    Affiliation affiliation,
    String release) {
  /** The problem messages for a member that requires a password. */
  private static final String WANTS_PASSWORD =
      "requires a password: use -a, or the environment variable REDISCLI_AUTH";

  private static final String REFUSES_PASSWORD = "rejected the given password";

  private static final Pattern MEMBER =
      Pattern.compile("id=(\\w+),host=(.+?),port=(\\d+),.*?(?:,node=(\\w+)(?:,vote=(\\w+))?.*)?");

  /** Asks a member for its status. Without a reply in time it is unreachable. */
  static MemberStatus ask(ClientOptions options) {
    try (RedisClient client = new RedisClient(options)) {
      return of(options, askInfo(client));
    } catch (IOException e) {
      return unreachable(options, e);
    }
  }

  static Reply askInfo(RedisClient client) throws IOException {
    return client.call("INFO", "raft", "server", "replication");
  }

  /** Reads the status from the reply to {@link #askInfo}. */
  static MemberStatus of(ClientOptions options, Reply info) {
    if (info instanceof Reply.SimpleError error) {
      boolean isLocked = ServerError.of(error.message()).is("NOAUTH");
      String locked = options.password().isEmpty() ? WANTS_PASSWORD : REFUSES_PASSWORD;
      return unreachable(options, isLocked ? locked : error.message(), isLocked);
    }
    return of(options.host(), options.port(), Words.infoFields(info));
  }

  /** The address of a member's admin port. Null if it has none, or does not say. */
  static @Nullable String adminAddress(ClientOptions options) {
    try (RedisClient client = new RedisClient(options)) {
      return adminAddress(options, client.call("INFO", "server"));
    } catch (IOException e) {
      return null; // The request for INFO will show the reason.
    }
  }

  /** Like the other method, from a reply that has the section {@code server} of INFO. */
  static @Nullable String adminAddress(ClientOptions options, Reply info) {
    String port = Words.infoFields(info).getOrDefault("admin_port", "");
    return port.matches("[1-9]\\d{0,4}")
        ? ClientOptions.of(options.host(), Integer.parseInt(port)).address()
        : null;
  }

  /** INFO has each remedy as a part of the text, and lacks the name of the node. */
  private static List<Warning> warningsIn(Map<String, String> info, String address) {
    List<String> critical = List.of(info.getOrDefault("critical_warnings", "").split(" ", -1));
    return info.entrySet().stream()
        .filter(field -> field.getKey().startsWith("warning_"))
        .map(
            field -> {
              String name = field.getKey().substring("warning_".length());
              Severity severity = critical.contains(name) ? Severity.CRITICAL : Severity.WARNING;
              return new Warning(name, severity, address, field.getValue(), "");
            })
        .toList();
  }

  static MemberStatus unreachable(ClientOptions options, IOException cause) {
    return unreachable(options, FileFault.describe(cause), RejectedException.isCauseOf(cause));
  }

  static MemberStatus unreachable(ClientOptions options, String problem, boolean isLocked) {
    return new MemberStatus(
        options.host(),
        options.port(),
        problem,
        isLocked,
        "unreachable",
        0,
        0,
        0,
        false,
        Problem.NONE,
        List.of(),
        Map.of(),
        false,
        List.of(),
        false,
        new Affiliation(options.address(), "", List.of()),
        "");
  }

  /**
   * Reads the status from a member's report.
   *
   * @param host where the report came from, for a member that knows no address of its own
   */
  static MemberStatus of(String host, NodeReport report) {
    String address = host;
    int port = 0;
    List<String> members = new ArrayList<>();
    for (Member member : report.members()) {
      String known = member.host().isEmpty() ? host : member.host();
      if (member.node().equals(report.node())) {
        address = known;
        port = member.redirectPort();
      }
      members.add(known + ":" + member.redirectPort());
    }
    return new MemberStatus(
        address,
        port,
        "",
        false,
        report.raft().role(),
        report.raft().term(),
        report.log().committed(),
        report.log().applied(),
        report.raft().leader() != null,
        unfitnessOf(report.raft().problem()),
        members.stream().sorted().toList(),
        Map.of(),
        ClusterReports.isBlocked(report),
        List.of(),
        false,
        Affiliation.of(host, report),
        report.version());
  }

  /**
   * Reads the status from the fields of INFO. A member that was asked at another port, or by
   * another name, gets the address that its peers list.
   */
  static MemberStatus of(String askedHost, int askedPort, Map<String, String> fields) {
    String host = askedHost;
    int port = askedPort;
    List<String> members = new ArrayList<>();
    Map<String, String> names = new HashMap<>();
    List<String> nonVoters = new ArrayList<>();
    for (Map.Entry<String, String> field : fields.entrySet()) {
      Matcher member = MEMBER.matcher(field.getValue());
      if (field.getKey().matches("raft_member\\d+") && member.matches()) {
        members.add(member.group(2) + ":" + member.group(3));
        String address =
            ClientOptions.of(member.group(2), Integer.parseInt(member.group(3))).address();
        if (member.group(4) != null) {
          names.put(address, member.group(4));
        }
        if (member.group(5) != null && Affiliation.isNoVote(member.group(5))) {
          nonVoters.add(address);
        }
        if (member.group(1).equals(fields.get("raft_node_id"))) {
          host = member.group(2);
          port = Integer.parseInt(member.group(3));
        }
      }
    }
    String own = ClientOptions.of(host, port).address();
    boolean isMember = fields.containsKey("raft_role");
    return new MemberStatus(
        host,
        port,
        isMember ? "" : "does not reply like a Heartwood server",
        false,
        fields.getOrDefault("raft_role", "unreachable"),
        number(fields, "raft_term"),
        number(fields, "raft_commit_index"),
        number(fields, "raft_applied_index"),
        isTrue(fields.getOrDefault("raft_has_leader", "")),
        unfitnessOf(fields.get("raft_problem")),
        members.stream().sorted().toList(),
        names,
        fields.containsKey("warning_" + Warning.NODE_BLOCKED),
        warningsIn(fields, own),
        isTrue(fields.getOrDefault("warnings_complete", "")),
        new Affiliation(own, fields.getOrDefault("master_replid", ""), nonVoters),
        fields.getOrDefault("heartwood_version", ""));
  }

  private static Problem unfitnessOf(@Nullable String word) {
    return word == null ? Problem.NONE : Problem.of(word);
  }

  static boolean isTrue(String text) {
    return text.equals("1") || text.equals("yes") || text.equals("true");
  }

  static long number(Map<String, String> fields, String name) {
    String text = fields.getOrDefault(name, "");
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  /** The options for all members that this one knows. */
  List<ClientOptions> membersWith(ClientOptions login) {
    List<ClientOptions> all = new ArrayList<>();
    for (String address : members) {
      int colon = address.lastIndexOf(':');
      all.add(
          login.at(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
    }
    return all;
  }

  boolean isReachable() {
    return problem.isEmpty();
  }

  boolean refusesLogin() {
    return problem.equals(WANTS_PASSWORD)
        || problem.equals(REFUSES_PASSWORD)
        || ServerError.of(problem).is("NOPERM");
  }

  boolean isReady() {
    return hasLeader && unfitness == Problem.NONE && !isBlocked;
  }

  /** Why the member did not reply, or is not fit. Empty if all is well. */
  String remark() {
    if (isBlocked) {
      return "a command blocks it";
    }
    return unfitness == Problem.NONE ? problem : unfitness.describe("it");
  }

  boolean isLeader() {
    return role.equals("leader");
  }

  String address() {
    return ClientOptions.of(host, port).address();
  }
}
