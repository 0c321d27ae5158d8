package heartwood.raft.message;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members, and which of them vote. A configuration is an entry of the log, and is in force as
 * soon as it is appended (Raft §6). While {@code outgoing} is not empty, the configuration is
 * joint: a decision needs a majority of {@code voters} and a majority of {@code outgoing}.
 * Immutable.
 *
 * <p>Invariants: every voter, outgoing voter and learner is a member; no learner votes; every
 * joining node is a learner.
 *
 * @param voters the members that vote; in a joint configuration, the new voters
 * @param outgoing the old voters while the configuration is joint, otherwise empty
 * @param learners members that get the log but do not vote (thesis §4.2.1)
 * @param joining learners that become voters once they have caught up
 * @param lastNumber the highest number that a member has ever had, if the cluster chooses the
 *     numbers of its nodes; otherwise 0
 */
public record Configuration(
    List<Member> members,
    Set<NodeId> voters,
    Set<NodeId> outgoing,
    Set<NodeId> learners,
    Set<NodeId> joining,
    int lastNumber) {

  /** The configuration of a node that has not heard from any leader yet. */
  public static final Configuration NONE = of(List.of());

  public Configuration {
    members = List.copyOf(members);
    voters = Set.copyOf(voters);
    outgoing = Set.copyOf(outgoing);
    learners = Set.copyOf(learners);
    joining = Set.copyOf(joining);
  }

  /** Creates a configuration of a cluster whose operator chooses the numbers. */
  public Configuration(
      List<Member> members,
      Set<NodeId> voters,
      Set<NodeId> outgoing,
      Set<NodeId> learners,
      Set<NodeId> joining) {
    this(members, voters, outgoing, learners, joining, 0);
  }

  /** Creates a configuration without joining nodes. */
  public Configuration(
      List<Member> members, Set<NodeId> voters, Set<NodeId> outgoing, Set<NodeId> learners) {
    this(members, voters, outgoing, learners, Set.of());
  }

  /** A configuration in which every member votes. */
  public static Configuration of(Collection<Member> members) {
    Set<NodeId> voters = new TreeSet<>();
    members.forEach(member -> voters.add(member.id()));
    return new Configuration(List.copyOf(members), voters, Set.of(), Set.of());
  }

  /** Whether the invariants are satisfied. */
  public boolean isConsistent() {
    return !voters.isEmpty()
        && voters.stream().allMatch(this::isMember)
        && outgoing.stream().allMatch(this::isMember)
        && learners.stream().allMatch(node -> isMember(node) && !isVoter(node))
        && learners.containsAll(joining);
  }

  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  public boolean isVoter(NodeId node) {
    return voters.contains(node) || outgoing.contains(node);
  }

  public boolean isMember(NodeId node) {
    return member(node) != null;
  }

  public @Nullable Member member(NodeId node) {
    for (Member member : members) {
      if (member.id().equals(node)) {
        return member;
      }
    }
    return null;
  }

  /** The number after the highest one that this configuration knows of. */
  public int nextNumber() {
    int highest = lastNumber;
    for (Member member : members) {
      highest = Math.max(highest, member.id().number());
    }
    return highest + 1;
  }

  /** This configuration in a cluster that chooses the numbers of its nodes from now on. */
  public Configuration counted() {
    return new Configuration(members, voters, outgoing, learners, joining, nextNumber() - 1);
  }

  /** The other members that have the same host and peer port as this one. */
  public Set<NodeId> othersAt(Member member) {
    Set<NodeId> others = new TreeSet<>();
    for (Member each : members) {
      if (each.host().equalsIgnoreCase(member.host()) && each.peerPort() == member.peerPort()) {
        others.add(each.id());
      }
    }
    others.remove(member.id());
    return others;
  }

  /**
   * The members that leave when a learner becomes a voter: those at its address. An operator who
   * chooses the numbers also removes the members.
   */
  public Set<NodeId> replacedBy(NodeId learner) {
    Member member = member(learner);
    return lastNumber == 0 || member == null ? Set.of() : othersAt(member);
  }

  /** Adds a learner. If {@code joins} is true, it becomes a voter once it has caught up. */
  public Configuration withLearner(Member member, boolean joins) {
    return new Configuration(
        with(members, member),
        voters,
        outgoing,
        plus(learners, member.id()),
        joins ? plus(joining, member.id()) : joining,
        lastNumber == 0 ? 0 : Math.max(lastNumber, member.id().number()));
  }

  /** Changes the addresses of a member. */
  public Configuration withAddresses(Member member) {
    return new Configuration(
        with(members, member), voters, outgoing, learners, joining, lastNumber);
  }

  /** Marks a learner as joining: it becomes a voter once it has caught up. */
  public Configuration withJoining(NodeId learner) {
    return new Configuration(
        members, voters, outgoing, learners, plus(joining, learner), lastNumber);
  }

  /** Removes a learner. It has no vote, so no joint configuration is needed. */
  public Configuration withoutLearner(NodeId learner) {
    return new Configuration(
        without(members, learner),
        voters,
        outgoing,
        minus(learners, learner),
        minus(joining, learner),
        lastNumber);
  }

  /** The joint configuration that begins a change of the voters (Raft §6: C-old,new). */
  public Configuration enterJoint(Set<NodeId> newVoters) {
    Set<NodeId> others = new TreeSet<>(learners);
    others.removeAll(newVoters);
    Set<NodeId> othersJoining = new TreeSet<>(joining);
    othersJoining.removeAll(newVoters);
    return new Configuration(members, newVoters, voters, others, othersJoining, lastNumber);
  }

  /**
   * The configuration that ends a joint one (C-new). Old voters that are not among the new ones are
   * removed.
   */
  public Configuration leaveJoint() {
    List<Member> staying = new ArrayList<>(members);
    staying.removeIf(each -> !voters.contains(each.id()) && !learners.contains(each.id()));
    return new Configuration(staying, voters, Set.of(), learners, joining, lastNumber);
  }

  private static List<Member> with(List<Member> members, Member member) {
    List<Member> more = without(members, member.id());
    more.add(member);
    more.sort((a, b) -> a.id().compareTo(b.id()));
    return more;
  }

  private static List<Member> without(List<Member> members, NodeId node) {
    List<Member> fewer = new ArrayList<>(members);
    fewer.removeIf(each -> each.id().equals(node));
    return fewer;
  }

  private static Set<NodeId> plus(Set<NodeId> nodes, NodeId node) {
    Set<NodeId> more = new TreeSet<>(nodes);
    more.add(node);
    return more;
  }

  private static Set<NodeId> minus(Set<NodeId> nodes, NodeId node) {
    Set<NodeId> fewer = new TreeSet<>(nodes);
    fewer.remove(node);
    return fewer;
  }

  /** One line for logs: voters, learners and addresses. */
  @Override
  public String toString() {
    StringBuilder line = new StringBuilder("voters=").append(new TreeSet<>(voters));
    if (isJoint()) {
      line.append(" outgoing=").append(new TreeSet<>(outgoing));
    }
    if (!learners.isEmpty()) {
      line.append(" learners=").append(new TreeSet<>(learners));
    }
    return line.append(" members=").append(members).toString();
  }
}
