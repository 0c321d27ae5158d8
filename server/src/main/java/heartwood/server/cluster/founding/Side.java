package heartwood.server.cluster.founding;

import heartwood.server.config.PeerAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a node reports about its cluster, so that the asker can recognize a {@linkplain Rivals
 * rival}. Immutable.
 *
 * @param members the addresses in its Raft configuration
 * @param voters those of its voters; during a change of members, those of the new voters
 * @param peers its {@code cluster-peers}
 * @param linked its own address, and those of the members that it is connected to
 * @param incarnations of the members that it has met, and its own, by node number; empty without
 *     {@code cluster-peers}
 * @param isServing whether this node has opened its client ports
 * @param lastWriteMillis the log time of its last write, or 0
 * @param directory its data directory, for the steps that give up this side
 */
public record Side(
    List<PeerAddress> members,
    List<PeerAddress> voters,
    List<PeerAddress> peers,
    List<PeerAddress> linked,
    Map<Integer, Long> incarnations,
    boolean isServing,
    long lastWriteMillis,
    long keyCount,
    String directory) {

  public Side {
    members = List.copyOf(members);
    voters = List.copyOf(voters);
    peers = List.copyOf(peers);
    linked = List.copyOf(linked);
    incarnations = Map.copyOf(incarnations);
  }

  /** The addresses of its members and peers. */
  public List<PeerAddress> claimed() {
    return Stream.concat(members.stream(), peers.stream()).distinct().toList();
  }

  /** The claimed addresses at which it has found no node of its own. */
  public List<PeerAddress> missing() {
    return claimed().stream().filter(address -> !linked.contains(address)).toList();
  }

  /**
   * Whether a majority of its voters is left if another cluster has these addresses. A node that
   * knows no voters yet proves nothing.
   */
  boolean mayHaveMajorityWithout(Collection<PeerAddress> taken) {
    // A node and its replacement may both be listed, at one address.
    List<PeerAddress> addresses = voters.stream().distinct().toList();
    return addresses.isEmpty()
        || 2 * addresses.stream().filter(taken::contains).count() < addresses.size();
  }

  /**
   * Whether the two know different directories under one node number. A cluster with {@code
   * cluster-peers} grants each number once, so they are then two clusters.
   */
  boolean contradicts(Side other) {
    return incarnations.entrySet().stream()
        .anyMatch(
            each ->
                !each.getValue()
                    .equals(other.incarnations.getOrDefault(each.getKey(), each.getValue())));
  }
}
