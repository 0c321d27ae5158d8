package heartwood.server.report;

import heartwood.engine.command.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster. It always contains this node, so CLUSTER SLOTS can always name an
 * owner for the slots. Immutable.
 *
 * @param self this node's 40 hex digits
 * @param leader the leader's 40 hex digits. During an election, this is the last known leader. Null
 *     only before the first leader is known
 * @param isLed whether that leader leads now; false during an election
 * @param isServing whether requests are accepted; false after some were refused because there was
 *     no leader
 * @param term the leader's term, which is Redis' config epoch
 * @param members in the order of their numbers
 */
public record Topology(
    String self,
    @Nullable String leader,
    boolean isLed,
    boolean isServing,
    long term,
    List<ClusterMember> members) {

  public Topology {
    members = List.copyOf(members);
  }

  /**
   * The topology for a client. If no host is configured for this node, it has the address that the
   * client connected to.
   */
  Topology seenBy(Connection client) {
    if (!own().host().isEmpty()) {
      return this;
    }
    String address = client.localAddress();
    String host =
        client.isUnixSocket() ? "127.0.0.1" : address.substring(0, address.lastIndexOf(':'));
    List<ClusterMember> told =
        members.stream().map(member -> isSelf(member) ? member.withHost(host) : member).toList();
    return new Topology(self, leader, isLed, isServing, term, told);
  }

  public boolean leads() {
    return isLeader(own());
  }

  /**
   * Whether a member leads now. This differs from being the {@link #owner} during an election,
   * because the slots always have an owner.
   */
  public boolean isLeader(ClusterMember member) {
    return isLed && member.id().equals(leader);
  }

  public boolean isSelf(ClusterMember member) {
    return member.id().equals(self);
  }

  /** The member that has the slots: the leader, or this node before a leader is known. */
  public ClusterMember owner() {
    return require(ownerId());
  }

  /** This node. */
  public ClusterMember own() {
    return require(self);
  }

  public @Nullable ClusterMember member(String id) {
    for (ClusterMember member : members) {
      if (member.id().equals(id)) {
        return member;
      }
    }
    return null;
  }

  private String ownerId() {
    return leader == null ? self : leader;
  }

  private ClusterMember require(String id) {
    ClusterMember member = member(id);
    if (member == null) {
      throw new IllegalStateException(id + " is not among " + members);
    }
    return member;
  }
}
