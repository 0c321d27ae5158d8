package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandAction.Once;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Dispatcher;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.dispatch.client.RecentReplies;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.report.CommandObserver;
import org.jspecify.annotations.Nullable;

/**
 * The entrance for the requests of an event loop's clients. A request passes the {@link Admission},
 * and then the {@link Router} sends it along its {@link Route}. Either may hold it instead, and
 * {@link HeldClients} then arranges that it is offered again. Confined to the loop.
 */
public final class LoopDispatcher implements Dispatcher {
  private final CommandEngine engine;
  private final CommandTable table;
  private final AppliedView applied;
  private final LeadershipView leadership;
  private final PendingBytes pendingBytes;
  private final RecentReplies recentReplies;
  private final LocalReplies localReplies;
  private final HeldClients held;
  private final PauseCheck pauses;
  private final Admission admission;
  private final Router router;

  /** How many clients have commands that came back and must be sent again. */
  private int returningCount;

  LoopDispatcher(
      CommandEngine engine,
      LoopThreads threads,
      Forwarding forwarding,
      ReplyScratch scratch,
      PendingBytes pendingBytes) {
    this.engine = engine;
    this.pendingBytes = pendingBytes;
    table = engine.table();
    applied = engine.state().applied();
    leadership = engine.leadership();
    recentReplies = new RecentReplies(engine.leaderWait()::nowNanos);
    localReplies =
        new LocalReplies(scratch, pendingBytes, engine.observer(), engine.state().recentScripts());
    held = new HeldClients(threads.loop(), engine.leader(), applied);
    router = new Router(engine, threads, forwarding, localReplies, pendingBytes);
    pauses = new PauseCheck(engine.pause(), engine.drain(), table, leadership, engine.exemptions());
    admission =
        new Admission(
            table,
            applied,
            pendingBytes,
            new AccessCheck(
                engine.logins(), applied, engine.leaderWait(), localReplies, router.userChanges),
            new VersionCheck(applied, engine.leader(), localReplies),
            pauses,
            localReplies);
  }

  /** Takes a decoded request of a client, or holds it: then the client is woken later. */
  public Outcome dispatch(DispatchedClient client, Request request) {
    AppliedView.Point reached = applied.present();
    Outcome outcome = holdClient(client);
    if (outcome == null) {
      client.state().beginCommand();
      int unansweredBefore = client.unansweredCount();
      CommandSpec spec = client.called(client.commands(table), request);
      outcome = admitAndRoute(client, spec, request);
      endCommand(client, spec, outcome, unansweredBefore);
    }
    return held.register(client, outcome, reached);
  }

  /** Returns why the client's next request must wait, whatever it is, or null. */
  private @Nullable Outcome holdClient(DispatchedClient client) {
    if (client.isGone()) {
      // The command never runs. After a broken link, the client's node may send it again.
      return Outcome.AWAITS_CLOSE;
    } else if (admission.isClosedTo(client)) {
      return Outcome.AWAITS_CLOSE;
    }
    return admission.mustHold(client) || !mayGoToCurrentLeader(client)
        ? Outcome.AWAITS_REPLIES
        : null;
  }

  private boolean mayGoToCurrentLeader(DispatchedClient client) {
    return client.inFlight().maySendInTerm(leadership.present().term(), this);
  }

  private Outcome admitAndRoute(
      DispatchedClient client, @Nullable CommandSpec called, Request request) {
    Outcome refused = admission.refuse(client, called, request);
    if (refused != null) {
      return refused;
    }
    CommandSpec spec = requireNonNull(called);
    Request command = request;
    if (spec.action() instanceof Once) { // The command inside passes all checks again.
      Request inner = OnceRequest.commandOf(request);
      CommandSpec innerSpec = table.lookup(inner);
      refused = admission.refuse(client, innerSpec, inner);
      if (refused != null) {
        return refused;
      }
      spec = requireNonNull(innerSpec);
      try {
        command = OncePrefix.remove(client, spec, request);
      } catch (CommandException e) {
        return localReplies.rejectAndAbort(client, spec, e.reply());
      }
    }
    client.onCommand(spec);
    client.receivesAllKeys =
        spec.has(CommandTrait.STARTS_PUSHES) && spec.has(CommandTrait.READS_ALL_KEYS);
    Outcome stopped = admission.holdOrGiveBack(client, spec, command);
    return stopped != null ? stopped : router.route(client, spec, command);
  }

  /** Drops what the client has kept for its request, unless that is held and will come again. */
  private void endCommand(
      DispatchedClient client, @Nullable CommandSpec spec, Outcome outcome, int unansweredBefore) {
    if (outcome.isHeld()) {
      client.state().holdCommand();
      client.inFlight().endCommand();
      return;
    }
    if (client.unansweredCount() > unansweredBefore) {
      client.inFlight().onTaken();
    }
    client.inFlight().endCommand();
    router.onTaken(client, spec);
    client.scriptLookup = null;
    client.heldWork().drop();
    client.query().end(); // With an unused result, later commands would count as already admitted.
    client.onCommandEnded();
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

  /** To be called regularly. Commands that have waited long enough for a leader fail. */
  public void onTick() {
    held.onTick();
  }

  // ---- Blocked clients ----

  /**
   * Ends a client's wait, with an error or as if it had timed out. Returns false if the client is
   * not waiting. If a reply is already in flight, the client still gets that. Any thread.
   */
  public boolean tryUnblock(DispatchedClient client, boolean withError) {
    return router.blocking.tryUnblock(client, withError);
  }

  @Override
  public void onWaiterLeft(DispatchedClient client) {
    engine.destinations().onWaiterLeft(client);
  }

  // ---- Commands that came back ----

  @Override
  public Outcome dispatchAgain(
      DispatchedClient client, UnexecutedCommand command, boolean isTooLate) {
    AppliedView.Point reached = applied.present();
    if (pauses.holdsAgain(client, command)) {
      return held.register(client, Outcome.AWAITS_TICK, reached);
    }
    Outcome outcome =
        mayGoToCurrentLeader(client)
            ? router.routeAgain(client, command, isTooLate)
            : Outcome.AWAITS_REPLIES;
    client.ensure(
        outcome != Outcome.AWAITS_REPLIES || client.awaitsReplies(),
        "a reply will wake the returned command");
    return held.register(client, outcome, reached);
  }

  @Override
  public void holdForTick(DispatchedClient client) {
    held.register(client, Outcome.AWAITS_TICK, applied.present());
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

  // ---- What connections need of the loop and the node. Any thread may call these. ----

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
    return engine.leaderWait();
  }

  public CommandObserver observer() {
    return engine.observer();
  }

  public Logins logins() {
    return engine.logins();
  }

  public RecentScripts recentScripts() {
    return engine.state().recentScripts();
  }

  /** The memory that every member can afford for one command. */
  public long budgetBytes() {
    return applied.budgetBytes();
  }
}
