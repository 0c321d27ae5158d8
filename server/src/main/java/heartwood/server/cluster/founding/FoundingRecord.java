package heartwood.server.cluster.founding;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.config.MemberAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A proposal for a new cluster: its identity, and the directories that will be its members.
 * Immutable.
 *
 * @param founders in the order of {@code cluster-peers}; the first becomes node 1
 */
public record FoundingRecord(long clusterId, List<Founder> founders) {
  /** An empty directory, and the address of its node. */
  public record Founder(MemberAddress address, long incarnation) {}

  public FoundingRecord {
    founders = List.copyOf(founders);
  }

  /** The number that this record gives a directory; null if it does not name the directory. */
  public @Nullable NodeId numberOf(Founder directory) {
    for (int i = 0; i < founders.size(); i++) {
      Founder each = founders.get(i);
      if (each.incarnation() == directory.incarnation()
          && each.address().peer().equals(directory.address().peer())) {
        return new NodeId(i + 1);
      }
    }
    return null;
  }

  /** The cluster's first configuration. */
  public Configuration configuration() {
    List<Member> members = new ArrayList<>();
    for (Founder founder : founders) {
      members.add(founder.address().asMember(new NodeId(members.size() + 1)));
    }
    return Configuration.of(members).counted();
  }
}
