package heartwood.server.admin.status;

import heartwood.raft.core.Quorum;
import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.replication.LogClock;
import heartwood.server.report.ReplicationProgress;
import heartwood.server.report.ReplicationProgress.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Prints a {@link Diagnosis} for RAFT EXPLAIN, with terms, indexes and clocks. */
final class Explanation {
  /** A majority that is without a leader for this many election timeouts needs an operator. */
  private static final int STUCK_ELECTION_TIMEOUTS = 10;

  private final Diagnosis diagnosis;
  private final NodeStatus status;
  private final NodeId self;
  private final PeerContacts contacts;
  private final Leadership leadership;
  private final Configuration configuration;

  private final Map<NodeId, Long> clockOffsets;
  private final @Nullable ReplicationProgress progress;
  private final Set<NodeId> failed;

  /**
   * @param clockOffsets how far each node's wall clock is ahead of the log's time, in milliseconds
   * @param progress how far the members are according to the leader; null if that is unknown
   * @param failed the members that count as failed
   */
  Explanation(
      Diagnosis diagnosis,
      PeerContacts contacts,
      Map<NodeId, Long> clockOffsets,
      @Nullable ReplicationProgress progress,
      Set<NodeId> failed) {
    this.diagnosis = diagnosis;
    this.contacts = contacts;
    this.clockOffsets = clockOffsets;
    this.progress = progress;
    this.failed = failed;
    status = diagnosis.status();
    self = diagnosis.self();
    leadership = diagnosis.leadership();
    configuration = status.configuration();
  }

  String sentence(long electionTimeoutNanos) {
    return switch (diagnosis.standing()) {
      case SUSPECT ->
          self
              + " has a damaged log that may lack acknowledged writes, so it does not vote. "
              + (status.leader() == null
                  ? "The other voters must elect a leader without it. " + wayOut()
                  : status.leader() + " is repairing it")
              + ".";
      case STATE_LOST ->
          self
              + " has its log but no state, and "
              + (status.leader() == null ? "waits for a leader" : "asks " + status.leader())
              + " for a snapshot."
              + (status.leader() == null && isStuck(electionTimeoutNanos)
                  ? " " + wayOut() + "."
                  : "");
      case NOT_ADDED -> self + " is not a member yet: add it with RAFT ADD on the leader.";
      case REMOVED -> self + " is no longer a member: its data can be removed.";
      case MEMBER -> ofMember(electionTimeoutNanos);
    };
  }

  private String ofMember(long electionTimeoutNanos) {
    StringBuilder text = new StringBuilder();
    NodeId leader = status.leader();
    if (status.role() == Role.LEADER && progress != null) {
      text.append(self).append(" leads in term ").append(status.term()).append(": ");
      text.append(answeringVoters(progress, electionTimeoutNanos)).append("; ");
      text.append(status.commitIndex()).append(" of ").append(status.lastIndex());
      text.append(" entries are committed").append(stragglers(progress, electionTimeoutNanos));
    } else if (leader != null && leadership.isKnown()) {
      text.append(self).append(" follows ").append(leader).append(" in term ");
      text.append(status.term()).append(", with ").append(status.lastIndex());
      text.append(" entries, ").append(status.commitIndex()).append(" of them committed");
      text.append(otherMembers(leader, electionTimeoutNanos));
    } else {
      text.append(leaderless(electionTimeoutNanos));
    }
    if (configuration.isJoint()) {
      text.append("; voters change from ").append(names(configuration.outgoing()));
      text.append(" to ").append(names(configuration.voters()));
    }
    if (diagnosis.diskStalledMillis() > 0) {
      text.append("; the disk of ").append(self).append(" has not finished a write for ");
      text.append(diagnosis.diskStalledMillis()).append(" ms");
    }
    if (status.damagedEntries() > 0) {
      text.append("; ").append(status.damagedEntries()).append(" entries in the log of ");
      text.append(self).append(" are damaged and are being fetched from other nodes");
    }
    return text.append(wrongClocks()).append('.').toString();
  }

  private String wrongClocks() {
    List<String> wrong = new ArrayList<>();
    clockOffsets.forEach(
        (node, offsetMillis) -> {
          if (LogClock.isOff(offsetMillis)) {
            long seconds = TimeUnit.MILLISECONDS.toSeconds(Math.abs(offsetMillis));
            wrong.add(node + " is " + seconds + " s " + (offsetMillis > 0 ? "ahead" : "behind"));
          }
        });
    return wrong.isEmpty()
        ? ""
        : "; clocks that differ from the log time: " + String.join(", ", wrong);
  }

  /** What a follower knows about the others: from its leader, and from its own connections. */
  private String otherMembers(NodeId leader, long electionTimeoutNanos) {
    StringBuilder text = new StringBuilder("; ").append(leader);
    Set<NodeId> unconnected = members();
    unconnected.removeIf(contacts::isConnected);
    if (progress != null) {
      text.append(" reports that ").append(answeringVoters(progress, electionTimeoutNanos));
      text.append(stragglers(progress, electionTimeoutNanos));
    } else {
      text.append(" has not reported how far the others are, so ask it");
      text.append(failed.isEmpty() ? "" : "; failed: " + names(failed));
    }
    if (!unconnected.isEmpty()) {
      text.append("; ").append(self).append(" has no connection to ").append(names(unconnected));
    }
    return text.toString();
  }

  private String answeringVoters(ReplicationProgress known, long electionTimeoutNanos) {
    Set<NodeId> answering = new TreeSet<>(diagnosis.voters());
    answering.removeIf(voter -> !answers(known.members().get(voter), electionTimeoutNanos));
    return answering.size() + " of " + diagnosis.voters().size() + " voters answer, " + needed();
  }

  /** Names the silent members, and says what the learners lack. */
  private String stragglers(ReplicationProgress known, long electionTimeoutNanos) {
    List<String> silent = new ArrayList<>();
    List<String> behind = new ArrayList<>();
    for (NodeId node : members()) {
      Position position = known.members().get(node);
      if (position == null) {
        continue; // It was added after the report.
      }
      if (!answers(position, electionTimeoutNanos)) {
        silent.add(
            node + " for " + TimeUnit.MILLISECONDS.toSeconds(position.silentMillis()) + " s");
      } else if (configuration.learners().contains(node)) {
        String role = configuration.joining().contains(node) ? "joining" : "a learner";
        long missing = known.lastIndex() - position.matchIndex();
        behind.add(node + " is " + role + " and lacks " + missing + " entries");
      }
    }
    return (silent.isEmpty() ? "" : "; silent: " + String.join(", ", silent))
        + (behind.isEmpty() ? "" : "; " + String.join(", ", behind));
  }

  private static boolean answers(@Nullable Position position, long electionTimeoutNanos) {
    return position != null
        && TimeUnit.MILLISECONDS.toNanos(position.silentMillis()) <= electionTimeoutNanos;
  }

  private Set<NodeId> members() {
    Set<NodeId> members = new TreeSet<>();
    configuration.members().forEach(member -> members.add(member.id()));
    return members;
  }

  private String leaderless(long electionTimeoutNanos) {
    Set<NodeId> unreached = diagnosis.silent();
    Set<NodeId> reached = new TreeSet<>(diagnosis.voters());
    reached.removeAll(unreached);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - leadership.sinceNanos());
    StringBuilder text = new StringBuilder("No leader for ").append(seconds).append(" s in term ");
    text.append(status.term()).append(": ").append(self).append(" reaches ").append(names(reached));
    if (!diagnosis.reachesMajority()) {
      text.append(" out of ")
          .append(diagnosis.voters().size())
          .append(" voters, but ")
          .append(needed());
      text.append(": start or reach ").append(names(unreached));
    } else if (isStuck(electionTimeoutNanos) && diagnosis.reachesIntactMajority()) {
      text.append(" and the election is slow. ").append(wayOut());
    } else if (isStuck(electionTimeoutNanos)) {
      text.append(", but no voter has won. A voter with a lost state, a damaged log or a stalled");
      text.append(" disk cannot lead, and does not vote for an older log. ");
      text.append("One that may have lost the end of its log does not vote at all. ");
      text.append(wayOut());
    } else {
      text.append(" and an election is under way");
    }
    return text.toString();
  }

  private boolean isStuck(long electionTimeoutNanos) {
    return System.nanoTime() - leadership.sinceNanos()
        > STUCK_ELECTION_TIMEOUTS * electionTimeoutNanos;
  }

  private String wayOut() {
    if (diagnosis.reachesIntactMajority()) {
      return "If this lasts, check the voters' disks and the network between them";
    }
    Set<NodeId> unreached = diagnosis.silent();
    return "If this lasts, "
        + (unreached.isEmpty()
            ? "run RAFT EXPLAIN on each voter to find the faulty ones"
            : "start or reach " + names(unreached))
        + ". As a last resort, run heartwood recover on a node that has its state, which may lose"
        + " the newest writes"
        + (status.isSuspect() ? ". " + HealthSummary.RESTORED_VOLUMES : "")
        + ". If the log of an empty voter advises a return to its old files, do that first";
  }

  private String needed() {
    if (!configuration.isJoint()) {
      return Quorum.majorityOf(configuration.voters()) + " must answer";
    }
    return majorityOf(configuration.outgoing())
        + " and "
        + majorityOf(configuration.voters())
        + " must answer";
  }

  private static String majorityOf(Set<NodeId> voters) {
    return Quorum.majorityOf(voters) + " of " + names(voters);
  }

  private static String names(Set<NodeId> nodes) {
    return nodes.isEmpty()
        ? "nobody"
        : String.join(", ", new TreeSet<>(nodes).stream().map(NodeId::toString).toList());
  }
}
