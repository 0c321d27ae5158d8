package heartwood.server.dispatch;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.InTransaction.Step;
import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.raft.message.Member;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.Transaction;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.apply.AppliedView;
import org.jspecify.annotations.Nullable;

/**
 * MULTI, DISCARD, WATCH, TIMELINE WATCH and UNWATCH, and the commands that are queued between MULTI
 * and EXEC. Confined to an event loop.
 *
 * <p>{@link ExecPath} runs them when EXEC arrives.
 */
final class TransactionPath {
  /** Sends a command on its way. */
  interface Route {
    Outcome take(DispatchedClient client, CommandSpec spec, Request request);

    /**
     * Sends an internal query. The client's command is held, and finds the answer when it is
     * dispatched again.
     */
    default Outcome ask(DispatchedClient client, CommandSpec spec, Request request) {
      if (client.awaitsReplies()) {
        return Outcome.AWAITS_REPLIES;
      }
      client.query().begin();
      Outcome outcome = take(client, spec, request);
      if (client.awaitsReplies()) {
        return Outcome.AWAITS_REPLIES; // The query is in flight.
      }
      client.query().end();
      return outcome; // The question was refused, or waits for a leader.
    }
  }

  static final String ABORTED = "EXECABORT Transaction discarded because of previous errors.";

  private static final String WATCH_FAILED =
      "EXECABORT Transaction discarded because TIMELINE WATCH has failed.";

  private final CommandSpec versions;
  private final CommandSpec versionsSince;
  private final LocalReplies localReplies;
  private final FreeSpace space;
  private final SlotRules slots;
  private final LeadershipView leadership;
  private final KeptMemory memory;
  private final AppliedView applied;
  private final Route route;
  private final ExecPath exec;

  TransactionPath(
      CommandTable table,
      FreeSpace space,
      AppliedView applied,
      LeadershipView leadership,
      SlotRules slots,
      LocalReplies localReplies,
      ExecPath exec,
      KeptMemory memory,
      Route route) {
    this.versions = TransactionCommands.of(table).versions();
    this.versionsSince = table.get(InternalCommand.WATCH_VERSIONS_SINCE);
    this.space = space;
    this.applied = applied;
    this.leadership = leadership;
    this.slots = slots;
    this.localReplies = localReplies;
    this.memory = memory;
    this.route = route;
    this.exec = exec;
  }

  /** Takes MULTI, EXEC, DISCARD, WATCH or UNWATCH, and what comes between MULTI and EXEC. */
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    Outcome outcome =
        spec.action() instanceof InTransaction action
            ? step(client, spec, action.step(), request)
            : queue(client, spec, request);
    Transaction transaction = client.transaction();
    client
        .state()
        .transaction(
            transaction.isOpen() ? transaction.commands().size() : ClientState.NO_TRANSACTION,
            transaction.watchedCount());
    return outcome;
  }

  /** Called after each command that was taken, wherever it may have been refused. */
  void onTaken(DispatchedClient client, @Nullable CommandSpec spec) {
    if (spec != null
        && spec.action() instanceof InTransaction action
        && action.step() == Step.WATCH_SINCE) {
      client.transaction().endWatchSince();
    }
  }

  /** The client drops its transaction. */
  void end(DispatchedClient client) {
    client.transaction().end();
    client.state().transaction(ClientState.NO_TRANSACTION, 0);
  }

  private Outcome step(DispatchedClient client, CommandSpec spec, Step step, Request request) {
    Transaction transaction = client.transaction();
    if (step == Step.EXEC && transaction.isOpen() && !transaction.isSpoiled()) {
      if (transaction.hasFailedWatch()) {
        return refuseWhole(client, spec, WATCH_FAILED);
      }
      return transaction.hasSeveralSlots() && !slots.mayDiffer()
          ? refuseWhole(client, spec, slots.crossSlotError(client))
          : exec.take(client, spec, OnceRequest.tokenOf(request));
    }
    if (LocalReplies.mustWait(client)) {
      // These commands take effect at once, so they must not run twice.
      return Outcome.AWAITS_REPLIES;
    }
    Moment frozenAt = client.state().frozenAt();
    if (frozenAt != null
        && (step == Step.MULTI || step == Step.WATCH || step == Step.WATCH_SINCE)) {
      return localReplies.reject(client, spec, ErrorReplies.frozen(frozenAt, spec));
    }
    return switch (step) {
      case MULTI -> {
        if (transaction.isOpen()) {
          yield localReplies.fail(client, spec, request, "ERR MULTI calls can not be nested");
        }
        transaction.begin();
        yield localReplies.ok(client, spec, request);
      }
      case EXEC -> {
        if (!transaction.isSpoiled()) {
          yield localReplies.fail(client, spec, request, "ERR EXEC without MULTI");
        }
        transaction.end();
        yield localReplies.fail(client, spec, request, ABORTED);
      }
      case DISCARD -> {
        if (!transaction.isOpen()) {
          yield localReplies.fail(client, spec, request, "ERR DISCARD without MULTI");
        }
        transaction.end();
        yield localReplies.ok(client, spec, request);
      }
      case WATCH, WATCH_SINCE ->
          transaction.isOpen()
              ? localReplies.fail(client, spec, request, "ERR WATCH inside MULTI is not allowed")
              : watch(client, spec, step == Step.WATCH_SINCE, request);
      case UNWATCH -> {
        if (transaction.isOpen()) {
          yield queue(client, spec, request);
        }
        transaction.unwatch();
        yield localReplies.ok(client, spec, request);
      }
    };
  }

  /** Refuses any command before it begins. A refused EXEC ends its transaction. */
  Outcome refuse(DispatchedClient client, CommandSpec spec, String refusal) {
    boolean isExec = spec.action() instanceof InTransaction action && action.step() == Step.EXEC;
    if (!isExec) {
      client.transaction().spoil();
      return localReplies.reject(client, spec, refusal);
    }
    String reason = refusal.startsWith("ERR ") ? refusal.substring(4) : refusal;
    return refuseWhole(client, spec, "EXECABORT Transaction discarded because of: " + reason);
  }

  /** EXEC gets the plain error too, because clients do not retry EXECABORT. */
  Outcome refuseWhileLoading(DispatchedClient client, CommandSpec spec) {
    return spec.action() instanceof InTransaction action && action.step() == Step.EXEC
        ? refuseWhole(client, spec, CurrentState.LOADING)
        : refuse(client, spec, CurrentState.LOADING);
  }

  private Outcome refuseWhole(DispatchedClient client, CommandSpec exec, String error) {
    if (LocalReplies.mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    end(client);
    return localReplies.reject(client, exec, error);
  }

  // ---- WATCH ----

  /** Asks for the marks of the keys first. Meanwhile the command is held. */
  private Outcome watch(
      DispatchedClient client, CommandSpec spec, boolean isSince, Request request) {
    EncodedReply result = client.query().end();
    if (result == null) {
      String refusal = refusalOfBytes(client, request);
      if (refusal == null) {
        refusal = redirection(client, spec, slotOf(client, spec, request));
      }
      return refusal == null
          ? route.ask(client, isSince ? versionsSince : versions, request)
          : localReplies.reject(client, spec, refusal);
    }
    String error = result.error();
    if (error != null) {
      return localReplies.reject(client, spec, error);
    }
    if (!client.transaction().tryWatch(client.database(), request, result, memory)) {
      return localReplies.reject(client, spec, ErrorReplies.TRANSACTIONS_FULL);
    }
    if (isSince) {
      client.transaction().onWatchedSince();
    }
    return localReplies.ok(client);
  }

  // ---- The queue ----

  /** Queues a command, or refuses it and with it the whole transaction. */
  private Outcome queue(DispatchedClient client, CommandSpec spec, Request request) {
    if (LocalReplies.mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    int slot = slotOf(client, spec, request);
    String refusal = refusal(client, spec, request, slot);
    if (refusal == null && !client.transaction().tryAdd(spec, request, slot, memory)) {
      refusal = ErrorReplies.TRANSACTIONS_FULL;
    }
    if (refusal != null) {
      client.transaction().spoil();
      return localReplies.reject(client, spec, refusal);
    }

    return localReplies.queued(client);
  }

  private @Nullable String refusal(
      DispatchedClient client, CommandSpec spec, Request request, int slot) {
    if (!mayBeQueued(spec)) {
      return "ERR Command not allowed inside a transaction";
    }
    String refusal = refusalOfBytes(client, request);
    if (refusal == null) {
      refusal = redirection(client, spec, slot);
    }
    boolean isWriteHere = leadership.present().isSelf() && spec.isWrite();
    return refusal == null && isWriteHere
        ? space.refusal(spec, request, client.transaction().bytes())
        : refusal;
  }

  /** The error if a request would make the transaction too large for a log entry. */
  private @Nullable String refusalOfBytes(DispatchedClient client, Request request) {
    long bytes = client.transaction().bytes() + CommandBatch.commandBytes(request);
    return bytes > applied.maxCommandBytes() ? ErrorReplies.TOO_LARGE : null;
  }

  /** The slot of a command's keys. Slots do not apply to clients of the proxy port. */
  private int slotOf(DispatchedClient client, CommandSpec spec, Request request) {
    return client.isProxied() ? SlotRules.NONE : slots.commonSlot(spec, request);
  }

  /**
   * The MOVED or CROSSSLOT error for a client of the redirect port, or null if this node can accept
   * the command.
   */
  private @Nullable String redirection(DispatchedClient client, CommandSpec spec, int slot) {
    if (slot == SlotRules.CROSS) {
      return slots.crossSlotError(client);
    }
    Leadership present = leadership.present();
    Member otherLeader = present.isSelf() ? null : present.leader();
    boolean isForAnyNode =
        spec.action() instanceof PubSub || (client.isReadOnly() && spec.isRead());
    return otherLeader != null && slot >= 0 && client.followsRedirects() && !isForAnyNode
        ? ErrorReplies.moved(slot, otherLeader)
        : null;
  }

  private static boolean mayBeQueued(CommandSpec spec) {
    CommandAction action = spec.action();
    boolean isPlain =
        action instanceof CommandAction.OnKeyspace
            || action instanceof InTransaction
            || action instanceof CommandAction.AwaitNodes
            || spec.has(CommandTrait.LOGS_IN) // It fails at EXEC if it names a moment.
            || (action instanceof CommandAction.OnConnection about && about.moment() == null);
    return isPlain && !spec.has(CommandFlag.NO_MULTI);
  }
}
