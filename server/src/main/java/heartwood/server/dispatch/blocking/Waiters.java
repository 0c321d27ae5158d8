package heartwood.server.dispatch.blocking;

import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.resp.ReplySink;
import heartwood.server.dispatch.blocking.WaitQueue.Place;
import heartwood.server.dispatch.blocking.Waiter.State;
import heartwood.server.dispatch.client.BlockedState.Ending;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.dispatch.consensus.RaftLoopRequest;
import heartwood.server.replication.Deadlines;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The clients that wait for elements on this leader, and the ways in which a wait ends without one:
 * a timeout, CLIENT UNBLOCK, a disconnection, a new leader. Confined to the raft loop, except where
 * a method says any thread.
 */
public final class Waiters {
  private static final long SAFETY_NET_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How many queues {@link #checkUnsignalled} checks each time, however many there are. */
  private static final int SAFETY_NET_QUEUES = 100;

  /** After it has added or removed this many places, the raft loop does other work first. */
  private static final int PLACES_A_SLICE = 2000;

  private final RaftNode node;
  private final Executor raftLoop;
  private final Executor apply;
  private final BatchCompletion completion;
  final WaitQueues queues;
  final QueueChecks checks;
  private final Deadlines<Waiter> timeouts = new Deadlines<>();

  /** In the order in which they began to wait. */
  private final Map<DispatchedClient, Waiter> clients = new LinkedHashMap<>();

  private volatile int count;

  /** The same clients, in the order in which {@link #checkUnsignalled} will visit them. */
  private final Set<Waiter> unvisited = new LinkedHashSet<>();

  /** How many queues of the first of these clients were already checked. */
  private int visitedPlaceCount;

  private long lastSafetyNetNanos;

  /** The places that ended clients still have in queues. Invariant: each iterator has a next. */
  private final ArrayDeque<Iterator<Place>> leftovers = new ArrayDeque<>();

  public Waiters(
      RaftNode node,
      EngineThreads threads,
      BatchCompletion completion,
      KeptMemory memory,
      QueueChecks checks) {
    this.node = node;
    this.raftLoop = threads.raftLoop();
    this.apply = threads.apply();
    this.completion = completion;
    this.queues = new WaitQueues(memory);
    this.checks = checks;
  }

  /** The oldest first. The caller must not keep them. */
  Iterable<Waiter> all() {
    return clients.values();
  }

  /** Any thread. */
  int count() {
    return count;
  }

  /**
   * Returns false if the client was refused for lack of memory.
   *
   * @param beginNanos when the wait began, by the monotonic clock
   */
  boolean tryAdd(Waiter waiter, long beginNanos) {
    clients.put(waiter.client(), waiter);
    count = clients.size();
    unvisited.add(waiter);
    waiter.timeout =
        timeouts.add(Deadlines.after(beginNanos, waiter.asked().timeoutMillis()), waiter);
    // Clients that take elements are served in the order of arrival, so they join all queues now.
    return tryAddPlaces(waiter, waiter.spec().isWrite() ? Integer.MAX_VALUE : PLACES_A_SLICE);
  }

  /**
   * Adds a running reader to its remaining queues, in slices. It then reads again, because writes
   * to those keys were not signalled.
   */
  void addMissingPlaces(BlockedReader reader) {
    if (reader.missingPlaceCount() == 0) {
      reader.serve();
    } else if (!tryEnd(reader) && tryAddPlaces(reader, PLACES_A_SLICE)) {
      afterOtherWork(() -> addMissingPlaces(reader));
    }
  }

  /**
   * Runs a task on the raft loop after a detour through the apply thread. A task that the loop
   * gives to itself would run before the loop reads its sockets.
   */
  private void afterOtherWork(Runnable slice) {
    apply.execute(() -> raftLoop.execute(slice));
  }

  private boolean tryAddPlaces(Waiter waiter, int maxCount) {
    int placeCount = Math.min(maxCount, waiter.missingPlaceCount());
    removeLeftovers(placeCount); // Their memory is no longer counted, so they must not pile up.
    if (!queues.tryAdd(waiter, placeCount)) {
      remove(waiter);
      List<RaftLoopRequest> refused = List.of(waiter.request());
      apply.execute(
          () -> completion.answer(refused, reply -> reply.error(ErrorReplies.BLOCKED_FULL)));
      return false;
    }
    return true;
  }

  /** Forgets a client. Any element that was found for it goes to the next one. */
  void remove(Waiter waiter) {
    clients.remove(waiter.client(), waiter);
    count = clients.size();
    unvisited.remove(waiter);
    timeouts.remove(waiter.timeout);
    boolean wasTaking = waiter.spec().isWrite() && waiter.state().isTaking();
    waiter.become(State.ENDED);
    if (waiter.places.size() <= PLACES_A_SLICE) {
      waiter.places.forEach(this::removePlace);
    } else {
      if (wasTaking) {
        waiter.places.forEach(checks::review); // The next client must not time out meanwhile.
      }
      leftovers.addLast(waiter.places.iterator());
      if (leftovers.size() == 1) {
        removeLeftoversInSlices();
      }
    }
  }

  private void removeLeftoversInSlices() {
    removeLeftovers(PLACES_A_SLICE);
    if (!leftovers.isEmpty()) {
      afterOtherWork(this::removeLeftoversInSlices);
    }
  }

  private void removeLeftovers(int maxCount) {
    for (int i = 0; i < maxCount && !leftovers.isEmpty(); i++) {
      removePlace(leftovers.getFirst().next());
      if (!leftovers.getFirst().hasNext()) {
        leftovers.removeFirst();
      }
    }
  }

  private void removePlace(Place place) {
    queues.remove(place);
    checks.review(place);
  }

  /** Makes a client idle after nothing was found for it, unless its wait has to end. */
  void rest(Waiter waiter) {
    waiter.isFirst = false;
    if (!tryEnd(waiter)) {
      waiter.become(State.IDLE);
      waiter.places.forEach(checks::review);
    }
  }

  /** Ends the wait of a client that is not running, if there is a reason to. */
  boolean tryEnd(Waiter waiter) {
    Ending ending = waiter.ending;
    if (!node.isLeader() || node.core().currentTerm() != waiter.batch().term()) {
      giveBack(waiter);
    } else if (waiter.client().isGone()) {
      drop(waiter);
    } else if (ending != null && !waiter.isFirst) {
      end(List.of(waiter), ending);
    } else {
      return false;
    }
    return true;
  }

  /** Removes a disconnected client. */
  void drop(Waiter waiter) {
    remove(waiter);
    waiter.client().loop().execute(waiter.client().inFlight()::discharge);
  }

  void giveBack(Waiter waiter) {
    remove(waiter);
    apply.execute(() -> completion.giveBack(List.of(waiter.batch())));
  }

  /** Removes a client that has disconnected, if it is here. One that is running ends later. */
  void onLeft(DispatchedClient client) {
    Waiter waiter = clients.get(client);
    if (waiter != null && waiter.state() != State.RUNNING) {
      drop(waiter);
    }
  }

  /** Ends the waits that have timed out. Called once a tick. */
  void tick(long nowNanos) {
    List<Waiter> over = new ArrayList<>();
    while (timeouts.first() <= nowNanos) {
      Waiter waiter = timeouts.removeFirst();
      if (!waiter.isBusy()) {
        over.add(waiter);
      } else if (waiter.ending == null) {
        waiter.ending = Ending.TIMEOUT;
      }
    }
    end(over, Ending.TIMEOUT);
    if (nowNanos - lastSafetyNetNanos >= SAFETY_NET_NANOS) {
      lastSafetyNetNanos = nowNanos;
      checkUnsignalled();
    }
  }

  long firstTimeoutNanos() {
    return timeouts.first();
  }

  /**
   * Checks some queues that no write has signalled. If a bug has lost a wake-up, its client is then
   * late, but does not wait for ever.
   */
  private void checkUnsignalled() {
    int clientsLeft = unvisited.size();
    for (int i = 0; i < SAFETY_NET_QUEUES && clientsLeft > 0; i++) {
      Waiter waiter = unvisited.iterator().next();
      if (visitedPlaceCount < waiter.places.size()) {
        checks.check(waiter.places.get(visitedPlaceCount++).queue);
      }
      if (visitedPlaceCount >= waiter.places.size()) {
        visitedPlaceCount = 0;
        clientsLeft--;
        unvisited.remove(waiter);
        unvisited.add(waiter);
      }
    }
  }

  /** Ends a client's wait, if it is here. A reply that is in flight still reaches the client. */
  void unblock(DispatchedClient client, Ending ending) {
    Waiter waiter = clients.get(client);
    if (waiter != null && waiter.isBusy()) {
      waiter.ending = ending;
    } else if (waiter != null) {
      end(List.of(waiter), ending);
    }
  }

  /**
   * Returns the clients' commands, to be sent to the next leader. Those that are running follow
   * once the outcome is known.
   */
  void onLeadershipLost() {
    List.copyOf(clients.values()).stream()
        .filter(waiter -> waiter.state() != State.RUNNING)
        .forEach(this::giveBack);
  }

  /**
   * Ends waits. A "no element" reply is correct only if this node was the leader throughout, which
   * a heartbeat round or the lease proves.
   */
  private void end(List<Waiter> waiters, Ending ending) {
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
            apply.execute(() -> completion.giveBack(waiters.stream().map(Waiter::batch).toList()));
          }

          @Override
          public int count() {
            return waiters.size();
          }
        });
  }
}
