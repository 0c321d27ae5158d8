package heartwood.raft.node;

import heartwood.raft.core.Effect;
import heartwood.raft.core.RaftCore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The open proposals of this node, and how each one ends: the states of {@link Proposal}. Confined
 * to the raft loop.
 *
 * <pre>
 *   what happens at its index in the log               what the proposal is told
 *   its own entry is committed                         committed, and applied
 *   another entry is committed                         not executed
 *   a snapshot replaces the log there                  unknown
 *   this node leads again and appends another entry    unknown: others may still commit the old one
 *   nothing, long after leadership was lost            unknown
 *   nothing, and this node fails                       unknown
 * </pre>
 *
 * <p>Outcomes are reported in the order of the proposals: a proposal that was replaced is reported
 * only after the earlier ones have been passed to the apply thread.
 */
final class OpenProposals {
  private final RaftCore core;
  private final Applier applier;
  private final int unknownAfterTicks;

  private final TreeMap<Long, Pending> byIndex = new TreeMap<>();

  private record Pending(long term, Proposal proposal) {}

  /** Whether the node lost the leadership while proposals were open, and the ticks since then. */
  private boolean hasOrphans;

  private int orphanedTicks;

  /**
   * @param unknownAfterTicks how long to wait for outcomes after a loss of the leadership
   */
  OpenProposals(RaftCore core, Applier applier, int unknownAfterTicks) {
    this.core = core;
    this.applier = applier;
    this.unknownAfterTicks = unknownAfterTicks;
  }

  boolean isEmpty() {
    return byIndex.isEmpty();
  }

  /** Adds a proposal that this node, the leader, has appended to its log. */
  void add(Effect.Proposed place, Proposal proposal) {
    Pending replaced = byIndex.put(place.index(), new Pending(place.term(), proposal));
    if (replaced != null) {
      // This node's entry from an earlier term was truncated at this index. Another node that has
      // the entry may still commit it.
      replaced.proposal().unknown();
    }
  }

  /**
   * Passes entries on to be applied, and reports the outcomes of the proposals at those indexes.
   */
  void apply(Effect.Apply apply) {
    if (byIndex.isEmpty()) {
      applier.apply(apply.fromIndex(), apply.toIndex(), Map.of());
      return;
    }
    long fromIndex = apply.fromIndex();
    Map<Long, Proposal> own = new TreeMap<>();
    while (!byIndex.isEmpty() && byIndex.firstKey() <= apply.toIndex()) {
      Map.Entry<Long, Pending> each = byIndex.pollFirstEntry();
      long index = each.getKey();
      Pending pending = each.getValue();
      boolean isHere = index >= apply.fromIndex() && core.holds(index);
      if (isHere && core.termAt(index) == pending.term()) {
        own.put(index, pending.proposal());
        continue;
      }
      if (!own.isEmpty()) {
        applyLater(fromIndex, index, own);
        fromIndex = index + 1;
        own = new TreeMap<>();
      }
      Proposal proposal = pending.proposal();
      // If a snapshot has replaced the log here, the outcome is unknown.
      applier.reportOutcome(isHere ? proposal::notExecuted : proposal::unknown);
    }
    if (fromIndex <= apply.toIndex()) {
      applyLater(fromIndex, apply.toIndex(), own);
    }
  }

  private void applyLater(long fromIndex, long toIndex, Map<Long, Proposal> own) {
    applier.apply(fromIndex, toIndex, own);
    own.values().forEach(Proposal::committed); // Later proposals may be reported from now on.
  }

  /** The node lost the leadership. Other nodes may commit the open proposals or truncate them. */
  void onLeadershipLost() {
    hasOrphans |= !byIndex.isEmpty();
  }

  /** Called each tick. */
  void tick() {
    if (hasOrphans && ++orphanedTicks >= unknownAfterTicks) {
      abandon(pending -> !core.isLeader() || pending.term() < core.currentTerm());
    }
  }

  boolean needsTicks() {
    return hasOrphans;
  }

  /** Reports all open proposals as unknown, because the node has failed. */
  void abandonAll() {
    abandon(pending -> true);
  }

  private void abandon(Predicate<Pending> isOrphan) {
    List<Pending> abandoned = new ArrayList<>();
    byIndex.values().removeIf(pending -> isOrphan.test(pending) && abandoned.add(pending));
    hasOrphans = false;
    orphanedTicks = 0;
    abandoned.forEach(pending -> pending.proposal().unknown());
  }
}
