package heartwood.server.dispatch.turns;

import static java.util.Objects.requireNonNull;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandBatch.Cursor;
import heartwood.server.replication.StepBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations that wait unlogged while there is more work than the log may take. They leave in
 * rounds, each client's in their order. Confined to the raft loop.
 *
 * <p>In a round, each user has an equal share of the admitted steps, which its operations use in
 * the order of their arrival. Only costly ones, and those behind them, can be overtaken. A user may
 * then add one operation that does not fit. That, or a command that turns out to be heavy, puts the
 * user behind all others. So a user with little work goes first.
 *
 * <p>A client that has left may send a newer write on another connection, or an operator may clean
 * up after it. So its operations are either dropped, or go before all later arrivals of any user.
 * Heavy writes and those that wait for a trial are the exceptions.
 */
final class Turns {
  private static final Logger logger = LoggerFactory.getLogger(Turns.class);

  private static final class User {
    /** Its clients that may still go in the current round. */
    final PriorityQueue<WaitingClient> clients =
        new PriorityQueue<>(Comparator.comparingLong(WaitingClient::place));

    /** Users with a lower number go first. It is 0 until the user exceeds its share. */
    long place;

    /** The steps of its costly commands that have ended after their clients had left. */
    long abandonedSteps;
  }

  private final StepBudget budget;
  private final CostEstimates estimates;
  private final Predicate<WaitingClient> mustSitOut;
  private final Map<Integer, User> users = new LinkedHashMap<>();
  private final Map<Client, WaitingClient> waiting = new LinkedHashMap<>();

  /** The clients that take part in no round, because their first operations need {@link Trials}. */
  private final Map<Client, WaitingClient> parked = new LinkedHashMap<>();

  /**
   * A counter that numbers the arrivals of operations. A user or client that moves to the back
   * takes the next number too.
   */
  private long lastPlace;

  /** Lower than any waiting operation's number. It falls when operations return to the front. */
  private long firstArrival;

  /**
   * @param mustSitOut whether a client's next operation must wait for another round
   */
  Turns(StepBudget budget, CostEstimates estimates, Predicate<WaitingClient> mustSitOut) {
    this.mustSitOut = mustSitOut;
    this.budget = budget;
    this.estimates = estimates;
  }

  /** Whether no operation waits for a round. */
  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** A copy of the clients that wait for a round. */
  List<WaitingClient> clients() {
    return List.copyOf(waiting.values());
  }

  /** Removes the next operation of a client that waits for a round. */
  CommandBatch removeFirst(WaitingClient queue) {
    CommandBatch first = queue.removeFirst();
    if (queue.isEmpty()) {
      waiting.remove(queue.client);
    }
    return first;
  }

  WaitingClient park(Client client) {
    WaitingClient queue = requireNonNull(waiting.remove(client));
    parked.put(client, queue);
    return queue;
  }

  boolean isParked(Client client) {
    return !parked.isEmpty() && parked.containsKey(client);
  }

  void unpark(Client client) {
    WaitingClient queue = requireNonNull(parked.remove(client));
    if (!queue.isEmpty()) {
      waiting.put(client, queue);
    }
  }

  void addLast(CommandBatch batch) {
    lastPlace = split(batch, lastPlace, waiting);
  }

  /** Adds operations that go before all that wait here. */
  void addFirst(Collection<CommandBatch> batches) {
    firstArrival -= batches.stream().mapToLong(CommandBatch::count).sum();
    Map<Client, WaitingClient> earlier = new LinkedHashMap<>();
    long arrival = firstArrival;
    for (CommandBatch batch : batches) {
      arrival = split(batch, arrival, earlier);
    }
    earlier.forEach((client, operations) -> queueOf(client, waiting).addFirst(operations));
  }

  /** Numbers the operations after {@code lastArrival}, and returns the last number. */
  private long split(CommandBatch batch, long lastArrival, Map<Client, WaitingClient> queues) {
    Cursor cursor = new Cursor(batch);
    long arrival = lastArrival;
    boolean hasMore = true;
    while (hasMore) {
      hasMore = queueOf(batch.client(cursor.operation()), queues).add(cursor, ++arrival);
    }
    return arrival;
  }

  private WaitingClient queueOf(Client client, Map<Client, WaitingClient> queues) {
    return (isParked(client) ? parked : queues)
        .computeIfAbsent(client, same -> new WaitingClient((DispatchedClient) same));
  }

  private User user(int number) {
    return users.computeIfAbsent(number, same -> new User());
  }

  /** Moves a client and its user behind all others, because a costly command of it has run. */
  void onCostly(DispatchedClient client, long steps) {
    WaitingClient known = waiting.get(client);
    User user = user(known != null ? known.userNumber : client.userNumber());
    user.place = ++lastPlace;
    client.lastCostlyPlace = lastPlace;
    if (client.hasLeft()) {
      user.abandonedSteps += steps;
      client.isProbed = true;
    }
  }

  /**
   * Takes the next round.
   *
   * @param dropped gets the operations that will never run
   */
  void takeRound(Collection<CommandBatch> admitted, Collection<CommandBatch> dropped) {
    OperationQueue round = new OperationQueue();
    long endArrival = takeAbandoned(round);
    waiting.values().forEach(each -> maybeLineUp(each, endArrival));
    List<User> order =
        users.values().stream()
            .filter(user -> !user.clients.isEmpty())
            .sorted(Comparator.comparingLong(user -> user.place))
            .toList();
    long steps = 0;
    for (int i = 0; i < order.size() && steps < budget.admittedSteps(); i++) {
      User user = order.get(i);
      steps += takeShare(user, budget.admittedSteps() / order.size(), endArrival, round, dropped);
      if (!user.clients.isEmpty()) {
        round.drainTo(admitted); // Cheap commands get an entry, and replies, before a heavy one.
        WaitingClient next = user.clients.remove();
        steps += take(next, estimateOf(next), round);
        user.place = ++lastPlace;
      }
    }
    round.drainTo(admitted);
    order.forEach(user -> user.clients.clear());
  }

  /**
   * Adds the operations of clients that have left to the round, in the order of arrival, except
   * those that are costly or will be dropped.
   *
   * @return the arrival number of the first such operation that must wait for another round
   */
  private long takeAbandoned(OperationQueue round) {
    PriorityQueue<WaitingClient> departed =
        new PriorityQueue<>(Comparator.comparingLong(WaitingClient::arrival));
    waiting.values().stream().filter(each -> each.client.hasLeft()).forEach(departed::add);
    long steps = 0;
    while (!departed.isEmpty()) {
      WaitingClient next = departed.remove();
      if (mustSitOut.test(next)) {
        continue;
      }
      long estimate = estimateOf(next);
      if (mustDrop(next, estimate) || isTooCostlyToKeep(next, estimate) || isSlice(next)) {
        continue; // Its user's share decides.
      }
      if (steps > 0 && steps + estimate > budget.admittedSteps()) {
        return next.arrival();
      }
      steps += take(next, estimate, round);
      if (!next.isEmpty()) {
        departed.add(next);
      }
    }
    return Long.MAX_VALUE;
  }

  private void maybeLineUp(WaitingClient next, long endArrival) {
    if (!next.isEmpty() && next.arrival() < endArrival && !mustSitOut.test(next)) {
      user(next.userNumber).clients.add(next);
    }
  }

  /**
   * Adds a user's operations to the round, up to its share, and returns their estimated steps. The
   * clients whose next operations did not fit stay in {@code user.clients}.
   */
  private long takeShare(
      User user,
      long shareSteps,
      long endArrival,
      OperationQueue round,
      Collection<CommandBatch> dropped) {
    List<WaitingClient> passed = new ArrayList<>();
    long steps = 0;
    boolean isFull = false;
    while (!user.clients.isEmpty()) {
      WaitingClient next = user.clients.remove();
      long estimate = estimateOf(next);
      if (mustDrop(next, estimate)) {
        drop(next, dropped);
      } else if (!isFull && steps + estimate < shareSteps) {
        steps += take(next, estimate, round);
        maybeLineUp(next, endArrival);
      } else {
        passed.add(next);
        isFull |= estimate <= budget.costlySteps(); // An even cheaper one must not overtake it.
      }
    }
    user.clients.addAll(passed);
    return steps;
  }

  private void drop(WaitingClient next, Collection<CommandBatch> dropped) {
    markDropped(next.client);
    next.drainTo(dropped);
    waiting.remove(next.client);
  }

  /** Makes sure that none of the client's waiting or later operations will run. */
  static void markDropped(DispatchedClient client) {
    if (!client.isDropped && !client.isFenced()) {
      logger.info("waiting commands dropped, their client has left client={}", client.address());
    }
    client.isDropped = true;
  }

  private long estimateOf(WaitingClient next) {
    return estimates.of(next.first().batch(), next.first().operation());
  }

  private long take(WaitingClient next, long estimate, OperationQueue round) {
    next.client.isProbed |= next.client.hasLeft();
    next.moveFirstTo(round, estimate);
    if (next.isEmpty()) {
      waiting.remove(next.client);
    }
    return estimate;
  }

  /**
   * Whether a client loses its next operation, and so all later ones. A client that has left keeps
   * its cheap commands, because many send writes and close without reading.
   */
  private boolean mustDrop(WaitingClient next, long estimate) {
    DispatchedClient client = next.client;
    // Turns change the order of clients, so a fence could overtake the tickets that it covers.
    if (client.isDropped || client.isFenced()) {
      return true;
    }
    if (next.first().batch().isTried(next.first().operation())) {
      return client.isGone() && client.state().isKilled(); // Without a cap, it would have run.
    }
    boolean hasLeft = client.isProbed ? client.isGone() : client.hasLeft();
    return hasLeft && !isSlice(next) && isTooCostlyToKeep(next, estimate);
  }

  private static boolean isSlice(WaitingClient next) {
    return next.first().batch().sliced() != null;
  }

  private boolean isTooCostlyToKeep(WaitingClient next, long estimate) {
    // Any script may run up to its cap, whatever its estimate. Some have no cap.
    return user(next.userNumber).abandonedSteps + estimate > budget.admittedSteps()
        && (estimate > budget.costlySteps()
            || estimates.runsScript(next.first().batch(), next.first().operation()));
  }

  /** Removes all operations. */
  void drainTo(Collection<CommandBatch> target) {
    waiting.putAll(parked);
    parked.clear();
    waiting.values().forEach(each -> each.drainTo(target));
    waiting.clear();
    users.clear();
  }

  /** Forgets the order of the users and their abandoned steps. No operation may be waiting. */
  void forgetUsers() {
    if (!users.isEmpty()) {
      users.clear();
    }
  }
}
