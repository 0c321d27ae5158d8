package heartwood.server.dispatch.consensus;

import heartwood.raft.core.Effect.ProposalRejected.Reason;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.ChangeRequest;
import heartwood.raft.node.RaftNode;
import heartwood.server.command.MembershipRequest;
import heartwood.server.config.MemberAddress;
import heartwood.server.dispatch.client.ErrorReplies;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Handles operators' requests to change the membership or the leader. Confined to the raft loop.
 *
 * <p>A change is answered when it is committed. If leadership is lost before that, the result is
 * unknown: the next leader completes the change if it has it in its log.
 */
public final class MembershipRequests {
  /** How long a transfer waits for its successor. Then this node stays the leader. */
  private static final long PATIENCE_MILLIS = 60_000;

  private final RaftNode node;
  private final NodeId self;
  private final Executor apply;
  private final BatchCompletion completion;
  private final int tickMillis;

  public MembershipRequests(
      RaftNode node, NodeId self, Executor apply, BatchCompletion completion, int tickMillis) {
    this.node = node;
    this.self = self;
    this.apply = apply;
    this.completion = completion;
    this.tickMillis = tickMillis;
  }

  public void submit(RaftLoopRequest ask, MembershipRequest request) {
    if (!node.isLeader()) {
      apply.execute(() -> completion.giveBack(ask));
    } else if (request instanceof MembershipRequest.Transfer transfer) {
      transfer(ask, transfer.node(), PATIENCE_MILLIS, false);
    } else if (request instanceof MembershipRequest.Failover failover) {
      failover(ask, failover);
    } else if (request instanceof MembershipRequest.Remove remove
        && remove.node() == self.number()
        && node.core().configuration().voters().size() > 1) {
      // A leader that removed itself would cut off its clients before they had their answers.
      // Handing over first is also faster.
      handOverFirst(ask);
    } else {
      change(ask, request);
    }
  }

  private void handOverFirst(RaftLoopRequest ask) {
    Reason refused = node.core().whyNotChange(new MembershipChange.Remove(self));
    if (refused != null) {
      refuse(ask, refused, self);
      return;
    }
    node.planTransfer(null, ticksOf(PATIENCE_MILLIS), false);
    answer(ask, "TRYAGAIN " + self + " is the leader and hands leadership over first");
  }

  private void failover(RaftLoopRequest ask, MembershipRequest.Failover failover) {
    if (failover.isAbort() && node.isTransferPlanned()) {
      node.cancelPlannedTransfer();
      answer(ask, null);
    } else if (isTransferBegun()) {
      answer(
          ask,
          failover.isAbort()
              ? "ERR FAILOVER cannot be aborted: it ends by itself."
              : "ERR FAILOVER already in progress.");
    } else if (failover.isAbort()) {
      answer(ask, "ERR No failover in progress.");
    } else {
      long millis = failover.timeoutMillis() == 0 ? PATIENCE_MILLIS : failover.timeoutMillis();
      transfer(ask, failover.node(), millis, failover.isForced());
    }
  }

  private void transfer(
      RaftLoopRequest ask, @Nullable Integer number, long patienceMillis, boolean isForced) {
    NodeId target = number == null ? null : new NodeId(number);
    Configuration configuration = node.core().configuration();
    if (target != null && (!configuration.isVoter(target) || target.equals(self))) {
      answer(ask, "ERR " + target + " is not another voter, so it cannot take over");
      return;
    }
    if (target != null && node.core().isLimping(target)) {
      answer(ask, "TRYAGAIN " + target + " is slow or stuck, so it cannot take over");
      return;
    }
    node.planTransfer(target, ticksOf(patienceMillis), isForced);
    answer(ask, isTransferBegun() || !node.isLeader() ? null : "ERR no other voter can take over");
  }

  private boolean isTransferBegun() {
    return node.isTransferPlanned() || node.core().isTransferring();
  }

  private int ticksOf(long millis) {
    return (int) Math.min(Integer.MAX_VALUE, millis / tickMillis);
  }

  private void change(RaftLoopRequest ask, MembershipRequest request) {
    MembershipChange change = changeOf(request);
    node.changeMembership(
        change,
        new ChangeRequest() {
          @Override
          public void done() {
            answer(ask, null);
          }

          @Override
          public void refused(Reason reason) {
            refuse(ask, reason, nodeOf(change));
          }

          @Override
          public void unknown() {
            answer(ask, ErrorReplies.UNCERTAIN_CHANGE);
          }
        });
  }

  private static MembershipChange changeOf(MembershipRequest request) {
    if (request instanceof MembershipRequest.Add add) {
      return new MembershipChange.Add(member(add.member()), add.joins());
    }
    if (request instanceof MembershipRequest.Promote promote) {
      return new MembershipChange.Promote(new NodeId(promote.node()));
    }
    if (request instanceof MembershipRequest.Remove remove) {
      return new MembershipChange.Remove(new NodeId(remove.node()));
    }
    if (request instanceof MembershipRequest.Move move) {
      return new MembershipChange.Move(member(move.member()));
    }
    throw new AssertionError(request);
  }

  /** Converts an address from a command or a configuration into a member. */
  public static Member member(MemberAddress address) {
    return address.asMember(new NodeId(address.id()));
  }

  private static NodeId nodeOf(MembershipChange change) {
    if (change instanceof MembershipChange.Add add) {
      return add.member().id();
    }
    if (change instanceof MembershipChange.Promote promote) {
      return promote.node();
    }
    if (change instanceof MembershipChange.Remove remove) {
      return remove.node();
    }
    if (change instanceof MembershipChange.Move move) {
      return move.member().id();
    }
    throw new AssertionError(change);
  }

  private void refuse(RaftLoopRequest ask, Reason reason, NodeId member) {
    if (reason == Reason.NOT_LEADER) {
      apply.execute(() -> completion.giveBack(ask));
    } else {
      answer(ask, refusal(reason, member));
    }
  }

  private static String refusal(Reason reason, NodeId node) {
    return switch (reason) {
      case NOT_LEADER -> ErrorReplies.NOT_EXECUTED;
      case TRANSFERRING -> "TRYAGAIN leadership is being handed over";
      case FULL -> "TRYAGAIN too many entries wait for a majority";
      case CHANGING -> "TRYAGAIN another change of the members is in progress, see RAFT MEMBERS";
      case NOT_READY -> "TRYAGAIN the leader is new and does not know yet what is committed";
      case NO_SUCH_MEMBER -> "ERR " + node + " is not a member";
      case MEMBER_ALREADY -> "ERR " + node + " is already a member";
      case NOTHING_TO_CHANGE -> "ERR nothing to change: " + node + " has these settings";
      case NO_QUORUM ->
          "TRYAGAIN without "
              + node
              + " too few of the voters that answer would be left for a majority";
    };
  }

  /**
   * @param error the error to send, or null if the request succeeded
   */
  private void answer(RaftLoopRequest ask, @Nullable String error) {
    apply.execute(
        () ->
            completion.answer(
                ask,
                reply -> {
                  if (error == null) {
                    reply.ok();
                  } else {
                    reply.error(error);
                  }
                }));
  }
}
