package heartwood.tests.simulation.founding;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.raft.core.Quorum;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.Answer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What must hold while clusters are founded and disks are replaced. Confined to the simulation. */
final class FoundingInvariants {
  /** All that has happened in one cluster. */
  private static final class Cluster {
    final List<LogEntry> committed = new ArrayList<>();
    final Map<Long, NodeId> leaders = new HashMap<>();
    final Set<NodeId> numbers = new HashSet<>();
    Configuration configuration = Configuration.NONE;
  }

  private final List<Machine> machines;
  private final Map<Long, Cluster> clusters = new HashMap<>();

  FoundingInvariants(List<Machine> machines) {
    this.machines = machines;
  }

  void onCreated(NodeIdentity identity, Configuration first) {
    for (Machine machine : machines) {
      NodeIdentity other = machine.identity();
      require(
          other == null || other.clusterId() == identity.clusterId(),
          "no cluster is founded while a disk has the data of another");
    }
    Cluster cluster = clusters.computeIfAbsent(identity.clusterId(), id -> new Cluster());
    require(cluster.numbers.add(identity.nodeId()), "no number is given to two directories");
    if (cluster.numbers.size() == 1) {
      cluster.configuration = first;
    }
  }

  void onElected(NodeIdentity identity, long term) {
    NodeId earlier = cluster(identity.clusterId()).leaders.put(term, identity.nodeId());
    require(earlier == null, "a term has one leader");
  }

  void onApplied(long clusterId, LogEntry entry) {
    Cluster cluster = cluster(clusterId);
    if (entry.index() <= cluster.committed.size()) {
      LogEntry known = cluster.committed.get((int) entry.index() - 1);
      require(
          known.equals(entry) && Arrays.equals(known.payload(), entry.payload()),
          "no committed entry is lost");
      return;
    }
    cluster.committed.add(entry);
    if (entry.kind() == EntryKind.CONFIGURATION) {
      Configuration next = ConfigurationCodec.decode(entry.payload());
      for (Member member : cluster.configuration.members()) {
        require(
            next.isMember(member.id()) || !hasData(clusterId, member.id()),
            "a member stays as long as it has its disk");
      }
      cluster.configuration = next;
    }
  }

  /**
   * Whether no disk has data, or the remaining disks are a majority in each configuration that may
   * be in force.
   */
  boolean hasMajority() {
    NodeIdentity any = anyIdentity();
    if (any == null) {
      return true;
    }
    List<Configuration> possible = new ArrayList<>();
    Cluster cluster = cluster(any.clusterId());
    possible.add(cluster.configuration);
    for (Machine machine : machines) {
      MemberProcess member = machine.member();
      if (member != null && member.core().lastIndex() > cluster.committed.size()) {
        possible.add(member.core().configuration());
      }
    }
    return possible.stream()
        .allMatch(each -> Quorum.agrees(each, node -> canRun(any.clusterId(), node)));
  }

  /** Whether the machines are exactly the members, all vote, and all have applied all entries. */
  boolean isComplete() {
    for (Machine machine : machines) {
      MemberProcess member = machine.member();
      NodeIdentity identity = machine.identity();
      if (member == null || identity == null) {
        return false;
      }
      Cluster cluster = cluster(identity.clusterId());
      Configuration configuration = cluster.configuration;
      if (configuration.members().size() != machines.size()
          || configuration.isJoint()
          || !configuration.isVoter(identity.nodeId())
          || member.appliedIndex() < Math.max(1, cluster.committed.size())) {
        return false;
      }
    }
    return true;
  }

  /** Whether a directory had this member's number, and is gone. */
  boolean isLost(long clusterId, Member member) {
    return cluster(clusterId).numbers.contains(member.id()) && !hasData(clusterId, member.id());
  }

  long committedCount() {
    return clusters.values().stream().mapToLong(cluster -> cluster.committed.size()).sum();
  }

  /** A founder that has not activated its record yet can still run. */
  private boolean canRun(long clusterId, NodeId node) {
    for (Machine machine : machines) {
      Answer.Empty stored = machine.stored();
      if (stored != null
          && stored.prepared().stream()
              .anyMatch(
                  record ->
                      record.clusterId() == clusterId
                          && node.equals(record.numberOf(stored.self())))) {
        return true;
      }
    }
    return hasData(clusterId, node);
  }

  private boolean hasData(long clusterId, NodeId node) {
    return machines.stream()
        .map(Machine::identity)
        .anyMatch(
            each -> each != null && each.clusterId() == clusterId && each.nodeId().equals(node));
  }

  private @Nullable NodeIdentity anyIdentity() {
    return machines.stream().map(Machine::identity).filter(Objects::nonNull).findAny().orElse(null);
  }

  private Cluster cluster(long clusterId) {
    return Objects.requireNonNull(clusters.get(clusterId));
  }
}
