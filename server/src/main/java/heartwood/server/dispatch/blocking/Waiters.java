package heartwood.server.dispatch.blocking;

import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.resp.ReplySink;
import heartwood.server.dispatch.client.BlockedState.Ending;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.dispatch.consensus.RaftLoopRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The clients that wait on this leader in one kind of blocking command, and the ways in which a
 * wait ends without an element: a timeout, CLIENT UNBLOCK, a disconnection, a new leader. Confined
 * to the raft loop, except where a method says any thread.
 */
abstract class Waiters<W extends Waiter> {
  private final RaftNode node;
  private final Executor apply;
  private final BatchCompletion completion;

  /** In the order in which they began to wait. */
  final Map<DispatchedClient, W> clients = Collections.synchronizedMap(new LinkedHashMap<>());

  Waiters(RaftNode node, Executor apply, BatchCompletion completion) {
    this.node = node;
    this.apply = apply;
    this.completion = completion;
  }

  /** Removes a client from {@link #clients} and from the queues of its keys. */
  abstract void remove(W waiter);

  /** Whether a timeout or CLIENT UNBLOCK must wait for the result of work on the client. */
  boolean isBusy(W waiter) {
    return waiter.mayBeServed();
  }

  /** Ends the wait of a client for which nothing was found, if there is a reason to. */
  final boolean tryEnd(W waiter) {
    Ending ending = waiter.ending;
    if (!node.isLeader() || node.core().currentTerm() != waiter.batch().term()) {
      giveBack(waiter);
    } else if (waiter.client().isGone()) {
      drop(waiter);
    } else if (ending != null) {
      end(List.of(waiter), ending);
    } else {
      return false;
    }
    return true;
  }

  /** Removes a disconnected client. */
  void drop(W waiter) {
    remove(waiter);
    waiter.client().loop().execute(waiter.client().inFlight()::discharge);
  }

  final void giveBack(W waiter) {
    remove(waiter);
    apply.execute(() -> completion.giveBack(List.of(waiter.batch())));
  }

  /** Ends the waits that have timed out, and those of disconnected clients. Called once a tick. */
  void tick(long nowNanos) {
    List<W> over = new ArrayList<>();
    for (W waiter : List.copyOf(clients.values())) {
      if (!waiter.mayBeServed() && waiter.client().isGone()) {
        drop(waiter);
      } else if (waiter.isOver(nowNanos) && isBusy(waiter)) {
        waiter.ending = waiter.ending == null ? Ending.TIMEOUT : waiter.ending;
      } else if (waiter.isOver(nowNanos)) {
        over.add(waiter);
      }
    }
    end(over, Ending.TIMEOUT);
  }

  /** Ends a client's wait, if it is here. A reply that is in flight still reaches the client. */
  void unblock(DispatchedClient client, Ending ending) {
    W waiter = clients.get(client);
    if (waiter != null && isBusy(waiter)) {
      waiter.ending = ending;
    } else if (waiter != null) {
      end(List.of(waiter), ending);
    }
  }

  /**
   * Returns the clients' commands, to be sent to the next leader. Those that may be served follow
   * once the outcome is known.
   */
  void onLeadershipLost() {
    List.copyOf(clients.values()).stream().filter(w -> !w.mayBeServed()).forEach(this::giveBack);
  }

  /**
   * Ends waits. A "no element" reply is correct only if this node was the leader throughout, which
   * a heartbeat round or the lease proves.
   */
  private void end(List<W> waiters, Ending ending) {
    if (waiters.isEmpty()) {
      return;
    }
    waiters.forEach(this::remove);
    List<RaftLoopRequest> requests = waiters.stream().map(Waiter::request).toList();
    if (ending == Ending.ERROR) {
      apply.execute(
          () -> completion.answer(requests, reply -> reply.error(ErrorReplies.UNBLOCKED)));
      return;
    }
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            completion.answer(requests, ReplySink::nullArray);
          }

          @Override
          public void failed() {
            waiters.forEach(Waiters.this::giveBack);
          }

          @Override
          public int count() {
            return waiters.size();
          }
        });
  }
}
