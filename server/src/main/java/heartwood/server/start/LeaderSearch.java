package heartwood.server.start;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.net.probe.ProbeClient;
import heartwood.server.net.tls.ProbeTls;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Asks all peers that a starting node knows whether one of them leads. Immutable. */
public record LeaderSearch(ServerConfig config) implements NodeData.Peers {
  @Override
  public boolean haveLeader(NodeIdentity self, Configuration members) {
    Set<PeerAddress> peers = new LinkedHashSet<>(config.get(Directives.CLUSTER_PEERS));
    config.get(Directives.CLUSTER_MEMBERS).forEach(member -> peers.add(member.peer()));
    members.members().forEach(member -> peers.add(MemberAddress.of(member).peer()));
    Probe survey = new Probe.Survey(Directives.AUTO);
    try {
      return ProbeClient.ask(List.copyOf(peers), survey, new ProbeTls(config)).values().stream()
          .anyMatch(answer -> isLeader(answer, self.clusterId()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Only a leader that has committed an entry of its term offers a node number. */
  private static boolean isLeader(Answer answer, long clusterId) {
    return answer instanceof Answer.Running peer
        && peer.clusterId() == clusterId
        && peer.nextNumber() > 0;
  }
}
