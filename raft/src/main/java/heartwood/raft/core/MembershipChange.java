package heartwood.raft.core;

import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;

/** The changes of the configuration that an operator can request. All are immutable. */
public sealed interface MembershipChange {
  /**
   * Adds a member, which gets the log but has no vote yet (thesis §4.2.1).
   *
   * @param joins whether it becomes a voter as soon as it has caught up
   */
  record Add(Member member, boolean joins) implements MembershipChange {}

  /**
   * Adds a node that takes the place of the members at its address, which must be silent. Learners
   * there leave at once. A voter leaves in the joint change that makes the new node a voter. The
   * number must be at least {@code Configuration.nextNumber()}.
   */
  record Replace(Member member) implements MembershipChange {}

  /** Makes a learner a voter as soon as it has caught up. */
  record Promote(NodeId node) implements MembershipChange {}

  /**
   * Removes a member. A leader can remove itself: it leads until the new configuration is committed
   * (Raft §6).
   */
  record Remove(NodeId node) implements MembershipChange {}

  /** Changes the addresses of a member. */
  record Move(Member member) implements MembershipChange {}
}
