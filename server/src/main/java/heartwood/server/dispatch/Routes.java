package heartwood.server.dispatch;

import heartwood.server.dispatch.blocking.BlockedClients;
import heartwood.server.dispatch.blocking.FeedWaits;
import heartwood.server.dispatch.blocking.ReplicationWaits;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.dispatch.consensus.BoundedStaleness;
import heartwood.server.dispatch.consensus.MembershipRequests;
import heartwood.server.dispatch.consensus.ReadPath;
import heartwood.server.dispatch.consensus.WritePath;
import heartwood.server.replication.SliceQueue;
import heartwood.server.replication.apply.AppliedView;

/**
 * Where a node's commands can go. All its event loops share these.
 *
 * @param writes takes writes, and reads sent after unanswered writes
 * @param reads takes reads of clients without unanswered writes
 * @param staleReads takes reads after READONLY
 * @param waits takes WAIT and WAITAOF
 * @param blocked takes blocking commands such as BLPOP
 * @param feeds takes reads of the change feed
 * @param slices takes the later steps of REWIND
 * @param membership takes requests to change the membership
 * @param completion answers commands that are not applied
 * @param applied reports how far this node has applied the log
 */
record Routes(
    WritePath writes,
    ReadPath reads,
    BoundedStaleness staleReads,
    ReplicationWaits waits,
    BlockedClients blocked,
    FeedWaits feeds,
    SliceQueue slices,
    MembershipRequests membership,
    BatchCompletion completion,
    AppliedView applied) {}
