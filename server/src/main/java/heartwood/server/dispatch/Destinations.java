package heartwood.server.dispatch;

import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.dispatch.blocking.BlockedClients;
import heartwood.server.dispatch.blocking.FeedWaits;
import heartwood.server.dispatch.blocking.ReplicationWaits;
import heartwood.server.dispatch.client.BlockedState.Ending;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.dispatch.consensus.BoundedStaleness;
import heartwood.server.dispatch.consensus.MembershipRequests;
import heartwood.server.dispatch.consensus.ReadPath;
import heartwood.server.dispatch.consensus.WritePath;
import heartwood.server.replication.SliceQueue;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.concurrent.Executor;

/**
 * The parts of the raft loop that take commands from the event loops. A node has one of each. Any
 * thread may call the methods of this class.
 */
final class Destinations {
  final Executor raftLoop;

  /** Takes writes, and reads that were sent after unanswered writes. */
  final WritePath writes;

  /** Takes the linearizable reads of clients without unanswered writes. */
  final ReadPath reads;

  /** Takes reads after READONLY. */
  final BoundedStaleness staleReads;

  final BlockedClients blocked;
  final ReplicationWaits waits;
  final FeedWaits feeds;
  final SliceQueue slices;
  final MembershipRequests membership;

  /** Runs on the apply thread, and answers the commands that no applied entry answers. */
  final BatchCompletion completion;

  Destinations(
      RaftNode node,
      EngineState local,
      FreeSpace space,
      LeaderWait leaderWait,
      WritePath writes,
      BlockedClients blocked) {
    this.writes = writes;
    this.blocked = blocked;
    raftLoop = local.threads.raftLoop();
    completion = local.completion;
    Executor apply = local.threads.apply();
    NodeId self = node.core().self();
    ReplicatedKeyspace state = local.keyspace();
    reads = new ReadPath(node, apply, completion, local.settings.readsAtFollowers(), leaderWait);
    staleReads =
        new BoundedStaleness(
            node, local.clock, raftLoop, apply, completion, local.settings.maxStalenessMillis());
    waits = new ReplicationWaits(node, self, local.clock, apply, completion);
    feeds = new FeedWaits(state.feeds(), reads, apply, local.clock.monotonicNanos());
    slices =
        new SliceQueue(
            local.table,
            step -> raftLoop.execute(() -> writes.submit(step)),
            space::refusal,
            state.spaceLimiter()::use,
            state.reads().plans());
    node.delayPlannedTransfersWhile(() -> writes.hasUnappliedSlice() || slices.isBusy());
    membership = new MembershipRequests(node, self, apply, completion, CommandEngine.TICK_MILLIS);
  }

  /**
   * Ends a client's wait on this node, with an error or as if it had timed out. The search runs on
   * the raft loop, so that it also finds a wait that was only just submitted.
   */
  void unblock(DispatchedClient client, boolean withError) {
    raftLoop.execute(
        () -> {
          if (!waits.tryUnblock(client, withError) && !feeds.tryUnblock(client, withError)) {
            blocked.unblock(client, withError ? Ending.ERROR : Ending.TIMEOUT);
          }
        });
  }

  /** Ends the wait on this node of a client that has disconnected. */
  void onWaiterLeft(DispatchedClient client) {
    raftLoop.execute(
        () -> {
          waits.onLeft(client);
          feeds.tryUnblock(client, false);
          blocked.onLeft(client);
        });
  }
}
