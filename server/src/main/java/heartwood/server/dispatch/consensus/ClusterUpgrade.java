package heartwood.server.dispatch.consensus;

import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.version.ClusterVersion;
import heartwood.server.version.Feature;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Logs what all members, learners included, have reported that they accept: the cluster's version
 * and the command budget. The version only rises. The budget falls as soon as one member reports a
 * smaller one. A silent member prevents either from rising. Confined to the raft loop, except
 * {@link #version}.
 */
public final class ClusterUpgrade {
  /** How long a report stays valid. Members report once a second. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeId self;
  private final RaftNode node;
  private final WritePath writes;
  private final ReplicatedKeyspace state;
  private final AppliedView applied;
  private final IntSupplier maxVersion;
  private final LongSupplier maxBudgetBytes;
  private final LongSupplier monotonicNanos;
  private final Map<NodeId, Told> told = new HashMap<>();

  /** The last version that this node, as the leader, proposed to upgrade to. */
  private volatile int proposed;

  /** The last budget that this node proposed, and the term in which it did. */
  private long proposedBudgetBytes;

  private long proposedBudgetTerm;

  private record Told(int version, long budgetBytes, long atNanos) {}

  public ClusterUpgrade(
      NodeId self,
      RaftNode node,
      WritePath writes,
      ReplicatedKeyspace state,
      IntSupplier maxVersion,
      LongSupplier maxBudgetBytes,
      LongSupplier monotonicNanos) {
    this.self = self;
    this.node = node;
    this.writes = writes;
    this.state = state;
    this.applied = state.applied();
    this.maxVersion = maxVersion;
    this.maxBudgetBytes = maxBudgetBytes;
    this.monotonicNanos = monotonicNanos;
  }

  /** Records the highest version and budget that a peer accepts. A budget of 0 means none. */
  public void heard(NodeId peer, int version, long budgetBytes) {
    told.put(peer, new Told(version, budgetBytes, monotonicNanos.getAsLong()));
  }

  /**
   * The version that peers must support, because entries of that version may already be in flight.
   * Any thread.
   */
  public int version() {
    return Math.max(applied.clusterVersion(), proposed);
  }

  /**
   * Works out {@link AppliedView#expectedVersion}. A node that is behind does not know the
   * cluster's version, which can be any that no member has declined.
   */
  public void expectVersion(boolean isBehind) {
    int accepted = maxVersion.getAsInt();
    boolean isAnySilent = false;
    for (Member member : node.core().configuration().members()) {
      Told last = told.get(member.id());
      if (last != null) {
        accepted = Math.min(accepted, last.version());
      }
      isAnySilent |=
          !member.id().equals(self)
              && (last == null || monotonicNanos.getAsLong() - last.atNanos() >= FRESH_NANOS);
    }
    applied.setExpectedVersion(isBehind || !isAnySilent ? accepted : 0);
  }

  /** Raises the version or changes the budget if that is due. To be called once a tick. */
  public void tick() {
    if (writes.hasFailedToRaise()) {
      proposed = 0; // Peers of the earlier release may come back.
      proposedBudgetTerm = 0;
    }
    if (!node.isLeader() || writes.isRaising()) {
      return;
    }
    int present = applied.clusterVersion();
    int next = Math.min(maxVersion.getAsInt(), ClusterVersion.LATEST);
    long budgetBytes = maxBudgetBytes.getAsLong();
    boolean isAnySilent = false;
    long now = monotonicNanos.getAsLong();
    for (Member member : node.core().configuration().members()) {
      if (member.id().equals(self)) {
        continue;
      }
      Told last = told.get(member.id());
      if (last == null || now - last.atNanos() >= FRESH_NANOS) {
        isAnySilent = true;
      } else {
        next = Math.min(next, last.version());
        if (last.budgetBytes() > 0) {
          budgetBytes = Math.min(budgetBytes, last.budgetBytes());
        }
      }
    }
    if (next > present && !isAnySilent) {
      raise(next, budgetBytes);
    } else if (Feature.COMMAND_BUDGET.isIn(present) && isBudgetDue(budgetBytes, isAnySilent)) {
      proposeBudget(present, budgetBytes);
    }
  }

  private void raise(int version, long budgetBytes) {
    boolean waitsToBeApplied =
        proposed == version && proposedBudgetTerm == node.core().currentTerm();
    proposed = version;
    if (!Feature.COMMAND_BUDGET.isIn(version)) {
      writes.proposeVersion(version);
    } else if (!waitsToBeApplied) {
      proposeBudget(version, budgetBytes); // No command of this version runs without a budget.
    }
  }

  private boolean isBudgetDue(long budgetBytes, boolean isAnySilent) {
    long term = node.core().currentTerm();
    if (state.appliedTerm() != term) {
      return false; // An entry of an earlier leader may still change the budget.
    }
    long logged = proposedBudgetTerm == term ? proposedBudgetBytes : applied.budgetBytes();
    return budgetBytes < logged || (budgetBytes > logged && !isAnySilent);
  }

  private void proposeBudget(int version, long budgetBytes) {
    proposedBudgetBytes = budgetBytes;
    proposedBudgetTerm = node.core().currentTerm();
    writes.proposeBudget(version, budgetBytes);
  }
}
