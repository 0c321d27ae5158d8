package heartwood.server.cluster.founding;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.server.config.PeerAddress;

/** What an empty node does after a round of answers. All are immutable. */
public sealed interface Step {
  /**
   * Pause, and begin another round.
   *
   * @param leaderlessClusterId the cluster that has data, but cannot add the node; otherwise 0
   */
  record Wait(String reason, long leaderlessClusterId) implements Step {
    public Wait(String reason) {
      this(reason, 0);
    }
  }

  /** Store this state durably, and only then answer with it. Begin another round. */
  record Prepare(Answer.Empty state) implements Step {}

  /** Create the directory of a founding member, and start Raft. */
  record Activate(NodeIdentity identity, Configuration configuration) implements Step {}

  /**
   * Send the request. If it is admitted, create the directory with this identity and no
   * configuration, and start Raft. Otherwise begin another round.
   */
  record Join(PeerAddress leader, Probe.Join request, NodeIdentity identity) implements Step {}
}
