package heartwood.server.dispatch;

import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.consensus.WritePath;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.ReadReplyOrder;
import heartwood.server.replication.read.Reads;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the commands of one turn of an event loop, in a batch for each lane, and hands the
 * batches on at the end of the turn. So a hundred clients cost one hand-over. Confined to the loop.
 */
final class BatchAccumulator {
  private final LoopThreads threads;
  private final Destinations to;

  private CommandBatch log = new CommandBatch();
  private CommandBatch reads = new CommandBatch();
  private CommandBatch boundedReads = new CommandBatch();
  private CommandBatch localReads = new CommandBatch();
  private final ReadReplyOrder readOrder = new ReadReplyOrder();
  private final ReadReplyOrder boundedReadOrder = new ReadReplyOrder();
  private final Map<NodeId, PeerReads> peerReads = new HashMap<>();
  private boolean isHandOverDue;

  BatchAccumulator(LoopThreads threads, Destinations to) {
    this.threads = threads;
    this.to = to;
  }

  /**
   * The batch to add commands of this lane to. It is handed on when this turn has read all sockets,
   * or when it has reached the size of an entry.
   */
  CommandBatch batch(Lane lane, DispatchedClient client) {
    NodeId peer = lane == Lane.READ ? client.forwardedBy() : null;
    if (peer != null) {
      return peerReads.computeIfAbsent(peer, PeerReads::new).batch(client.ticket().term());
    }
    long term = client.inFlight().term();
    if (log.bytes() >= WritePath.MAX_ENTRY_BYTES
        || log.maxScriptCount() >= CommandBatch.MAX_SCRIPTS) {
      handOver();
    }
    if (lane == Lane.LOG && log.term() != term) {
      if (log.count() > 0) {
        handOver();
      }
      log.term(term);
    }
    if (!isHandOverDue) {
      isHandOverDue = true;
      threads.loop().execute(this::handOver);
    }
    return switch (lane) {
      case LOG -> log;
      case READ -> reads;
      case BOUNDED -> boundedReads;
      default -> localReads;
    };
  }

  /**
   * Makes the client's latest read wait for a heartbeat round. Otherwise a read that a peer has
   * forwarded may count that peer as a confirmation of the leader.
   */
  void requireRound(DispatchedClient client) {
    PeerReads forwarded = peerReads.get(client.forwardedBy());
    if (forwarded != null) {
      forwarded.term = 0;
    }
  }

  private void handOver() {
    isHandOverDue = false;
    if (localReads.count() > 0) {
      CommandBatch batch = localReads;
      localReads = new CommandBatch();
      threads.apply().execute(() -> to.completion.read(batch, Reads.Mode.STALE));
    }
    // This is decided here and not on the raft loop, because an empty batch stays with this loop.
    boolean hasLog = log.count() > 0;
    boolean hasReads = reads.count() > 0;
    boolean hasBoundedReads = boundedReads.count() > 0;
    if (!hasLog && !hasReads && !hasBoundedReads) {
      return;
    }
    CommandBatch nextLog = log;
    CommandBatch nextReads = reads;
    CommandBatch nextBoundedReads = boundedReads;
    if (hasLog) {
      log = new CommandBatch();
    }
    if (hasReads) {
      reads.join(readOrder);
      reads = new CommandBatch();
    }
    if (hasBoundedReads) {
      boundedReads.join(boundedReadOrder);
      boundedReads = new CommandBatch();
    }
    to.raftLoop.execute(
        () -> {
          if (hasLog) {
            to.writes.submit(nextLog);
          }
          if (hasReads) {
            to.reads.read(nextReads, null, 0);
          }
          if (hasBoundedReads) {
            to.staleReads.read(nextBoundedReads);
          }
        });
  }

  /**
   * The reads that one peer forwards. The peer's request confirms the leader, so they often need no
   * heartbeat round. They have their own batch and reply order, so that they do not wait for other
   * reads.
   */
  private final class PeerReads {
    private final NodeId peer;
    private final ReadReplyOrder order = new ReadReplyOrder();
    private @Nullable CommandBatch batch;

    /** The term in which the peer sent all these reads; 0 if they need a heartbeat round. */
    private long term;

    PeerReads(NodeId peer) {
      this.peer = peer;
    }

    CommandBatch batch(long ticketTerm) {
      CommandBatch open = batch;
      if (open != null) {
        term = term == ticketTerm ? term : 0;
        return open;
      }
      CommandBatch begun = new CommandBatch();
      batch = begun;
      term = ticketTerm;
      threads.loop().execute(() -> submit(begun));
      return begun;
    }

    private void submit(CommandBatch full) {
      long sentInTerm = term;
      batch = null;
      full.join(order);
      to.raftLoop.execute(() -> to.reads.read(full, peer, sentInTerm));
    }
  }
}
