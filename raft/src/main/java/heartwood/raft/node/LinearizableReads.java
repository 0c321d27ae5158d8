package heartwood.raft.node;

import heartwood.raft.core.Input;
import heartwood.raft.core.RaftCore;
import heartwood.raft.message.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes reads linearizable: by a read round, by asking the leader, or by a lease. Confined to the
 * raft loop.
 *
 * <p>The lease is checked once, when the reads arrive. That is enough, even if the process is
 * suspended afterwards. At that moment there was no other leader, so all acknowledged writes were
 * already passed on to be applied here, and the reads run after them. The reads take effect at that
 * moment, or at a later entry of this leader, which every later leader has before its own entries.
 *
 * <p>Reads are answered in the order of their arrival. So a read that uses the lease takes those
 * along that still wait for a round, unless they may not use it.
 */
final class LinearizableReads {
  private final RaftNode node;
  private final Applier applier;
  private final LeaderLease lease;
  private final ReadCounters counters = new ReadCounters();
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long lastReadId;

  /**
   * A waiting read and the time of its arrival.
   *
   * @param term the term that this node leads, or 0 if it is not the leader
   * @param backsLease whether its round asks the voters for promises. The read mode may change
   *     before the round ends
   */
  private record Waiting(
      long readId, ReadRequest request, NodeClock.Moment since, long term, boolean backsLease) {}

  /** Stands for a read in a round that only renews the lease. */
  private static final ReadRequest RENEWAL =
      new ReadRequest() {
        @Override
        public void ready() {}

        @Override
        public void failed() {}

        @Override
        public int count() {
          return 0;
        }
      };

  LinearizableReads(RaftNode node, Applier applier, LeaderLease lease) {
    this.node = node;
    this.applier = applier;
    this.lease = lease;
  }

  ReadCounters counters() {
    return counters;
  }

  void add(ReadRequest request) {
    RaftCore core = node.core();
    if (!request.mayUseLease()
        || node.isPerforming()
        || !core.mayHoldLease()
        || !lease.covers(core.currentTerm())) {
      ask(request);
      return;
    }
    List<ReadRequest> served = new ArrayList<>();
    for (int left = waiting.size(); left > 0; left--) {
      Waiting each = waiting.removeFirst();
      if (!each.request().mayUseLease()) {
        waiting.addLast(each);
        continue;
      }
      if (each.request() != RENEWAL) {
        served.add(each.request());
      }
      waiting.addLast(
          new Waiting(each.readId(), RENEWAL, each.since(), each.term(), each.backsLease()));
    }
    served.add(request);
    served.forEach(each -> counters.onLeaseReads(each.count()));
    applier.serve(served, core.commitIndex());
    if (waiting.isEmpty() && lease.isAging()) {
      ask(RENEWAL);
    }
  }

  /** See {@link RaftNode#readIndex(ReadRequest, NodeId, long)}. */
  void add(ReadRequest request, NodeId peer, long term) {
    if (!node.isPerforming() && node.core().isConfirmedByRequest(peer, term)) {
      applier.serve(List.of(request), node.core().commitIndex());
    } else {
      add(request);
    }
  }

  private void ask(ReadRequest request) {
    RaftCore core = node.core();
    long term = core.isLeader() ? core.currentTerm() : 0;
    boolean backsLease = lease.isWanted();
    waiting.addLast(new Waiting(++lastReadId, request, lease.now(), term, backsLease));
    node.step(new Input.ReadIndex(lastReadId, backsLease));
  }

  /**
   * @param index the index that the state must have applied
   */
  void onReady(long readId, long index) {
    List<Waiting> ready = take(readId);
    if (ready.isEmpty()) {
      return;
    }
    Waiting last = ready.get(ready.size() - 1); // The round began after this read had arrived.
    if (last.term() > 0) {
      counters.onRound();
      if (last.backsLease()) {
        lease.begin(last.since(), last.term());
      }
    } else {
      ready.forEach(each -> counters.onFollowerReads(each.request().count()));
    }
    List<ReadRequest> requests = new ArrayList<>(ready.size());
    ready.forEach(each -> requests.add(each.request()));
    applier.serve(requests, index);
  }

  void onFailed(long readId) {
    take(readId).forEach(each -> each.request().failed());
  }

  void failAll() {
    onFailed(Long.MAX_VALUE);
  }

  /** Ends the lease, because the old voters confirmed it. */
  void onConfigurationChanged() {
    lease.end();
  }

  private List<Waiting> take(long readId) {
    List<Waiting> taken = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.getFirst().readId() <= readId) {
      taken.add(waiting.removeFirst());
    }
    return taken;
  }
}
