package heartwood.server.cluster.health;

import heartwood.raft.core.Quorum;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Knows which voter hears which. A node hears a peer while that peer's gossip arrives, and says in
 * its own gossip whom it hears. Confined to the raft loop, except for {@link #broken} and {@link
 * #isAwaitingLinks}.
 *
 * <p>A voter is live if this node, or a peer that it hears, hears the voter. Only a link from a
 * live voter can be broken, so no node waits for a voter that is down.
 */
public final class VoterLinks {
  /** One direction between two voters. */
  public record Link(NodeId from, NodeId to) {}

  private record Report(Set<NodeId> hears, long tick) {}

  private final RaftNode node;
  private final NodeId self;
  private final long silentTicks;
  private final Runnable gossip;
  private final Map<NodeId, Report> reports = new TreeMap<>();
  private Set<NodeId> voters = Set.of();
  private Set<NodeId> poorlyLinked = Set.of();
  private long ticks;
  private boolean hasChanged;

  /** Whether this node has had links with all live voters at some time since its start. */
  private boolean wasLinked;

  private volatile boolean isAwaitingLinks;
  private volatile List<Link> broken = List.of();

  /**
   * @param silentTicks after so long without gossip, a peer is no longer heard
   * @param gossip sends {@link #heardPeers} to the peers now
   */
  public VoterLinks(RaftNode node, long silentTicks, Runnable gossip) {
    this.node = node;
    this.silentTicks = silentTicks;
    this.gossip = gossip;
    self = node.core().self();
  }

  /** Takes a peer's gossip. */
  public void heard(NodeId peer, Set<NodeId> hears) {
    Report before = reports.put(peer, new Report(hears, ticks));
    hasChanged |= before == null || !hears.equals(before.hears());
    if (before == null) {
      gossip.run();
    }
  }

  public Set<NodeId> heardPeers() {
    return new TreeSet<>(reports.keySet());
  }

  /** Must be called once a tick. */
  public void tick(int count) {
    boolean wasStarting = ticks <= 2 * silentTicks;
    ticks += count;
    hasChanged |= reports.values().removeIf(report -> ticks - report.tick() > silentTicks);
    Set<NodeId> present = node.core().configuration().voters();
    if (hasChanged || !present.equals(voters) || (wasStarting && ticks > 2 * silentTicks)) {
      hasChanged = false;
      voters = present;
      broken = findBroken();
      noteOwnLinks();
      reportToRaft();
    }
  }

  /** The broken links that this node knows of, in order. */
  public List<Link> broken() {
    return broken;
  }

  /** Whether this node is a voter that has not had links with all live voters since its start. */
  public boolean isAwaitingLinks() {
    return isAwaitingLinks;
  }

  private List<Link> findBroken() {
    List<Link> found = new ArrayList<>();
    Set<NodeId> inOrder = new TreeSet<>(voters);
    for (NodeId from : inOrder) {
      for (NodeId to : inOrder) {
        Set<NodeId> heard = heardBy(to);
        if (!from.equals(to) && heard != null && !heard.contains(from) && isLive(from)) {
          found.add(new Link(from, to));
        }
      }
    }
    return List.copyOf(found);
  }

  private @Nullable Set<NodeId> heardBy(NodeId member) {
    Report report = reports.get(member);
    return member.equals(self) ? reports.keySet() : report == null ? null : report.hears();
  }

  private boolean isLive(NodeId voter) {
    return isHeard(voter)
        || reports.values().stream().anyMatch(report -> report.hears().contains(voter));
  }

  private boolean isHeard(NodeId voter) {
    return voter.equals(self) || reports.containsKey(voter);
  }

  private boolean areLinked(NodeId one, NodeId other) {
    return !broken.contains(new Link(one, other)) && !broken.contains(new Link(other, one));
  }

  /**
   * A minority may know too little about who is live. And at first, a peer may still report that it
   * hears the last process of this node.
   */
  private void noteOwnLinks() {
    boolean isLinked = voters.stream().allMatch(voter -> areLinked(self, voter));
    wasLinked |=
        isLinked
            && ticks > 2 * silentTicks
            && voters.contains(self)
            && Quorum.agrees(node.core().configuration(), this::isHeard);
    isAwaitingLinks = !wasLinked && !isLinked;
  }

  /** Finds the voters that would lose a follower of this node if they took over from it. */
  private void reportToRaft() {
    Set<NodeId> found = new TreeSet<>();
    for (NodeId follower : voters) {
      if (isHeard(follower) && areLinked(self, follower)) {
        voters.stream().filter(voter -> !areLinked(voter, follower)).forEach(found::add);
      }
    }
    if (!found.equals(poorlyLinked)) {
      poorlyLinked = found;
      node.setPoorlyLinked(found);
    }
  }
}
