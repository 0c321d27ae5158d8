package heartwood.tools.init;

import heartwood.resp.Reply;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.probe.ProbeClient;
import heartwood.server.net.tls.ProbeTls;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What init asks of a cluster that runs. Confined to the main thread. */
final class RunningCluster implements AutoCloseable {
  private static final int PAUSE_MILLIS = 200;
  private static final Duration LEADER_WAIT = Duration.ofSeconds(30);

  private final RetryingClient client;

  RunningCluster(List<ClientOptions> nodes) {
    client = RetryingClient.connect(nodes);
  }

  /** A host has two members while a node that lost its disk replaces its former self. */
  private List<Reply> membersAt(String host) {
    return Words.list(call("RAFT", "MEMBERS")).stream()
        .filter(member -> field(member, "host").equals(host))
        .toList();
  }

  List<String> hosts() {
    return Words.list(call("RAFT", "MEMBERS")).stream().map(each -> field(each, "host")).toList();
  }

  boolean hasMemberAt(String host) {
    return !membersAt(host).isEmpty();
  }

  boolean isOnline(String host) {
    return membersAt(host).stream().anyMatch(member -> field(member, "health").equals("online"));
  }

  /** Removes the members at a host, and returns their names. */
  List<String> remove(String host) {
    List<String> names = membersAt(host).stream().map(member -> field(member, "node")).toList();
    for (String name : names) {
      String error = Words.error(client.call("RAFT", "REMOVE", name));
      // The client repeats a command whose reply was lost.
      if (error != null && !error.contains("is not a member")) {
        throw Failure.failed("the cluster has not removed " + host + ": " + error);
      }
    }
    return names;
  }

  void addLearner(MemberAddress address) {
    String error = Words.error(client.call("RAFT", "ADD", address.toString(), "LEARNER"));
    if (error != null && !hasMemberAt(address.host())) {
      throw Failure.failed("the cluster has not added " + address.host() + ": " + error);
    }
  }

  /** A directive of the connected node. */
  String setting(String directive) {
    List<Reply> pair = Words.list(call("CONFIG", "GET", directive));
    return pair.isEmpty() ? "" : Words.text(pair.get(1));
  }

  /** Changes a directive of the connected node, also in its file. */
  void saveSetting(String directive, String value) {
    call("CONFIG", "SET", directive, value);
    call("CONFIG", "REWRITE");
  }

  /** The user as in an ACL file. Fails if there is none. */
  String userLine(String name) {
    return Words.list(call("ACL", "LIST")).stream()
        .map(Words::text)
        .filter(line -> line.startsWith("user " + name + " "))
        .findFirst()
        .orElseThrow(() -> Failure.failed("the cluster has no user " + name));
  }

  boolean hasUser(String name) {
    return Words.list(call("ACL", "USERS")).stream().map(Words::text).anyMatch(name::equals);
  }

  /**
   * @param line as in an ACL file
   */
  void setUser(String line) {
    call((Object[]) line.replaceFirst("^user", "ACL SETUSER").split(" ", -1));
  }

  /**
   * Asks the leader for the cluster's identity and an unused node number, as an empty node does.
   *
   * @param voter the settings of a node, for its peers and its certificate
   */
  static Answer.Running survey(ServerConfig voter) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      Map<PeerAddress, Answer> answers =
          ProbeClient.ask(
              voter.get(Directives.CLUSTER_PEERS),
              new Probe.Survey(Directives.AUTO),
              new ProbeTls(voter));
      List<String> reasons = new ArrayList<>();
      for (Map.Entry<PeerAddress, Answer> each : answers.entrySet()) {
        if (each.getValue() instanceof Answer.Running leader && leader.nextNumber() > 0) {
          return leader;
        }
        String reason =
            each.getValue() instanceof Answer.Failed failed
                ? failed.reason()
                : "it cannot add members";
        reasons.add(each.getKey() + " (" + reason + ")");
      }
      if (System.nanoTime() - startNanos > LEADER_WAIT.toNanos()) {
        throw Failure.unhealthy(
            "no leader answers on its peer port: " + String.join(", ", reasons));
      }
      Waiting.pause(PAUSE_MILLIS);
    }
  }

  private Reply call(Object... words) {
    Reply reply = client.call(words);
    if (Words.error(reply) != null) {
      throw Failure.failed(
          "%s refuses %s %s: %s".formatted(client, words[0], words[1], Words.error(reply)));
    }
    return reply;
  }

  private static String field(Reply member, String name) {
    return Words.text(Words.field(member, name));
  }

  @Override
  public void close() {
    client.close();
  }
}
