package heartwood.server.cluster.founding;

import heartwood.raft.message.NodeId;
import heartwood.server.config.MemberAddress;

/** A request to a node of any cluster. Each gets one {@link Answer}. All are immutable. */
public sealed interface Probe {
  /**
   * Asks whether the peer has data.
   *
   * @param number the number that the sender wants to use, or 0 if the cluster chooses it
   */
  record Survey(int number) implements Probe {}

  /**
   * Asks the leader to add the sender. The leader grants a number once, and never one below the
   * last that it granted. So a delayed request cannot displace a node that joined after it was
   * sent.
   *
   * @param number the next free number, from the leader's answer to a survey
   */
  record Join(long clusterId, NodeId number, MemberAddress address) implements Probe {}
}
