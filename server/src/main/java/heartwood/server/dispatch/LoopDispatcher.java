package heartwood.server.dispatch;

import heartwood.raft.message.Member;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.command.CommandAction.AwaitNodes;
import heartwood.server.command.CommandAction.ChangeMembers;
import heartwood.server.command.CommandAction.InTransaction;
import heartwood.server.command.CommandAction.OnConnection;
import heartwood.server.command.CommandAction.Read;
import heartwood.server.command.CommandAction.ReadPast;
import heartwood.server.command.CommandAction.Write;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.HeldException;
import heartwood.server.command.HistoryRead;
import heartwood.server.command.MembershipRequest;
import heartwood.server.command.Moment;
import heartwood.server.command.MomentFinder;
import heartwood.server.command.WaitCommand;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.dispatch.DispatchedClient.Lane;
import heartwood.server.replication.CommandBatch;
import heartwood.server.report.CommandMeter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which way each command of an event loop's clients goes. Confined to the loop.
 *
 * <p>The loop collects all commands that it reads in one turn, in a batch of writes and a batch of
 * reads, and hands these on at the end of the turn. So a hundred clients cost one hand-over.
 * Commands about the connection run at once, so that the next command already sees their effect.
 * Their replies still wait for their turn.
 */
public final class LoopDispatcher {
  private static final Logger logger = LoggerFactory.getLogger(LoopDispatcher.class);

  /** A client with this number of unanswered commands is not read from until some are answered. */
  private static final int MAX_UNANSWERED = 10_000;

  /** A client with this many unanswered bytes is not read from until all are answered. */
  private static final int MAX_UNANSWERED_BYTES = 1 << 20;

  /** What the dispatcher did with a command. */
  public enum Outcome {
    /** It was sent on, or answered. */
    TAKEN,
    /** Not taken: dispatch it again when the client is resumed. */
    HELD
  }

  private final LoopThreads threads;
  private final CommandTable table;
  private final CommandMeter meter;
  private final LeadershipView leadership;
  private final LeaderWait leaderWait;
  private final Routes routes;
  private final Forwarding forwarding;
  private final PendingBytes backlog;

  private final BatchAccumulator accumulator;
  private final HeldClients held;
  private final SlotRules slots;
  private final LocalReplies answers;
  private final HistoryReadPath past;
  private final TrackingPath tracking;
  private final TransactionPath transactions;
  private final BlockingPath blocking;
  private final SlicedPath sliced;

  private final Arguments arguments = new Arguments();
  private byte[] argumentBytes = new byte[512];

  /** How many clients have commands that came back and must be sent again. */
  private int returningCount;

  private volatile boolean isStopping;

  LoopDispatcher(
      CommandEngine engine,
      LoopThreads threads,
      Forwarding forwarding,
      ReplyScratch scratch,
      PendingBytes backlog) {
    this.threads = threads;
    this.table = engine.table();
    this.meter = engine.meter();
    this.leadership = engine.leadership();
    this.leaderWait = engine.leaderWait();
    this.routes = engine.routes();
    this.forwarding = forwarding;
    this.backlog = backlog;
    accumulator = new BatchAccumulator(threads, routes);
    held = new HeldClients(threads.loop(), leadership, routes.applied(), leaderWait);
    slots = new SlotRules(engine.settings().allowsCrossSlot());
    answers = new LocalReplies(scratch, accumulator, backlog, meter);
    past = new HistoryReadPath(engine, slots, answers, accumulator, held, forwarding, backlog);
    tracking = new TrackingPath(table, engine.copies(), leadership);
    blocking = new BlockingPath(engine, threads, answers, held, forwarding, backlog);
    sliced = new SlicedPath(engine, threads, backlog);
    transactions =
        new TransactionPath(
            table, routes, leadership, slots, answers, held, tracking, backlog, this::route);
  }

  /** Takes a decoded command of a client, or holds it: then the client must dispatch it again. */
  public Outcome dispatch(DispatchedClient client, Request request) {
    if (client.unansweredCount() >= MAX_UNANSWERED
        || client.unansweredBytes() >= MAX_UNANSWERED_BYTES
        || (client.unansweredCount() > 0 && backlog.isCrowded())
        || (isStopping && !client.isForwarded() && !client.hasBegunCommand())
        || client.hasReturned()
        || client.isAsking()
        || client.isWaitingForElements()
        || !client.mayGoUnder(leadership.present().term(), this)) {
      return Outcome.HELD;
    }
    client.beginCommand();
    int unanswered = client.unansweredCount();
    Outcome outcome = dispatchBegun(client, request);
    if (outcome == Outcome.HELD) {
      client.holdCommand();
    } else {
      client.onTaken(client.unansweredCount() > unanswered);
    }
    return outcome;
  }

  /** The memory that every member can afford for one command. Any thread. */
  public long budgetBytes() {
    return routes.applied().budgetBytes();
  }

  private Outcome dispatchBegun(DispatchedClient client, Request request) {
    CommandTable commands = client.commands(table);
    CommandSpec spec = client.called(commands, request);
    if (client.refusedMulti().isOpen()) {
      String reply = client.refusedMulti().replyTo(request, spec);
      if (reply != null) {
        return refuseInMulti(client, request, reply);
      }
      client.refusedMulti().end();
    }
    Transaction transaction = client.transaction();
    if (spec == null) {
      transaction.spoil();
      return refuseUnknown(client, request);
    }
    String refusal = client.hasBegunCommand() ? null : client.refusal(spec, request.count());
    if (refusal != null) {
      return transactions.refuse(client, spec, refusal);
    }
    if (commands == table && spec.facts().clusterVersion() > routes.applied().clusterVersion()) {
      return refuseForVersion(client, spec, request);
    }
    client.onCommand(spec);
    if (spec.has(CommandTrait.ENDS_TRANSACTION)) {
      transactions.end(client);
    } else if (spec.action() instanceof InTransaction || transaction.isOpen()) {
      return transactions.take(client, spec, request);
    }
    if (spec.action() instanceof OnConnection action) {
      return runHere(client, spec, action, request);
    }
    if (CommandBatch.commandBytes(request) > routes.applied().maxCommandBytes()) {
      return reject(client, spec, ErrorReplies.TOO_LARGE);
    }
    if (spec.action() instanceof ReadPast) {
      return past.at(client, spec, request);
    }
    tracking.beforeRead(client, spec, request);
    return routeOrReadPast(client, spec, request);
  }

  private Outcome routeOrReadPast(DispatchedClient client, CommandSpec spec, Request request) {
    Moment frozenAt = client.frozenAt();
    return frozenAt == null
        ? route(client, spec, request)
        : past.frozen(client, frozenAt, spec, request);
  }

  /**
   * Refuses a command that some nodes may not support. A follower may learn of an upgrade before
   * the leader does, so a forwarded command gets an error that makes the follower send it again.
   */
  private Outcome refuseForVersion(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.isForwarded()) {
      return reject(client, spec, ErrorReplies.NOT_EXECUTED);
    }
    Outcome outcome = reject(client, spec, ErrorReplies.needsVersion(spec));
    if (outcome == Outcome.TAKEN && RefusedMulti.isWord(request, "multi")) {
      client.refusedMulti().begin(System.nanoTime());
    }
    return outcome;
  }

  private Outcome refuseUnknown(DispatchedClient client, Request request) {
    if (!client.isAuthenticated()) {
      return answers.error(client, ErrorReplies.NO_AUTH);
    }
    return answers.error(client, client.commands(table).unknown(request));
  }

  /**
   * @param error the error to send, or an empty string to send OK
   */
  private Outcome refuseInMulti(DispatchedClient client, Request request, String error) {
    Outcome outcome = error.isEmpty() ? answers.ok(client) : answers.error(client, error);
    boolean isLast =
        RefusedMulti.isWord(request, "exec") || RefusedMulti.isWord(request, "discard");
    if (outcome == Outcome.TAKEN && isLast) {
      client.refusedMulti().end();
    }
    return outcome;
  }

  /**
   * Answers a malformed request with an error. The request is held if earlier commands must be
   * answered first.
   */
  public Outcome refuse(DispatchedClient client, String message) {
    if (LocalReplies.mustWait(client) || client.hasReturned()) {
      return Outcome.HELD;
    }
    answers.begin(client).error(message);
    answers.sendBegun(client);
    return Outcome.TAKEN;
  }

  private Outcome route(DispatchedClient client, CommandSpec spec, Request request) {
    int slot =
        client.isProxied() || spec.onlyKey() >= 0
            ? SlotRules.NONE
            : slots.commonSlot(spec, request);
    if (slot == SlotRules.CROSS) {
      return reject(client, spec, ErrorReplies.CROSS_SLOT);
    }
    if (spec.isWrite() && backlog.isFull()) {
      return reject(client, spec, ErrorReplies.OVERLOADED);
    }
    Leadership present = leadership.present();
    if (present.isSelf()) {
      return lead(client, spec, request);
    }
    if (client.isForwarded()) {
      return reject(client, spec, ErrorReplies.NOT_EXECUTED);
    }
    boolean isWaiting = BlockingPath.mayWait(spec, request);
    boolean mayBeStale = !client.isAsking() && !client.transaction().hasWatched() && !isWaiting;
    if (client.isReadOnly() && spec.isRead() && mayBeStale) {
      return stale(client, spec, request);
    }
    if (spec.action() instanceof AwaitNodes wait && client.followsRedirects()) {
      return reject(client, spec, wait.command().refusalOfFollower());
    }
    Member leader = present.leader();
    if (leader == null) {
      return held.tryHoldForLeader(client, present)
          ? Outcome.HELD
          : reject(client, spec, ErrorReplies.NO_LEADER);
    }
    boolean isForAnyNode =
        spec.action() instanceof AskNodes || (isWaiting && spec.isRead() && client.isReadOnly());
    if (client.followsRedirects() && spec.hasKeys() && !isForAnyNode) {
      int movedSlot = slot >= 0 ? slot : slots.firstSlot(spec, request);
      if (movedSlot >= 0) {
        return reject(client, spec, ErrorReplies.moved(movedSlot, leader));
      }
    }
    if (isWaiting) {
      return blocking.take(client, spec, request, false);
    }
    if (mayReadHere(client, spec)) {
      return read(client, spec, request);
    }
    if (!enterPaced(client, Lane.FORWARD, spec, request)) {
      return Outcome.HELD;
    }
    if (spec.action() instanceof AwaitNodes) {
      client.block();
    }
    if (tracking.mustSign(client, spec)) {
      forwarding.forward(client, tracking.carrierOf(spec), tracking.sign(client, spec, request));
    } else {
      forwarding.forward(client, spec, request);
    }
    return Outcome.TAKEN;
  }

  /** This node leads, so it takes the command itself. */
  private Outcome lead(DispatchedClient client, CommandSpec spec, Request request) {
    CommandAction action = spec.action();
    if (action instanceof Write) {
      return write(client, spec, request);
    } else if (action instanceof Read && BlockingPath.mayWait(spec, request)) {
      return blocking.take(client, spec, request, true);
    } else if (action instanceof Read || action instanceof AskNodes) {
      return read(client, spec, request);
    } else if (action instanceof AwaitNodes wait) {
      return waitForNodes(client, spec, wait.command(), request);
    } else if (action instanceof ChangeMembers change) {
      return changeMembers(client, spec, change.reader(), request);
    }
    throw new IllegalArgumentException(spec + " runs where its client is connected");
  }

  /** A read after forwarded commands is forwarded too, because it must see what they wrote. */
  private boolean mayReadHere(DispatchedClient client, CommandSpec spec) {
    return spec.isRead()
        && client.isProxied()
        && routes.reads().isWanted()
        && client.canEnter(Lane.READ);
  }

  private Outcome write(DispatchedClient client, CommandSpec spec, Request request) {
    String refusal = routes.writes().refusal(spec);
    if (refusal != null) {
      return reject(client, spec, refusal);
    }
    if (BlockingPath.mayWait(spec, request)) {
      return blocking.take(client, spec, request, true);
    }
    if (sliced.takes(spec)) {
      return sliced.take(client, spec, request);
    }
    if (!enterPaced(client, Lane.LOG, spec, request)) {
      return Outcome.HELD;
    }
    CommandBatch batch = accumulator.batch(Lane.LOG, client.term());
    if (tracking.mustSign(client, spec)) {
      batch.addWrite(client, tracking.carrierOf(spec), tracking.sign(client, spec, request));
    } else {
      batch.addWrite(client, spec, request);
    }
    return Outcome.TAKEN;
  }

  /** A read after unanswered writes goes through the log with them. Any other read needs no log. */
  private Outcome read(DispatchedClient client, CommandSpec spec, Request request) {
    if (held.tryHoldForFirstEntry(client, leadership.present())) {
      return Outcome.HELD;
    }
    if (client.lane() == Lane.LOG) {
      if (!enterPaced(client, Lane.LOG, spec, request)) {
        return Outcome.HELD;
      }
      accumulator.batch(Lane.LOG, client.term()).addRead(client, spec, request);
    } else if (enter(client, Lane.READ, request)) {
      accumulator.batch(Lane.READ, client.term()).addRead(client, spec, request);
    } else {
      return Outcome.HELD;
    }
    return Outcome.TAKEN;
  }

  private Outcome stale(DispatchedClient client, CommandSpec spec, Request request) {
    boolean mayWait = client.lane() == Lane.BOUNDED;
    Lane lane = !mayWait && routes.staleReads().allows() ? Lane.LOCAL : Lane.BOUNDED;
    if (!enter(client, lane, request)) {
      return Outcome.HELD;
    }
    accumulator.batch(lane, client.term()).addRead(client, spec, request);
    return Outcome.TAKEN;
  }

  /** The wait begins when every earlier command is answered, since it is about their writes. */
  private Outcome waitForNodes(
      DispatchedClient client, CommandSpec spec, WaitCommand command, Request request) {
    if (client.lane() != Lane.NONE) {
      return Outcome.HELD;
    }
    decode(request);
    ReplicationWait wait;
    try {
      wait =
          new ReplicationWait(
              new RaftLoopRequest(client, client.version(), client.isSilent()),
              command,
              command.wanted(arguments),
              leaderWait.nowNanos(),
              command.timeoutMillis(arguments));
    } catch (CommandException e) {
      return reject(client, spec, e.reply());
    }
    client.enter(Lane.WAIT, 0, backlog);
    client.block();
    meter.ran(spec, arguments, client, 0, null); // The time that it waits is not counted as work.
    threads.raftLoop().execute(() -> routes.waits().add(wait));
    return Outcome.TAKEN;
  }

  /**
   * The change begins when every earlier command is answered. Its own answer comes when it is
   * committed.
   */
  private Outcome changeMembers(
      DispatchedClient client, CommandSpec spec, MembershipRequest.Reader reader, Request request) {
    if (client.lane() != Lane.NONE) {
      return Outcome.HELD;
    }
    decode(request);
    MembershipRequest asked;
    try {
      asked = reader.read(arguments);
    } catch (CommandException e) {
      return reject(client, spec, e.reply());
    }
    RaftLoopRequest ask = new RaftLoopRequest(client, client.version(), client.isSilent());
    client.enter(Lane.WAIT, 0, backlog);
    meter.ran(spec, arguments, client, 0, null);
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
    if ((hasData && !client.pace().allowsAnother()) || !client.canEnter(lane)) {
      return false;
    }
    client.enter(lane, CommandBatch.commandBytes(request), backlog);
    if (hasData) {
      client.pace().onSent();
    }
    return true;
  }

  private boolean enter(DispatchedClient client, Lane lane, Request request) {
    if (!client.canEnter(lane)) {
      return false;
    }
    client.enter(lane, CommandBatch.commandBytes(request), backlog);
    return true;
  }

  // ---- Commands that are answered here ----

  private Outcome runHere(
      DispatchedClient client, CommandSpec spec, OnConnection action, Request request) {
    if (LocalReplies.mustWait(client) || mustComeAlone(client, spec)) {
      return Outcome.HELD;
    }
    if (spec.hasKeys()
        && !client.isProxied()
        && slots.commonSlot(spec, request) == SlotRules.CROSS) {
      return reject(client, spec, ErrorReplies.CROSS_SLOT);
    }
    decode(request);
    try {
      MomentFinder finder = action.moment();
      Moment moment = finder == null ? null : finder.find(arguments, client.connection());
      if (moment != null) {
        DispatchedClient.Answer answer = client.takeAnswer();
        if (answer == null) {
          return past.ask(client, moment);
        }
        if (!answer.error().isEmpty()) {
          return reject(client, spec, answer.error());
        }
        client.connection().state().resolved(answer.moment());
      }
    } catch (CommandException e) {
      return reject(client, spec, e.reply());
    }
    long begin = System.nanoTime();
    ReplySink reply = answers.begin(client);
    try {
      spec.run(arguments, client.connection(), reply);
    } catch (HeldException later) {
      held.holdForMoment(client, routes.applied().present());
      return Outcome.HELD;
    } catch (RuntimeException e) {
      logger.error("command failed: {}", spec, e);
      reply = answers.begin(client);
      reply.error(ErrorReplies.INTERNAL);
    }
    client.connection().state().resolved(null);
    long nanos = System.nanoTime() - begin;
    String error = answers.errorWord();
    meter.ran(spec, arguments, client, nanos, error);
    if (!client.isSilent()) {
      answers.sendBegun(client);
    }
    if (argumentBytes.length > 1 << 20) {
      argumentBytes = new byte[512];
    }
    return Outcome.TAKEN;
  }

  /**
   * Whether a command must wait until all before it are answered, because messages do not wait for
   * replies: none may come before the reply to SUBSCRIBE, or in the wrong protocol after HELLO.
   */
  private static boolean mustComeAlone(DispatchedClient client, CommandSpec spec) {
    return client.lane() != Lane.NONE
        && (spec.has(CommandFlag.PUBSUB) || client.connection().state().subscriptions().isAny());
  }

  private Outcome reject(DispatchedClient client, CommandSpec spec, String message) {
    return answers.reject(client, spec, message);
  }

  private void decode(Request request) {
    long length = Arguments.maxEncodedBytes(request);
    if (argumentBytes.length < length) {
      argumentBytes = new byte[(int) Math.min(Integer.MAX_VALUE - 16, length * 2)];
    }
    Arguments.encode(request, argumentBytes, 0);
    arguments.decode(argumentBytes, 0);
  }

  // ---- Commands that came back ----

  /**
   * Dispatches a returned command again, with the client's original settings.
   *
   * @param isTooLate whether the command has kept coming back for the whole time that it may wait
   *     for a leader
   */
  Outcome dispatchAgain(DispatchedClient client, UnexecutedCommand command, boolean isTooLate) {
    if (!client.mayGoUnder(leadership.present().term(), this)) {
      return Outcome.HELD;
    }
    byte[] made = command.answer();
    CommandSpec spec = command.spec();
    Request request = command.request();
    if (made != null || spec == null || request == null) {
      if (LocalReplies.mustWait(client)) {
        return Outcome.HELD;
      }
      if (made != null) {
        answers.send(client, made, made.length);
      }
      return Outcome.TAKEN;
    }
    HistoryRead asked = command.past();
    return client
        .connection()
        .state()
        .as(
            command.database(),
            command.version(),
            !command.isSilent(),
            () -> {
              if (isTooLate) {
                return reject(client, spec, ErrorReplies.NOT_EXECUTED);
              }
              if (client.isWaitingForElements()) {
                return blocking.takeAgain(client, spec, request, this::route);
              }
              if (asked != null) {
                return past.read(client, asked);
              }
              return spec.action() instanceof ReadPast
                  ? past.at(client, spec, request)
                  : route(client, spec, request);
            });
  }

  void holdForRetry(DispatchedClient client) {
    held.holdForRetry(client);
  }

  void onReturning(int moreClients) {
    returningCount += moreClients;
  }

  // ---- Shutdown ----

  /**
   * Stops accepting commands from this node's clients, because the node is stopping. Any thread.
   */
  public void stopTaking() {
    isStopping = true;
  }

  /** Whether all commands that were taken are answered. */
  public boolean isIdle() {
    return backlog.bytes() == 0 && returningCount == 0;
  }

  LeaderWait leaderWait() {
    return leaderWait;
  }

  /** To be called regularly. Commands that have waited long enough for a leader fail. */
  public void onTick() {
    held.onTick();
  }
}
