package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandAction.AwaitNodes;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandAction.Once;
import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandAction.ReadPast;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.WaitCommand;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.settings.ListCheck;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.ScriptText;
import heartwood.engine.search.command.CursorCommand;
import heartwood.raft.message.Member;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.command.MembershipRequest;
import heartwood.server.dispatch.ScriptExemptions.Verdict;
import heartwood.server.dispatch.blocking.ReplicationWait;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Dispatcher;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.dispatch.client.RecentReplies;
import heartwood.server.dispatch.client.ReplyBackpressure;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.dispatch.consensus.RaftLoopRequest;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.apply.CommitListeners;
import heartwood.server.report.CommandObserver;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Decides which way each command of an event loop's clients goes. Confined to the loop.
 *
 * <p>The loop collects all commands that it reads in one turn, in a batch of writes and a batch of
 * reads, and hands these on at the end of the turn. So a hundred clients cost one hand-over.
 * Commands that use only their connection run at once, so that the next command already sees their
 * effect. Their replies still wait for their turn.
 */
public final class LoopDispatcher implements Dispatcher {
  private final LoopThreads threads;
  private final CommandTable table;
  private final CommandObserver observer;
  private final LeadershipView leadership;
  private final LeaderWait leaderWait;
  private final Routes routes;
  private final FreeSpace space;
  private final CacheWrites cacheWrites;
  private final CommitListeners listeners;
  private final Forwarding forwarding;
  private final PendingBytes pendingBytes;
  private final RecentReplies recentReplies;

  private final BatchAccumulator accumulator;
  private final HeldClients held;
  private final PublisherQueue publishers;
  private final SlotRules slots;
  private final LocalReplies localReplies;
  private final HistoryReadPath historyReads;
  private final TrackingPath tracking;
  private final ScriptPath scripts;
  private final RecentScripts recentScripts;
  private final TransactionPath transactions;
  private final BlockingPath blocking;
  private final FeedPath feeds;
  private final SlicedPath sliced;
  private final LocalCommands local;
  private final UserChangePath userChanges;
  private final Logins logins;
  private final Admission admission;
  private final ScriptExemptions exemptions;
  private final FunctionStatsPath functionStats;
  private final MergedCounts mergedCounts;

  /** How many clients have commands that came back and must be sent again. */
  private int returningCount;

  /** Wires the parts of one event loop. Each gets what it needs, and none gets the engine. */
  LoopDispatcher(
      CommandEngine engine,
      LoopThreads threads,
      Forwarding forwarding,
      ReplyScratch scratch,
      PendingBytes pendingBytes) {
    this.threads = threads;
    this.table = engine.table();
    this.observer = engine.observer();
    this.leadership = engine.leadership();
    this.leaderWait = engine.leaderWait();
    this.routes = engine.routes();
    this.space = engine.freeSpace();
    this.cacheWrites = new CacheWrites(engine.state());
    this.listeners = engine.state().listeners();
    this.forwarding = forwarding;
    this.pendingBytes = pendingBytes;
    this.recentReplies = new RecentReplies(leaderWait::nowNanos);
    this.logins = engine.logins();
    AppliedView applied = routes.applied();
    DispatchSettings settings = engine.settings();
    accumulator = new BatchAccumulator(threads, routes);
    held = new HeldClients(threads.loop(), leadership, applied, leaderWait);
    publishers = new PublisherQueue(threads, engine.exchange());
    slots = new SlotRules(settings);
    localReplies = new LocalReplies(scratch, pendingBytes, observer);
    HistoryReadRouting routing =
        new HistoryReadRouting(applied, engine.logClock()::millis, settings.momentWaitMillis());
    historyReads =
        new HistoryReadPath(
            table,
            leadership,
            leaderWait,
            routing,
            slots,
            localReplies,
            accumulator,
            held,
            forwarding,
            pendingBytes);
    tracking = new TrackingPath(table, engine.trackingTable(), leadership);
    recentScripts = engine.state().recentScripts();
    scripts = new ScriptPath(table, recentScripts, applied);
    blocking =
        new BlockingPath(
            routes,
            observer,
            leaderWait,
            threads,
            localReplies,
            held,
            forwarding,
            engine.blockedMemory());
    feeds =
        new FeedPath(
            routes,
            observer,
            leaderWait,
            engine.trackingTable(),
            threads,
            localReplies,
            held,
            engine.blockedMemory());
    sliced = new SlicedPath(table, engine::jobLimits, routes, threads);
    local =
        new LocalCommands(
            logins.users(), slots, localReplies, historyReads, engine.counters().internalErrors);
    ExecPath exec =
        new ExecPath(
            table, localReplies, local, tracking, engine::majorityFollowers, applied, this::route);
    transactions =
        new TransactionPath(
            table,
            space,
            applied,
            leadership,
            slots,
            localReplies,
            exec,
            engine.transactionMemory(),
            this::route);
    exemptions = new ScriptExemptions(engine.state(), space, threads.apply());
    functionStats =
        new FunctionStatsPath(
            observer.incidents().scripts(),
            engine.state().statistics(),
            logins.users(),
            localReplies);
    mergedCounts = new MergedCounts(leadership::ownsSlot, localReplies);
    userChanges = new UserChangePath(table, logins, leaderWait, localReplies, this::route);
    AccessCheck access =
        new AccessCheck(logins, applied, leaderWait, localReplies, transactions, userChanges);
    admission =
        new Admission(
            table,
            applied,
            engine.pause(),
            leadership,
            pendingBytes,
            access,
            new VersionCheck(applied, leadership, held, localReplies, transactions),
            localReplies,
            transactions);
  }

  /** Takes a decoded command of a client, or holds it: then the client is woken later. */
  public Outcome dispatch(DispatchedClient client, Request request) {
    AppliedView.Point reached = routes.applied().present();
    return held.register(client, admit(client, request), reached);
  }

  private Outcome admit(DispatchedClient client, Request request) {
    if (client.isGone()) {
      // The command never runs. After a broken link, the client's node may send it again.
      return Outcome.AWAITS_CLOSE;
    }
    if (admission.isClosedTo(client)) {
      return Outcome.AWAITS_CLOSE;
    }
    if (admission.mustHold(client)
        || !client.inFlight().mayGoUnder(leadership.present().term(), this)) {
      return Outcome.AWAITS_REPLIES;
    }
    client.state().beginCommand();

    int unanswered = client.unansweredCount();
    CommandSpec spec = client.called(client.commands(table), request);
    Outcome refused = admission.refuse(client, spec, request);
    Outcome outcome = refused != null ? refused : take(client, requireNonNull(spec), request);
    if (outcome.isHeld()) {
      client.state().holdCommand();
      client.inFlight().endCommand();
      return outcome;
    }
    if (client.unansweredCount() > unanswered) {
      client.inFlight().onTaken();
    }
    client.inFlight().endCommand();
    transactions.onTaken(client, spec);
    userChanges.onTaken(client);
    client.scriptLookup = null;
    client.heldWork().drop();
    client.query().end(); // With an unused result, later commands would count as already admitted.
    client.onCommandEnded();
    return Outcome.TAKEN;
  }

  /** Any thread. */
  public CommandObserver observer() {
    return observer;
  }

  /** Any thread. */
  public Logins logins() {
    return logins;
  }

  /** Any thread. */
  public RecentScripts recentScripts() {
    return recentScripts;
  }

  /** The memory that every member can afford for one command. Any thread. */
  public long budgetBytes() {
    return routes.applied().budgetBytes();
  }

  /** The cluster version that this node has applied. Any thread. */
  public int clusterVersion() {
    return routes.applied().clusterVersion();
  }

  private Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    if (spec.action() instanceof Once) {
      return takeOnce(client, request);
    }
    client.onCommand(spec);
    client.receivesAllKeys =
        spec.has(CommandTrait.STARTS_PUSHES) && spec.has(CommandTrait.READS_ALL_KEYS);
    if (!client.ticket().isValidIn(client.inFlight().term())) {
      // The client's node may already have concluded from its log that the command never runs.
      return localReplies.giveBack(client, spec);
    }
    if (admission.isPaused(client, spec, request, exemptions)) {
      if (ScriptExemptions.isPending(client)) {
        return Outcome.AWAITS_SCRIPT_FLAGS;
      }
      client.onPaused();
      return Outcome.AWAITS_TICK;
    }
    if (spec.has(CommandTrait.ENDS_TRANSACTION)) {
      transactions.end(client);
    } else if (spec.action() instanceof InTransaction || client.transaction().isOpen()) {
      return transactions.take(client, spec, request);
    }
    if (spec.action() instanceof OnConnection action) {
      return local.take(client, spec, action, request);
    }
    if (spec.action() instanceof CommandAction.ChangeUsers action) {
      return userChanges.take(client, spec, action, request);
    }
    if (spec.action() instanceof ReadPast) {
      return historyReads.at(client, spec, request);
    }
    tracking.beforeCommand(client, spec, request);
    Moment frozenAt = client.state().frozenAt();
    if (frozenAt != null) {
      return historyReads.frozen(client, frozenAt, spec, request);
    }
    if (!FeedPath.takes(client, spec, request)) {
      Outcome ofStats = functionStats.take(client, spec, request);
      return ofStats != null ? ofStats : checkAndRoute(client, spec, request);
    }
    return pendingBytes.mustDelay(request)
        ? Outcome.AWAITS_TICK
        : feeds.take(client, spec, request);
  }

  private Outcome checkAndRoute(DispatchedClient client, CommandSpec spec, Request request) {
    try {
      ListCheck.requireReadable(spec, request);
    } catch (CommandException e) {
      return reject(client, spec, e.reply());
    }
    return route(client, spec, request);
  }

  /** The command inside ONCE passes all checks again, and takes its usual route. */
  private Outcome takeOnce(DispatchedClient client, Request once) {
    Request command = OnceRequest.commandOf(once);
    CommandSpec spec = table.lookup(command);
    Outcome refused = admission.refuse(client, spec, command);
    if (refused != null) {
      return refused;
    }
    Request withToken;
    try {
      withToken = OncePrefix.remove(client, requireNonNull(spec), once);
    } catch (CommandException e) {
      return transactions.refuse(client, requireNonNull(spec), e.reply());
    }
    return take(client, spec, withToken);
  }

  /**
   * Answers a malformed request with an error. The request is held if earlier commands must be
   * answered first.
   */
  public Outcome refuse(DispatchedClient client, String message) {
    if (LocalReplies.mustWait(client) || client.inFlight().hasReturned()) {
      return Outcome.AWAITS_REPLIES;
    }
    localReplies.begin(client).error(message);
    localReplies.sendBegun(client);
    return Outcome.TAKEN;
  }

  /** Every command that leaves this loop passes here, also each time that it is sent again. */
  private Outcome route(DispatchedClient client, CommandSpec spec, Request request) {
    Outcome stopped = spec.hasEffects() ? maybeStop(client, spec, request) : null;
    if (stopped != null) {
      return stopped;
    }
    long enteredCount = client.inFlight().enteredCount();
    Outcome outcome = chooseRoute(client, spec, request);
    if (client.inFlight().enteredCount() != enteredCount) {
      client.pipeline().onSent(spec);
    }
    return outcome;
  }

  /** Stops a command that its client may send again, or has sent elsewhere. Null if it may run. */
  private @Nullable Outcome maybeStop(DispatchedClient client, CommandSpec spec, Request request) {
    // A blocked client expects to wait, so it has not timed out.
    boolean isOld = client.isFromBeforeStandstill() && !client.isWaitingForElements();
    String refusal = client.pipeline().refusal();
    if (isOld
        || (refusal != null
            && leadership.present().isKnown()
            && client.pipeline().hasRefusedForTooLong(leaderWait.nowNanos()))) {
      client.dropRest();
      return Outcome.AWAITS_CLOSE;
    }
    return refusal == null ? null : rejectForRetry(client, spec, request, refusal);
  }

  private Outcome chooseRoute(DispatchedClient client, CommandSpec spec, Request request) {
    int slot =
        client.isProxied() || spec.onlyKey() >= 0
            ? SlotRules.NONE
            : slots.commonSlot(spec, request);
    if (slot == SlotRules.CROSS) {
      return reject(client, spec, slots.crossSlotError(client));
    }
    if (spec.isWrite() && pendingBytes.isFullFor(request)) {
      return rejectForRetry(client, spec, request, ErrorReplies.OVERLOADED);
    }
    if (pendingBytes.mustDelay(request)) {
      return Outcome.AWAITS_TICK;
    }
    Leadership present = leadership.present();
    Outcome ofCounts = mergedCounts.take(client, spec, request, present);
    if (ofCounts != null) {
      return ofCounts;
    }
    if (present.isSelf()) {
      return lead(client, spec, request);
    }
    if (client.isForwarded()) {
      return localReplies.giveBack(client, spec);
    }
    boolean isWaiting = spec.mayWait(request);
    boolean needsLeader = CursorCommand.needsLeader(spec, request);
    if (spec.isRead() && !isWaiting && !needsLeader && acceptsStale(client)) {
      return stale(client, spec, request);
    }
    if (spec.action() instanceof AwaitNodes wait && client.followsRedirects()) {
      return reject(client, spec, wait.command().refusalOfFollower());
    }
    Member leader = present.leader();
    if (leader == null) {
      return held.mayAwaitLeader(present)
          ? Outcome.AWAITS_LEADER
          : rejectForRetry(client, spec, request, ErrorReplies.NO_LEADER);
    }
    boolean isForAnyNode =
        spec.action() instanceof PubSub || (isWaiting && spec.isRead() && client.isReadOnly());
    if (client.followsRedirects() && spec.hasKeys() && !isForAnyNode) {
      int movedSlot = slot >= 0 ? slot : slots.firstSlot(spec, request);
      if (movedSlot >= 0) {
        return reject(client, spec, ErrorReplies.moved(movedSlot, leader));
      }
    }
    if (isWaiting) {
      return blocking.take(client, spec, request, false);
    }
    if ((mayReadHere(client, spec) && !needsLeader) || tracking.mustReadHere(client, spec)) {
      return read(client, spec, request);
    }
    Outcome ofPace = publishers.hold(client, spec, request);
    if (ofPace != null) {
      return ofPace;
    }
    if (forwarding.mustHold(client, spec) || !enterPaced(client, Lane.FORWARD, spec, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    publishers.onSent(client, spec, request);
    if (spec.action() instanceof AwaitNodes) {
      client.blocked().begin();
      client.blocked().forwardedKeys = new long[0];
    }
    if (tracking.mustSign(client, spec)) {
      forwarding.forward(client, tracking.carrierOf(spec), tracking.sign(client, spec, request));
    } else {
      forwarding.forward(client, spec, request);
    }
    return Outcome.TAKEN;
  }

  /** As in Redis, READONLY has no effect on a node that its port lists as a primary. */
  private boolean acceptsStale(DispatchedClient client) {
    return client.isReadOnly()
        && !(client.isAtPrimary() && leadership.isVoter())
        && !client.isAsking()
        && !client.transaction().hasWatched();
  }

  /** This node leads, so it takes the command itself. */
  private Outcome lead(DispatchedClient client, CommandSpec spec, Request request) {
    CommandAction action = spec.action();
    if (action instanceof Write) {
      return write(client, spec, request);
    } else if (action instanceof Read && spec.mayWait(request)) {
      return blocking.take(client, spec, request, true);
    } else if (action instanceof Read || action instanceof PubSub) {
      return read(client, spec, request);
    } else if (action instanceof AwaitNodes wait
        && leadership.isAlone()
        && local.tryTakeLoneWait(client, spec, wait.command(), request)) {
      return Outcome.TAKEN;
    } else if (client.awaitsReplies()) {
      // The rest comes alone. WAIT, for one, is about the earlier writes.
      return Outcome.AWAITS_REPLIES;
    } else if (action instanceof AwaitNodes wait) {
      return waitForNodes(client, spec, wait.command(), request);
    } else if (action instanceof MembershipRequest.Reader reader) {
      return changeMembers(client, spec, reader, request);
    }
    throw new IllegalArgumentException(spec + " runs where its client is connected");
  }

  /** A read after forwarded commands is forwarded too, because it must see what they wrote. */
  private boolean mayReadHere(DispatchedClient client, CommandSpec spec) {
    return spec.isRead()
        && (client.isAtPrimary() || (client.isProxied() && routes.reads().isWanted()))
        && client.inFlight().canEnter(Lane.READ)
        && !needsEntry(spec);
  }

  /** Whether a read would need a new timestamp after its round. One entry gives it both. */
  private boolean needsEntry(CommandSpec read) {
    return read.has(CommandTrait.SHOWS_TTL) && routes.reads().isLogTimeLate();
  }

  private Outcome write(DispatchedClient client, CommandSpec spec, Request request) {
    String refusal = space.refusal(spec, request, 0);
    if (refusal == null) {
      refusal = cacheWrites.refusal(spec, request, client.database());
    }
    if (refusal != null) {
      if (space.isOnlyOverQuota() && sliced.takesOverQuota(spec, request)) {
        return sliced.take(client, spec, request, true);
      }
      Verdict verdict = exemptions.fromLackOfSpace(client, spec, request);
      if (verdict != Verdict.EXEMPT) {
        return verdict == Verdict.PENDING
            ? Outcome.AWAITS_SCRIPT_FLAGS
            : rejectForRetry(client, spec, request, refusal);
      }
    }
    if (spec.mayWait(request)) {
      return blocking.take(client, spec, request, true);
    }
    if (sliced.takes(spec, request)) {
      return sliced.take(client, spec, request, false);
    }
    boolean isLone = client.isLone();
    Collection<ScriptText> texts = scripts.textsFor(client, spec, request);
    if (texts == null
        || couldOvertakeMessage(client, spec)
        || !enterPaced(client, Lane.LOG, spec, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    client.inFlight().markWrite();
    boolean isSigned = tracking.mustSign(client, spec);
    CommandSpec logged = isSigned ? tracking.carrierOf(spec) : spec;
    Request write = isSigned ? tracking.sign(client, spec, request) : request;
    CommandBatch batch = accumulator.batch(Lane.LOG, client);
    if (texts.isEmpty()) {
      batch.addWrite(client, logged, write);
      if (isLone && logged.mayBeNoOp(write)) {
        batch.markLone();
      }
    } else {
      texts.forEach(script -> client.inFlight().charge(script.text().length));
      batch.addWrite(client, scripts.carrier(), ScriptPath.wrap(client, logged, write, texts));
    }
    return Outcome.TAKEN;
  }

  /**
   * A write's messages reach the followers in the log, and that of PUBLISH on a link of its own. So
   * a write that may publish waits until the followers have its client's earlier messages.
   */
  private boolean couldOvertakeMessage(DispatchedClient client, CommandSpec write) {
    return client.inFlight().hasMessage()
        && !leadership.isAlone()
        && (write.carried() != null
            || write.has(CommandTrait.RUNS_SCRIPT)
            || write.has(CommandTrait.TAKES_EFFECT_LOCALLY)
            || listeners.isNotifying());
  }

  /** A read after unanswered writes goes through the log with them. Most others need no log. */
  private Outcome read(DispatchedClient client, CommandSpec spec, Request request) {
    if (held.mustAwaitFirstEntry()) {
      return Outcome.AWAITS_PROGRESS;
    }
    Outcome ofPace = publishers.hold(client, spec, request);
    if (ofPace != null) {
      return ofPace;
    }
    boolean needsEntry = needsEntry(spec) && leadership.present().isSelf();
    if (client.lane() == Lane.LOG || needsEntry) {
      if ((client.inFlight().isLeavingLog() && !needsEntry)
          || !enterPaced(client, Lane.LOG, spec, request)) {
        return Outcome.AWAITS_REPLIES;
      }
      if (needsEntry) {
        client.inFlight().markWrite();
      }
      if (spec.action() instanceof PubSub) {
        client.inFlight().markMessage();
      }
      tracking.addRead(accumulator.batch(Lane.LOG, client), client, spec, request);
    } else if (enter(client, Lane.READ, request)) {
      tracking.addRead(accumulator.batch(Lane.READ, client), client, spec, request);
      if (spec.action() instanceof PubSub) {
        accumulator.requireRound(client); // The other nodes would drop a deposed leader's message.
      }
    } else {
      return Outcome.AWAITS_REPLIES;
    }
    publishers.onSent(client, spec, request);
    return Outcome.TAKEN;
  }

  private Outcome stale(DispatchedClient client, CommandSpec spec, Request request) {
    boolean mayWait = client.lane() == Lane.BOUNDED;
    Lane lane = !mayWait && routes.staleReads().allows() ? Lane.LOCAL : Lane.BOUNDED;
    if (!enter(client, lane, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    tracking.addRead(accumulator.batch(lane, client), client, spec, request);
    return Outcome.TAKEN;
  }

  private Outcome waitForNodes(
      DispatchedClient client, CommandSpec spec, WaitCommand command, Request request) {
    Arguments arguments = Arguments.copyOf(request);
    ReplicationWait wait;
    try {
      wait =
          new ReplicationWait(
              new RaftLoopRequest(client, spec, arguments),
              command,
              command.wanted(arguments),
              leaderWait.nowNanos(),
              command.timeoutMillis(arguments));
    } catch (CommandException e) {
      return reject(client, spec, e.reply());
    }
    client.inFlight().enter(Lane.WAIT, 0);
    client.blocked().begin();
    threads.raftLoop().execute(() -> routes.waits().add(wait));
    return Outcome.TAKEN;
  }

  /** The answer comes when the change is committed. */
  private Outcome changeMembers(
      DispatchedClient client, CommandSpec spec, MembershipRequest.Reader reader, Request request) {
    Arguments arguments = Arguments.copyOf(request);
    MembershipRequest asked;
    try {
      asked = reader.read(arguments);
    } catch (CommandException e) {
      return reject(client, spec, e.reply());
    }
    RaftLoopRequest ask = new RaftLoopRequest(client, spec, arguments);
    client.inFlight().enter(Lane.WAIT, 0);
    threads.raftLoop().execute(() -> routes.membership().submit(ask, asked));
    return Outcome.TAKEN;
  }

  /**
   * Ends a client's wait, with an error or as if it had timed out. Returns false if the client is
   * not waiting. If a reply is on its way to the client, the client still gets that. Any thread.
   */
  public boolean tryUnblock(DispatchedClient client, boolean withError) {
    return blocking.tryUnblock(client, withError);
  }

  /**
   * Enters a lane that cannot delay commands with large replies, so {@link ReplyBackpressure}
   * limits them here.
   */
  private boolean enterPaced(
      DispatchedClient client, Lane lane, CommandSpec spec, Request request) {
    boolean hasData = spec.returnsData(request);
    if ((hasData && !client.inFlight().backpressure().allowsAnother())
        || !client.inFlight().canEnter(lane)) {
      return false;
    }
    client.inFlight().enter(lane, CommandBatch.commandBytes(request));
    if (hasData) {
      client.inFlight().markData();
    }
    if (lane == Lane.LOG) {
      ScriptPath.onEntered(client, spec, request);
    }
    return true;
  }

  private boolean enter(DispatchedClient client, Lane lane, Request request) {
    if (!client.inFlight().canEnter(lane)) {
      return false;
    }
    client.inFlight().enter(lane, CommandBatch.commandBytes(request));
    return true;
  }

  /** Refuses a valid command that may succeed later. */
  private Outcome rejectForRetry(
      DispatchedClient client, CommandSpec spec, Request request, String message) {
    scripts.onRefused(spec, request);
    return reject(client, spec, message);
  }

  private Outcome reject(DispatchedClient client, CommandSpec spec, String message) {
    return localReplies.reject(client, spec, message);
  }

  // ---- Commands that came back ----

  @Override
  public Outcome dispatchAgain(
      DispatchedClient client, UnexecutedCommand command, boolean isTooLate) {
    AppliedView.Point reached = routes.applied().present();
    Outcome outcome = routeAgain(client, scripts.unwrap(command), isTooLate);
    client.ensure(
        outcome != Outcome.AWAITS_REPLIES || client.awaitsReplies(),
        "a reply will wake the returned command");
    return held.register(client, outcome, reached);
  }

  private Outcome routeAgain(
      DispatchedClient client, UnexecutedCommand command, boolean isTooLate) {
    if (!client.inFlight().mayGoUnder(leadership.present().term(), this)) {
      return Outcome.AWAITS_REPLIES;
    }
    CommandSpec spec = command.spec();
    Request request = command.request();
    HistoryRead asked = command.past();
    return client
        .state()
        .as(
            command.database(),
            command.version(),
            !command.isSilent(),
            () -> {
              if (command.isLostMessage()) {
                return localReplies.answer(client, spec, request, reply -> reply.integer(0));
              }
              if (isTooLate) {
                return rejectForRetry(client, spec, request, ErrorReplies.NOT_EXECUTED);
              }
              if (client.isWaitingForElements()) {
                return blocking.takeAgain(client, spec, request, this::route);
              }
              if (asked != null) {
                return historyReads.read(client, asked);
              }
              return spec.action() instanceof ReadPast
                  ? historyReads.at(client, spec, request)
                  : route(client, spec, request);
            });
  }

  @Override
  public void holdForTick(DispatchedClient client) {
    held.register(client, Outcome.AWAITS_TICK, routes.applied().present());
  }

  @Override
  public void onWaiterLeft(DispatchedClient client) {
    blocking.onLeft(client);
  }

  @Override
  public void onReturning(int moreClients) {
    returningCount += moreClients;
  }

  // ---- Shutdown ----

  /**
   * Stops accepting commands from this node's clients, because the node is stopping. Any thread.
   */
  public void stopTaking() {
    admission.stop();
  }

  /** Whether all commands that were taken are answered. */
  public boolean isIdle() {
    return pendingBytes.bytes() == 0 && returningCount == 0;
  }

  @Override
  public PendingBytes pendingBytes() {
    return pendingBytes;
  }

  @Override
  public RecentReplies recentReplies() {
    return recentReplies;
  }

  @Override
  public LeaderWait leaderWait() {
    return leaderWait;
  }

  /** To be called regularly. Commands that have waited long enough for a leader fail. */
  public void onTick() {
    held.onTick();
  }
}
