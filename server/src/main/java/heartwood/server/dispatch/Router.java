package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.CommandObserver;
import org.jspecify.annotations.Nullable;

/** Passes each admitted request to the class of its {@link Route}. Confined to an event loop. */
final class Router {
  private final LocalReplies localReplies;
  private final KeyTracking tracking;
  private final ScriptCarrying scripts;
  private final SendCheck sendCheck;

  private final WriteRoute writes;
  private final ReadRoute reads;
  private final SlicedRoute sliced;
  private final PubSubRoute pubSub;
  private final ReplicationWaitRoute replicationWaits;
  private final MembershipRoute membership;
  private final ConnectionRoute connection;
  private final TransactionRoute transactions;
  private final HistoryReadRoute historyReads;
  private final FeedRoute feeds;
  private final FunctionStatsRoute functionStats;
  final BlockingRoute blocking;
  final UserChangeRoute userChanges;

  /** Wires the routes of one event loop. Each gets what it needs, and none gets the engine. */
  Router(
      CommandEngine engine,
      LoopThreads threads,
      Forwarding forwarding,
      LocalReplies localReplies,
      PendingBytes pendingBytes) {
    this.localReplies = localReplies;
    CommandTable table = engine.table();
    ReplicatedKeyspace state = engine.state();
    CommandObserver observer = engine.observer();
    Users users = engine.logins().users();
    LeaderAvailability leader = engine.leader();
    Destinations to = engine.destinations();
    SlotRules slots = new SlotRules(engine.settings());
    BatchAccumulator batches = new BatchAccumulator(threads, to);
    SpaceCheck space = new SpaceCheck(engine.freeSpace(), state, engine.exemptions(), localReplies);
    PublisherQueue publishers =
        new PublisherQueue(threads, engine.exchange(), engine.leadership(), state.listeners());
    tracking = new KeyTracking(table, engine.trackingTable(), engine.leadership());
    scripts = new ScriptCarrying(table, state.recentScripts(), state.applied());
    sendCheck = new SendCheck(leader, slots, pendingBytes, localReplies);
    RemoteLeader remote = new RemoteLeader(leader, forwarding, slots, tracking, localReplies);
    KeptMemory blockedMemory = engine.blockedMemory();
    HistoryReadRouting routing =
        new HistoryReadRouting(
            state.applied(), engine.logClock()::millis, engine.settings().momentWaitMillis());
    QueueingCheck queueing =
        new QueueingCheck(engine.freeSpace(), state.applied(), engine.leadership(), slots);

    writes = new WriteRoute(leader, remote, space, scripts, tracking, publishers, batches);
    reads = new ReadRoute(leader, remote, to, tracking, batches);
    blocking = new BlockingRoute(leader, remote, space, to, localReplies, observer, blockedMemory);
    sliced = new SlicedRoute(leader, remote, space, to, localReplies, table, engine::jobLimits);
    pubSub = new PubSubRoute(leader, remote, reads, publishers, batches, localReplies);
    replicationWaits = new ReplicationWaitRoute(leader, remote, to, localReplies);
    membership = new MembershipRoute(leader, remote, to, localReplies);
    historyReads =
        new HistoryReadRoute(table, leader, routing, sendCheck, localReplies, batches, forwarding);
    connection =
        new ConnectionRoute(
            users, sendCheck, localReplies, historyReads, engine.counters().internalErrors);
    Exec exec =
        new Exec(
            TransactionCommands.of(table),
            localReplies,
            connection,
            tracking,
            engine::majorityFollowers,
            state.applied(),
            this::send);
    transactions =
        new TransactionRoute(
            table, queueing, localReplies, exec, engine.transactionMemory(), this::send);
    userChanges =
        new UserChangeRoute(table, engine.logins(), engine.leaderWait(), localReplies, this::send);
    feeds =
        new FeedRoute(
            leader,
            pendingBytes,
            to,
            localReplies,
            observer,
            blockedMemory,
            engine.trackingTable());
    functionStats =
        new FunctionStatsRoute(
            observer.incidents().scripts(), state.statistics(), users, localReplies, this::send);
  }

  /** Classifies a client's new request, and sends it along its route. */
  Outcome route(DispatchedClient client, CommandSpec spec, Request request) {
    Route route = Route.of(client, spec, request);
    if (route != Route.TRANSACTION) { // EXEC records the keys of the queued commands.
      tracking.beforeCommand(client, spec, request);
    }
    return follow(route, client, spec, request);
  }

  private Outcome follow(Route route, DispatchedClient client, CommandSpec spec, Request request) {
    Outcome refused = route.isForLeader() ? sendCheck.refuse(client, spec, request) : null;
    if (refused != null) {
      return refused;
    }
    long enteredCount = client.inFlight().enteredCount();
    Outcome outcome =
        switch (route) {
          case WRITE -> writes.take(client, spec, request);
          case READ -> reads.take(client, spec, request);
          case BLOCKING -> blocking.take(client, spec, request);
          case SLICED -> sliced.take(client, spec, request);
          case PUB_SUB -> pubSub.take(client, spec, request);
          case REPLICATION_WAIT -> replicationWaits.take(client, spec, request);
          case MEMBERSHIP -> membership.take(client, spec, request);
          case CONNECTION -> connection.take(client, spec, request);
          case TRANSACTION -> transactions.take(client, spec, request);
          case USER_CHANGE -> userChanges.take(client, spec, request);
          case HISTORY_READ -> historyReads.take(client, spec, request);
          case FROZEN -> historyReads.takeFrozen(client, spec, request);
          case FEED -> feeds.take(client, spec, request);
          case FUNCTION_STATS -> functionStats.take(client, spec, request);
        };
    if (route.isForLeader() && client.inFlight().enteredCount() != enteredCount) {
      client.pipeline().onSent(spec);
    }
    return outcome;
  }

  /** See {@link CommandSender#send}. */
  private Outcome send(DispatchedClient client, CommandSpec spec, Request request) {
    return follow(Route.ofCommand(spec, request), client, spec, request);
  }

  /** Lets the routes clean up after a request that is no longer held, even if it was refused. */
  void onTaken(DispatchedClient client, @Nullable CommandSpec spec) {
    transactions.onTaken(client, spec);
    userChanges.onTaken(client);
  }

  /** See {@link LoopDispatcher#dispatchAgain}. */
  Outcome routeAgain(DispatchedClient client, UnexecutedCommand returned, boolean isTooLate) {
    UnexecutedCommand command = scripts.unwrap(returned);
    return client
        .state()
        .as(
            command.database(),
            command.version(),
            !command.isSilent(),
            () -> resend(client, command, isTooLate));
  }

  private Outcome resend(DispatchedClient client, UnexecutedCommand command, boolean isTooLate) {
    CommandSpec spec = command.spec();
    Request request = command.request();
    if (command.isLostMessage()) {
      return localReplies.answer(client, spec, request, reply -> reply.integer(0));
    } else if (isTooLate) {
      return localReplies.rejectForRetry(client, spec, request, ErrorReplies.NOT_EXECUTED);
    } else if (client.isWaitingForElements()) {
      return blocking.takeAgain(client, spec, request, this::send);
    }
    HistoryRead past = command.past();
    return past != null ? historyReads.read(client, past) : send(client, spec, request);
  }
}
