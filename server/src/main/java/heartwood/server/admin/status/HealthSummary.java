package heartwood.server.admin.status;

import heartwood.raft.core.Role;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.VoterLinks;
import heartwood.server.report.NodeReport.Health;
import heartwood.server.report.NodeReport.Health.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Prints a {@link Diagnosis} for people who may not know Raft: what works and which node leads, the
 * reason, and what to do.
 */
final class HealthSummary {
  /** Members that lack more entries than this are mentioned. */
  private static final long MANY_ENTRIES = 1000;

  /** Copies of running nodes may make all of them suspects. */
  static final String RESTORED_VOLUMES =
      "If all volumes were restored from snapshots, see 'Restoring all volumes' in docs/operate/restore-volumes.md";

  private static final List<String> SMALL =
      List.of("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine");

  private final Diagnosis diagnosis;
  private final NodeStatus status;
  private final NodeId self;
  private final Map<NodeId, Problem> problems;

  HealthSummary(Diagnosis diagnosis) {
    this.diagnosis = diagnosis;
    status = diagnosis.status();
    self = diagnosis.self();
    problems = diagnosis.problems();
  }

  Health health() {
    return switch (diagnosis.standing()) {
      case SUSPECT -> suspect();
      case STATE_LOST ->
          status.configuration().isMember(self) ? ofMember() : recovering(State.WAITING, "", 0);
      case NOT_ADDED, REMOVED -> notMember();
      case MEMBER -> ofMember();
    };
  }

  /** The health while a command blocks this node. A lost leader or majority matters more. */
  Health whileBlocked() {
    Health health = health();
    return health.state() == State.WAITING
        ? health
        : new Health(
            State.WAITING,
            "A command blocks " + self + ". Reads and writes wait.",
            self + " runs no other command until that one ends.",
            "The warning names it.",
            health.mayFail());
  }

  /**
   * The summary while a rival cluster claims the same nodes. The usual advice for a missing member
   * would be wrong, because the rival has its address.
   */
  Health besideRival(boolean isServing) {
    Health health = health();
    return new Health(
        isServing && health.state() != State.WAITING ? State.ATTENTION : State.WAITING,
        "Two clusters claim the same nodes."
            + (isServing ? "" : " " + self + " holds its clients back."),
        "A restore or a recovery has founded a cluster beside nodes of another one.",
        "Keep one of them, as the warning says.",
        health.mayFail());
  }

  /**
   * The summary while a node of another cluster answers at a voter's address. The missing voter
   * cannot simply be started again.
   */
  Health besideForeignVoter() {
    Health health = health();
    return new Health(
        health.state() == State.WAITING ? State.WAITING : State.ATTENTION,
        "The voters belong to different clusters.",
        "Another cluster answers at the address of a voter.",
        "Follow the warning.",
        health.mayFail());
  }

  /**
   * The summary for a node that serves no data because the cluster's version is too old for it. The
   * usual advice, to start nodes, does not apply: they may be running.
   */
  Health belowFloor() {
    return new Health(
        State.WAITING,
        "The upgrade is refused. " + self + " serves no data.",
        "The cluster's version is too old for the release on " + self + ".",
        "Follow the warning.",
        0);
  }

  /**
   * The summary while this node refuses a peer. That peer may be running, so starting it is no
   * remedy.
   */
  Health withRefusedPeer() {
    Health health = health();
    return new Health(
        health.state() == State.WAITING ? State.WAITING : State.ATTENTION,
        (health.state() == State.WAITING ? "Reads and writes wait, and" : "Working, but")
            + " a node is refused.",
        self + " sends it no data, because it could not take them.",
        "Follow the warning.",
        health.mayFail());
  }

  /** A fault of a node matters more. */
  Health withMisreadPattern() {
    Health health = health();
    return health.state() != State.HEALTHY
        ? health
        : new Health(
            State.ATTENTION,
            "Working, but a wrong pattern matches every key.",
            "A setting has a lone * after another pattern.",
            "Follow the warning.",
            health.mayFail());
  }

  private Health ofMember() {
    Set<NodeId> voters = diagnosis.voters();
    Set<NodeId> silent = diagnosis.silent();
    long stalledMillis = diagnosis.diskStalledMillis();
    int mayFail = Math.max(0, diagnosis.spareCount());
    Member leader = diagnosis.leadership().leader();
    Problem own = problems.getOrDefault(self, Problem.NONE);
    if (own.isLimping()
        && leader != null
        && (!diagnosis.reachesMajority() || silent.contains(leader.id()))) {
      // A node whose raft loop is stuck hears no peer, which is not their fault.
      return new Health(
          State.WAITING,
          self + " is stuck. Its clients wait.",
          own.describe(self) + ".",
          own.advice(),
          0);
    }
    if (!diagnosis.reachesMajority()) {
      return cutOff(silent, leader == null ? "No leader" : "No majority");
    }
    if (leader == null || silent.contains(leader.id())) {
      return leaderless(leader);
    }
    String leads = leader.id() + " leads";
    if (diagnosis.spareCount() < 0) {
      return withoutFitMajority(
          voters.stream().filter(voter -> !diagnosis.isFit(voter)).toList(), silent, leads);
    }
    if (stalledMillis > 0) {
      return new Health(
          State.ATTENTION,
          "Working, but the disk of " + self + " has stalled. " + leads + ".",
          "A write to the log of " + self + " has waited for " + stalledMillis + " ms.",
          "Check the disk of " + self + ".",
          mayFail);
    }
    if (status.isStateLost()) {
      return recovering(State.ATTENTION, "Working. " + leads + ", and ", mayFail);
    }
    Map<NodeId, Problem> unfit = new TreeMap<>(problems);
    unfit
        .keySet()
        .removeIf(node -> silent.contains(node) || !(voters.contains(node) || node.equals(self)));
    if (!silent.isEmpty() && unfit.values().stream().noneMatch(Problem::isLimping)) {
      return missing(silent, leads, mayFail);
    }
    if (!unfit.isEmpty()) {
      return unfit(unfit, leader.id(), mayFail);
    }
    if (!diagnosis.brokenLinks().isEmpty()) {
      VoterLinks.Link link = diagnosis.brokenLinks().get(0);
      String what = link.to() + " does not hear " + link.from();
      return new Health(
          State.ATTENTION,
          "Working, but " + what + ". " + leads + ".",
          what + ", so they may be unable to elect a new leader.",
          "Check the network between them. Stop no node meanwhile.",
          mayFail);
    }
    String agree = voters.size() == 1 ? "" : ", and all " + count(voters.size()) + " nodes agree";
    String spare =
        mayFail == 0
            ? "There is no node to spare: if one fails, writes stop."
            : (mayFail == 1 ? "One node" : "Up to " + count(mayFail) + " nodes")
                + " may fail without an interruption.";
    return new Health(
        State.HEALTHY, "Healthy. " + leads + agree + ".", behind() + spare, "", mayFail);
  }

  private Health recovering(State state, String prefix, int mayFail) {
    return new Health(
        state,
        prefix + self + " is recovering its data.",
        self + " has its log but no data. It is waiting for a snapshot from another node.",
        "",
        mayFail);
  }

  private Health suspect() {
    String why =
        self + " may have lost the end of its log, and does not vote until it is repaired.";
    return status.leader() == null
        ? new Health(
            State.WAITING,
            "No leader. Reads and writes wait.",
            why,
            "Start all other nodes: they must elect a leader without "
                + self
                + ". "
                + RESTORED_VOLUMES
                + ".",
            0)
        : new Health(
            State.ATTENTION,
            "Working. " + status.leader() + " leads, and " + self + " is repairing its log.",
            why,
            "Check the disk of " + self + ".",
            0);
  }

  private Health withoutFitMajority(List<NodeId> unfit, Set<NodeId> silent, String leads) {
    List<String> causes = new ArrayList<>();
    String advice = "";
    for (NodeId node : unfit) {
      Problem problem = problems.getOrDefault(node, Problem.UNKNOWN);
      causes.add(silent.contains(node) ? node + " does not answer" : problem.describe(node));
      advice = problem.advice();
    }
    return new Health(
        State.ATTENTION,
        "Writes may wait: " + names(causes) + ". " + leads + ".",
        names(causes) + ", and a write needs a majority.",
        silent.isEmpty() ? advice : "Start " + names(silent) + " again.",
        0);
  }

  private static Health unfit(Map<NodeId, Problem> unfit, NodeId leader, int mayFail) {
    String what =
        names(
            unfit.entrySet().stream()
                .map(each -> each.getValue().describe(each.getKey()))
                .toList());
    String works = unfit.containsKey(leader) ? "Reads and writes may wait: " : "Working, but ";
    return new Health(
        State.ATTENTION,
        works + what + ". " + leader + " leads.",
        what + (mayFail == 0 ? ", so there is no node to spare." : ", so fewer nodes may fail."),
        unfit.values().iterator().next().advice(),
        mayFail);
  }

  private Health notMember() {
    return diagnosis.standing() == Diagnosis.Standing.NOT_ADDED
        ? new Health(
            State.WAITING,
            self + " is not a member of a cluster yet.",
            "It is waiting until the leader of a cluster adds it.",
            "Run RAFT ADD with its address on the leader.",
            0)
        : new Health(
            State.WAITING,
            self + " is no longer a member.",
            "It was removed from the cluster.",
            "Stop it. Its data can be deleted.",
            0);
  }

  /**
   * The health if this node reaches no majority. Then nothing can be decided, even if the other
   * nodes work.
   */
  private Health cutOff(Set<NodeId> silent, String lacks) {
    String all = count(status.configuration().voters().size()) + " nodes";
    return new Health(
        State.WAITING,
        lacks + ". Reads and writes fail.",
        self + " cannot reach " + names(silent) + ", and most of " + all + " must agree.",
        "Start " + names(silent) + ", or repair the network between the nodes.",
        0);
  }

  /**
   * @param former the leader, if it has stopped answering; null if no leader is known
   */
  private Health leaderless(@Nullable Member former) {
    boolean asks = status.role() == Role.CANDIDATE || status.role() == Role.PRE_CANDIDATE;
    return new Health(
        State.WAITING,
        asks ? "No leader. " + self + " is asking for votes." : "No leader. Reads and writes wait.",
        former == null
            ? "The nodes are electing a leader."
            : "The leader " + former.id() + " does not answer. The nodes are electing another one.",
        "",
        0);
  }

  private Health missing(Set<NodeId> silent, String leads, int mayFail) {
    String answer = names(silent) + (silent.size() == 1 ? " does" : " do") + " not answer";
    String works =
        mayFail == 0
            ? "Working, but with no node to spare. " + leads + " now."
            : "Working, but " + answer + ". " + leads + ".";
    String until =
        mayFail == 0
            ? ": until then, one more failure stops all writes."
            : ": until then, fewer nodes may fail.";
    return new Health(
        State.ATTENTION,
        works,
        self + " sees that " + answer + ".",
        "Start " + names(silent) + " again" + until,
        mayFail);
  }

  /**
   * Names the members that lack many entries. Empty on a follower, because only the leader knows.
   */
  private String behind() {
    List<String> behind = new ArrayList<>();
    status
        .matchIndexes()
        .forEach(
            (node, index) -> {
              if (status.lastIndex() - index > MANY_ENTRIES) {
                behind.add(
                    String.format("%s lacks %,d entries.", node, status.lastIndex() - index));
              }
            });
    return behind.isEmpty() ? "" : String.join(" ", behind) + " ";
  }

  /** Writes small numbers as words. */
  private static String count(int number) {
    return number < SMALL.size() ? SMALL.get(number) : String.valueOf(number);
  }

  /** Writes a list as "a, b and c". */
  static String names(Collection<?> items) {
    List<String> names = items.stream().map(Object::toString).toList();
    int last = names.size() - 1;
    return last <= 0
        ? String.join("", names)
        : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
  }
}
