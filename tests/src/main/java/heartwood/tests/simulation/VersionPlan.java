package heartwood.tests.simulation;

import static heartwood.engine.version.ClusterVersion.FLOOR;
import static heartwood.engine.version.ClusterVersion.LATEST;
import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.acl.User;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.server.replication.ConfigEntry;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.apply.AppliedView;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives some runs the data of an old release, holds some nodes at a lower version, and checks the
 * founding and the raise after each entry. Confined to the simulation.
 */
final class VersionPlan {
  private static final int NEW_CLUSTER = -1;
  private static final double HELD_CHANCE = 0.15;

  private final Simulation simulation;
  private final Map<NodeId, Integer> heldAt = new HashMap<>();

  /** The nodes whose peers may have heard of a maximum below the floor. */
  private final Set<NodeId> onceBelowFloor = new TreeSet<>();

  /** The version at which an old release has founded the cluster. */
  private int oldVersion = NEW_CLUSTER;

  VersionPlan(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Decides about a node before the run. With faults, 4 seeds in 19 have old data. */
  void draw(NodeId node, SimRandom random) {
    if (!simulation.plan().hasFaults()) {
      return;
    }
    boolean isOld = Math.floorMod(simulation.seed(), 19) < 4;
    oldVersion = isOld ? Math.floorMod(simulation.seed(), FLOOR) : NEW_CLUSTER;
    if (random.chance(HELD_CHANCE)) {
      hold(node, isOld && random.chance(0.5) ? FLOOR - 1 : FLOOR);
    }
  }

  void beginAsNewCluster() {
    oldVersion = NEW_CLUSTER;
  }

  void beginWithDataOf(int version) {
    oldVersion = version;
  }

  /** A node that is held below the floor stands for one of the previous release. */
  void hold(NodeId node, int version) {
    heldAt.put(node, version);
    if (version < FLOOR) {
      onceBelowFloor.add(node);
    }
  }

  void release(NodeId node) {
    heldAt.remove(node);
  }

  /** The operators follow the warnings when the faults end, at the latest. */
  int maxVersionOf(NodeId node) {
    boolean isOver = simulation.plan().hasFaults() && simulation.isCalm();
    return isOver ? LATEST : heldAt.getOrDefault(node, LATEST);
  }

  /** A lost member that was held below the floor prevents the raise, so the operator removes it. */
  void onGossip(SimNode node, RaftNode raft, AppliedView applied) {
    if (simulation.isCalm() && raft.isLeader() && applied.isBelowFloor()) {
      onceBelowFloor.stream()
          .filter(raft.core().configuration()::isMember)
          .forEach(node::removeIfLost);
    }
  }

  /** Leaves the first entry of an old release in a new leader's log, before any other. */
  void onElected(RaftNode leader, AppliedView applied, long clockMillis) {
    if (oldVersion != NEW_CLUSTER && !applied.isBorn()) {
      ConfigEntry empty = new ConfigEntry(User.RESCUE.number());
      leader.propose(empty.seal(oldVersion, clockMillis, simulation.seed(), isCommitted -> {}));
    }
  }

  /**
   * @param versionBefore of the state before this entry
   */
  void onApplied(NodeId node, LogEntry entry, int versionBefore, AppliedView applied) {
    int version = applied.clusterVersion();
    require(
        version <= Math.max(FLOOR, maxVersionOf(node)),
        () -> node + " is held back, but has got version " + version);
    require(
        oldVersion != NEW_CLUSTER || !applied.isBorn() || version >= FLOOR,
        () -> "a new cluster is born at version " + version);
    require(
        version < FLOOR || applied.budgetBytes() != RevisionMeter.DEFAULT_BUDGET_BYTES,
        () -> node + " has version " + version + " without a logged budget");
    if (entry.kind() == EntryKind.COMMANDS && !EntryFormat.setsBudget(entry.payload())) {
      require(
          EntryFormat.commandCount(entry.payload()) == 0
              || Math.min(versionBefore, EntryFormat.version(entry.payload())) >= FLOOR,
          () -> entry + " has commands below the floor");
    }
    if (oldVersion != NEW_CLUSTER && versionBefore < FLOOR && version >= FLOOR) {
      simulation.coverage().hit("old data raised");
    }
  }
}
