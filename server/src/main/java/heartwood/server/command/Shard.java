package heartwood.server.command;

import heartwood.engine.command.PortKind;
import heartwood.engine.keyspace.name.Slots;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.ClusterMember.Health;
import heartwood.server.report.ClusterMember.Vote;
import heartwood.server.report.Topology;
import java.util.ArrayList;
import java.util.List;

/**
 * A range of slots with its nodes, as cluster clients see it. Every node has all data, whatever its
 * shard. Immutable.
 *
 * @param members with the primary, in the order of their numbers
 */
public record Shard(
    int firstSlot, int lastSlot, ClusterMember primary, List<ClusterMember> members) {
  /** The shards that a port shows. Members without slots are replicas in the first one. */
  static List<Shard> of(Topology topology, PortKind port) {
    List<ClusterMember> live = topology.members().stream().filter(Shard::isLiveVoter).toList();
    List<ClusterMember> primaries =
        port == PortKind.PRIMARY && !live.isEmpty() ? live : List.of(topology.owner());
    List<Shard> shards = new ArrayList<>();
    for (int i = 0; i < primaries.size(); i++) {
      ClusterMember primary = primaries.get(i);
      List<ClusterMember> members = new ArrayList<>(topology.members());
      boolean hasReplicas = i == 0;
      members.removeIf(each -> !each.equals(primary) && (!hasReplicas || primaries.contains(each)));
      int end = (i + 1) * Slots.COUNT / primaries.size();
      shards.add(new Shard(i * Slots.COUNT / primaries.size(), end - 1, primary, members));
    }
    return shards;
  }

  /** Whether this node has a slot when all voters are primaries. */
  public static boolean isOwn(int slot, Topology topology) {
    return of(topology, PortKind.PRIMARY).stream()
        .anyMatch(
            each ->
                topology.isSelf(each.primary) && each.firstSlot <= slot && slot <= each.lastSlot);
  }

  private static boolean isLiveVoter(ClusterMember member) {
    return member.vote() == Vote.VOTER && member.health() == Health.ONLINE;
  }

  List<ClusterMember> replicas() {
    return members.stream().filter(member -> !member.equals(primary)).toList();
  }
}
