package heartwood.server.dispatch.turns;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandBatch.Cursor;
import heartwood.server.replication.StepBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations that wait unlogged while there is more work than the log may take. They leave in
 * rounds, each client's in their order. Confined to the raft loop.
 *
 * <p>In a round, each user has an equal share of the admitted steps, which its clients use one
 * operation at a time. A user may then add one operation that does not fit. That, or a command that
 * turns out to be heavy, puts the user behind all others. So a user with little work goes first.
 */
final class Turns {
  private static final Logger logger = LoggerFactory.getLogger(Turns.class);

  private static final class User {
    /** Its clients that have operations, in the order of their turns. */
    final ArrayDeque<Waiting> clients = new ArrayDeque<>();

    /** Users go in this order. It is 0 until the user exceeds its share. */
    long place;

    /** The steps of its costly commands that have ended after their clients had left. */
    long abandonedSteps;
  }

  /** A client stays with one user while it waits, even if it logs in as another. */
  private record Waiting(DispatchedClient client, User user, OperationQueue operations) {}

  private final StepBudget budget;
  private final CostEstimates estimates;
  private final Map<Integer, User> users = new LinkedHashMap<>();
  private final Map<Client, Waiting> waiting = new LinkedHashMap<>();
  private long lastPlace;

  Turns(StepBudget budget, CostEstimates estimates) {
    this.budget = budget;
    this.estimates = estimates;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void addLast(CommandBatch batch) {
    split(batch, this::queueOf);
  }

  /** Adds operations that their clients sent before all that wait here. */
  void addFirst(Collection<CommandBatch> batches) {
    Map<Client, OperationQueue> earlier = new LinkedHashMap<>();
    for (CommandBatch batch : batches) {
      split(batch, client -> earlier.computeIfAbsent(client, each -> new OperationQueue()));
    }
    earlier.forEach((client, operations) -> queueOf(client).addFirst(operations));
  }

  private static void split(CommandBatch batch, Function<Client, OperationQueue> queues) {
    Cursor cursor = new Cursor(batch);
    boolean hasMore = true;
    while (hasMore) {
      hasMore = queues.apply(batch.client(cursor.operation())).add(cursor, 0);
    }
  }

  private OperationQueue queueOf(Client client) {
    Waiting known = waiting.get(client);
    if (known == null) {
      known = new Waiting((DispatchedClient) client, userOf(client), new OperationQueue());
      waiting.put(client, known);
      known.user().clients.addLast(known);
    }
    return known.operations();
  }

  private User userOf(Client client) {
    Waiting known = waiting.get(client);
    return known != null
        ? known.user()
        : users.computeIfAbsent(client.userNumber(), number -> new User());
  }

  /** A costly command of a client has run. */
  void onCostly(DispatchedClient client, long steps) {
    User user = userOf(client);
    user.place = ++lastPlace;
    if (client.hasLeft()) {
      user.abandonedSteps += steps;
      client.isProbed = true;
    }
    Waiting known = waiting.get(client);
    if (known != null && user.clients.remove(known)) {
      user.clients.addLast(known);
    }
  }

  /**
   * Takes the next round.
   *
   * @param dropped gets the operations that will never run
   */
  void takeRound(Collection<CommandBatch> admitted, Collection<CommandBatch> dropped) {
    List<User> order =
        users.values().stream()
            .filter(user -> !user.clients.isEmpty())
            .sorted(Comparator.comparingLong(user -> user.place))
            .toList();
    OperationQueue round = new OperationQueue();
    long steps = 0;
    for (int i = 0; i < order.size() && steps < budget.admittedSteps(); i++) {
      User user = order.get(i);
      steps += takeShare(user, budget.admittedSteps() / order.size(), round, dropped);
      if (!user.clients.isEmpty()) {
        round.drainTo(admitted); // Cheap commands get an entry, and replies, before a heavy one.
        Waiting next = user.clients.removeFirst();
        steps += take(next, estimateOf(next), round);
        user.place = ++lastPlace;
      }
    }
    round.drainTo(admitted);
  }

  /** Returns the estimated steps. The clients whose next operations do not fit keep their order. */
  private long takeShare(
      User user, long shareSteps, OperationQueue round, Collection<CommandBatch> dropped) {
    List<Waiting> passed = new ArrayList<>();
    long steps = 0;
    while (!user.clients.isEmpty()) {
      Waiting next = user.clients.removeFirst();
      long estimate = estimateOf(next);
      if (mustDrop(next, estimate)) {
        drop(next, dropped);
      } else if (steps + estimate < shareSteps) {
        steps += take(next, estimate, round);
      } else {
        passed.add(next);
      }
    }
    user.clients.addAll(passed);
    return steps;
  }

  private void drop(Waiting next, Collection<CommandBatch> dropped) {
    DispatchedClient client = next.client();
    if (!client.isDropped && !client.isFenced()) {
      logger.info("waiting commands dropped, their client has left client={}", client.address());
    }
    client.isDropped = true;
    next.operations().drainTo(dropped);
    waiting.remove(client);
  }

  private long estimateOf(Waiting next) {
    Cursor first = next.operations().first();
    return estimates.of(first.batch(), first.operation());
  }

  private long take(Waiting next, long estimate, OperationQueue round) {
    next.client().isProbed |= next.client().hasLeft();
    next.operations().moveFirstTo(round, estimate);
    if (next.operations().isEmpty()) {
      waiting.remove(next.client());
    } else {
      next.user().clients.addLast(next);
    }
    return estimate;
  }

  /**
   * Whether a client loses its next operation, and so all later ones. A client that has left keeps
   * its cheap commands, because many send writes and close without reading.
   */
  private boolean mustDrop(Waiting next, long estimate) {
    DispatchedClient client = next.client();
    // Turns change the order of clients, so a fence could overtake the tickets that it covers.
    if (client.isDropped || client.isFenced()) {
      return true;
    }
    Cursor first = next.operations().first();
    boolean hasLeft = client.isProbed ? client.isGone() : client.hasLeft();
    if (!hasLeft || first.batch().sliced() != null) {
      return false;
    }
    // Any script may be endless, whatever its estimate.
    return next.user().abandonedSteps + estimate > budget.admittedSteps()
        && (estimate > budget.costlySteps()
            || estimates.runsScript(first.batch(), first.operation()));
  }

  /** Removes all operations. */
  void drainTo(Collection<CommandBatch> target) {
    waiting.values().forEach(each -> each.operations().drainTo(target));
    waiting.clear();
    users.clear();
  }

  /** Forgets what the users have done. No operation may be waiting. */
  void forgetUsers() {
    if (!users.isEmpty()) {
      users.clear();
    }
  }
}
