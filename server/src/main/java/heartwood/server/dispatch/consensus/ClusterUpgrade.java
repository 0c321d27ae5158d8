package heartwood.server.dispatch.consensus;

import static heartwood.engine.version.ClusterVersion.FLOOR;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.server.replication.ConfigEntry;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.EnumMap;
import java.util.Map;

/**
 * Logs the cluster's version and its command budget, as the {@link MemberLimits} allow them.
 * Confined to the raft loop.
 *
 * <ul>
 *   <li>A new cluster is born at the newest version that no member has declined so far. Its first
 *       entry also has the budget and this node's first values of the shared settings.
 *   <li>Data below the floor is raised to the floor once a majority agrees, because a cluster with
 *       a dead member must still open. One maximum below the floor prevents that.
 *   <li>Otherwise a silent member prevents the version and the budget from rising. The budget falls
 *       as soon as one member reports a smaller one, and the version never falls.
 * </ul>
 *
 * <p>The leader decides only after it has applied the no-op of its term, and so all earlier entries
 * (Raft §8). If no state exists at the end of the log, the log has no command, and {@link
 * WritePath} holds all other proposals back. So a state has the values of one node from its
 * beginning, however many leaders die meanwhile, and a state that exists never gets them again.
 */
public final class ClusterUpgrade {
  private final RaftNode node;
  private final EntryStamps stamps;
  private final ReplicatedKeyspace state;
  private final AppliedView applied;
  private final MemberLimits members;
  private final CommandTable table;
  private final DataTraits firstTraits;
  private final Map<SharedSetting, String> firstValues = new EnumMap<>(SharedSetting.class);

  /**
   * The next decision waits until this index is applied. It is {@code Long.MAX_VALUE} while a
   * proposal has no outcome.
   */
  private long awaitedIndex;

  public ClusterUpgrade(
      RaftNode node,
      EntryStamps stamps,
      ReplicatedKeyspace state,
      MemberLimits members,
      CommandTable table,
      Map<SharedSetting, String> firstValues,
      DataTraits firstTraits) {
    this.node = node;
    this.stamps = stamps;
    this.state = state;
    this.applied = state.applied();
    this.members = members;
    this.table = table;
    this.firstTraits = firstTraits;
    this.firstValues.putAll(firstValues);
  }

  /** Creates a new cluster's state, raises the version or changes the budget, if that is due. */
  public void tick() {
    // Read the position first: the apply thread sets it after it has changed the state.
    boolean isLogApplied = state.appliedIndex() == node.core().lastIndex();
    if (!node.isLeader()
        || state.appliedTerm() != node.core().currentTerm()
        || state.appliedIndex() < awaitedIndex) {
      return;
    }
    if (!applied.isBorn()) {
      if (isLogApplied) {
        found();
      }
      return;
    }
    boolean isAnySilent = members.isAnySilent();
    int version = Math.max(applied.clusterVersion(), nextVersion(isAnySilent));
    long budgetBytes =
        Math.min(members.maxBudgetBytes(), isAnySilent ? applied.budgetBytes() : Long.MAX_VALUE);
    if (version < FLOOR) {
      giveWay();
    } else if (version > applied.clusterVersion() || budgetBytes != applied.budgetBytes()) {
      propose(ConfigEntry.withBudget(User.RESCUE.number(), budgetBytes), version);
    }
  }

  private void found() {
    int version = Math.max(FLOOR, members.maxVersion());
    ConfigEntry entry =
        ConfigEntry.founding(
            User.RESCUE.number(), members.maxBudgetBytes(), firstTraits.at(version));
    firstValues.forEach(
        (setting, text) -> entry.add(setting.commandIn(table), setting.request(text)));
    propose(entry, version);
  }

  /** The version to which the members allow a raise; 0 if they allow none. */
  private int nextVersion(boolean isAnySilent) {
    int accepted = members.maxVersion();
    if (accepted < FLOOR) {
      return 0;
    } else if (!isAnySilent) {
      return accepted;
    }
    return members.doesMajorityRaise() ? FLOOR : 0;
  }

  /**
   * Transfers leadership to a node of the previous release, because this node cannot serve data of
   * so old a version.
   */
  private void giveWay() {
    NodeId successor = members.serverOfOldData();
    if (successor != null && !node.core().isTransferring()) {
      node.transferLeadership(successor);
    }
  }

  /**
   * Proposes a version and a budget. Proposing them again after an unknown outcome does no harm,
   * because no command lies between the two entries.
   */
  private void propose(ConfigEntry entry, int version) {
    awaitedIndex = Long.MAX_VALUE;
    node.propose(
        entry.seal(
            version,
            applied.isBorn() ? stamps.clockMillis() : stamps.time().firstStampMillis(),
            stamps.nextSeed(),
            isCommitted -> awaitedIndex = isCommitted ? node.core().commitIndex() : 0));
  }
}
