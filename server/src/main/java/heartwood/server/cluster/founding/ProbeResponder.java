package heartwood.server.cluster.founding;

import heartwood.raft.core.Effect.ProposalRejected.Reason;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.core.RaftCore;
import heartwood.raft.log.PeerBindings;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.ChangeRequest;
import heartwood.raft.node.RaftNode;
import heartwood.server.config.MemberAddress;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers probes on a node that has data. Confined to the raft loop. */
public final class ProbeResponder {
  private final RaftNode node;
  private final long clusterId;
  private final MemberAddress address;
  private final PeerBindings bindings;
  private final boolean hasPeers;
  private final Supplier<@Nullable Side> side;

  /**
   * @param address this node's address
   * @param hasPeers whether {@code cluster-peers} is set; otherwise only operators add members
   */
  public ProbeResponder(
      RaftNode node,
      long clusterId,
      MemberAddress address,
      PeerBindings bindings,
      boolean hasPeers,
      Supplier<@Nullable Side> side) {
    this.node = node;
    this.clusterId = clusterId;
    this.address = address;
    this.bindings = bindings;
    this.hasPeers = hasPeers;

    this.side = side;
  }

  /** Answers once: a survey at once, a request to join when its outcome is known. */
  public void onProbe(Probe probe, Consumer<Answer> reply) {
    if (probe instanceof Probe.Survey survey) {
      boolean hasMet = survey.number() > 0 && hasMet(survey.number());
      reply.accept(new Answer.Running(clusterId, address, nextNumber(), hasMet, side.get()));
    } else if (probe instanceof Probe.Join join) {
      onJoin(join, reply);
    } else {
      throw new AssertionError(probe);
    }
  }

  /** Only a committed configuration counts: a request must not hold a number from the future. */
  private int nextNumber() {
    RaftCore core = node.core();
    if (!core.knowsCommitted() || !core.isConfigurationSettled()) {
      return 0;
    }
    int number = core.configuration().nextNumber();
    // A cluster that began with cluster-members may have removed nodes before it counted them.
    while (hasMet(number)) {
      number++;
    }
    return number;
  }

  private boolean hasMet(int number) {
    return bindings.peerIncarnation(new NodeId(number)).isPresent();
  }

  private void onJoin(Probe.Join join, Consumer<Answer> reply) {
    if (join.clusterId() != clusterId) {
      reply.accept(new Answer.Failed("it belongs to another cluster"));
    } else if (!hasPeers) {
      reply.accept(new Answer.Failed("it adds no node by itself, because it has no cluster-peers"));

    } else if (!isListedAtOwnAddress()) {
      reply.accept(
          new Answer.Failed(
              "RAFT MEMBERS has another address for it than cluster-peers; correct the members with RAFT MOVE"));
    } else {
      node.changeMembership(
          new MembershipChange.Replace(join.address().asMember(join.number())), answering(reply));
    }
  }

  /**
   * Whether the configuration has this node at its address in cluster-peers, or not at all. If the
   * addresses are written differently, a new node would replace no member.
   */
  private boolean isListedAtOwnAddress() {
    Member listed = node.core().configuration().member(node.core().self());
    return listed == null || address.peer().equals(MemberAddress.of(listed).peer());
  }

  private static ChangeRequest answering(Consumer<Answer> reply) {
    return new ChangeRequest() {
      @Override
      public void done() {
        reply.accept(new Answer.Admitted());
      }

      @Override
      public void refused(Reason reason) {
        reply.accept(
            new Answer.Failed(
                reason == Reason.MEMBER_ALREADY
                    ? "a member at this node's address still answers, or another node took the number"
                    : "it cannot change its members now"));
      }

      @Override
      public void unknown() {
        reply.accept(new Answer.Failed("it is no longer the leader"));
      }
    };
  }
}
