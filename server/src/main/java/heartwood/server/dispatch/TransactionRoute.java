package heartwood.server.dispatch;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.InTransaction.Step;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * MULTI, DISCARD, WATCH, TIMELINE WATCH and UNWATCH, and the commands that are queued between MULTI
 * and EXEC. Confined to an event loop.
 *
 * <p>{@link Exec} runs them when EXEC arrives.
 */
record TransactionRoute(
    CommandTable table,
    QueueingCheck check,
    LocalReplies localReplies,
    Exec exec,
    KeptMemory memory,
    CommandSender sender) {
  static final String ABORTED = "EXECABORT Transaction discarded because of previous errors.";

  private static final String WATCH_FAILED =
      "EXECABORT Transaction discarded because TIMELINE WATCH has failed.";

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

  /**
   * Records whether a TIMELINE WATCH has failed. Called after each request, because admission may
   * have refused it.
   */
  void onTaken(DispatchedClient client, @Nullable CommandSpec spec) {
    if (spec != null
        && spec.action() instanceof InTransaction action
        && action.step() == Step.WATCH_SINCE) {
      client.transaction().endWatchSince();
    }
  }

  private Outcome step(DispatchedClient client, CommandSpec spec, Step step, Request request) {
    Transaction transaction = client.transaction();
    if (step == Step.EXEC && transaction.isOpen() && !transaction.isSpoiled()) {
      if (transaction.hasFailedWatch()) {
        return localReplies.rejectExec(client, spec, WATCH_FAILED);
      }
      return transaction.hasSeveralSlots() && !check.slots().mayDiffer()
          ? localReplies.rejectExec(client, spec, check.slots().crossSlotError(client))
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

  // ---- WATCH ----

  /** Asks the leader for the versions of the keys, and holds the command until they arrive. */
  private Outcome watch(
      DispatchedClient client, CommandSpec spec, boolean isSince, Request request) {
    EncodedReply result = client.query().end();
    if (result == null) {
      String refusal = check.refusalOfWatch(client, spec, request);
      CommandSpec query =
          isSince
              ? table.get(InternalCommand.WATCH_VERSIONS_SINCE)
              : TransactionCommands.of(table).versions();
      return refusal == null
          ? sender.ask(client, query, request)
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
    int slot = check.slotOf(client, spec, request);
    String refusal = check.refusal(client, spec, request, slot);
    if (refusal == null && !client.transaction().tryAdd(spec, request, slot, memory)) {
      refusal = ErrorReplies.TRANSACTIONS_FULL;
    }
    if (refusal != null) {
      client.transaction().spoil();
      return localReplies.reject(client, spec, refusal);
    }

    return localReplies.queued(client);
  }
}
