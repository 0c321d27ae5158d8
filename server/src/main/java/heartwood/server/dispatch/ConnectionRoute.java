package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.HeldException;
import heartwood.engine.command.Moment;
import heartwood.engine.command.MomentFinder;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.Rights;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands about the connection and the node on the client's event loop. Confined to it.
 */
record ConnectionRoute(
    Users users,
    SendCheck sendCheck,
    LocalReplies localReplies,
    HistoryReadRoute historyReads,
    LongAdder internalErrors) {
  private static final Logger logger = LoggerFactory.getLogger(ConnectionRoute.class);

  /** SUBSCRIBE and similar commands run in slices if they have more names than this. */
  private static final int NAMES_A_SLICE = 4000;

  private static final int MAX_SLICES = 64;

  /** Runs a command and sends its reply, after resolving the moment that it names. */
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    if (spec.has(CommandTrait.ENDS_TRANSACTION)) {
      client.endTransaction();
    }
    if (LocalReplies.mustWait(client) || mustComeAlone(client, spec)) {
      return Outcome.AWAITS_REPLIES;
    }
    Outcome refused = sendCheck.refuseCrossSlot(client, spec, request);
    if (refused != null) {
      return refused;
    }
    if (spec.has(CommandFlag.PUBSUB) && request.count() > NAMES_A_SLICE + 1) {
      return takeSlice(client, spec, request);
    }
    if (spec.has(CommandTrait.RUNS_LATE) && client.awaitsReplies() && !client.isSilent()) {
      Arguments kept = Arguments.copyOf(request);
      localReplies.sendLate(client, () -> runNow(client, spec, kept));
      return Outcome.TAKEN;
    }
    Arguments args = Arguments.from(request);
    try {
      MomentFinder finder = ((OnConnection) spec.action()).moment();
      Moment moment = finder == null ? null : finder.find(args, client.connection());
      if (moment != null) {
        EncodedReply result = client.query().end();
        if (result == null) {
          return historyReads.ask(client, moment);
        }
        String error = result.error();
        if (error != null) {
          return localReplies.reject(client, spec, error);
        }
        List<EncodedReply> found = result.elements();
        client
            .state()
            .resolved(new Moment.Resolved(found.get(0).integer(), found.get(1).integer()));
      }
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    if (!tryRun(client, spec, args)) {
      return Outcome.AWAITS_PROGRESS;
    }
    // Confirmations of subscriptions are pushes, which CLIENT REPLY does not switch off.
    if (!client.isSilent() || (spec.has(CommandFlag.PUBSUB) && !localReplies.isBegunAnError())) {
      localReplies.sendBegun(client);
    }
    return Outcome.TAKEN;
  }

  /**
   * Runs a command such as SUBSCRIBE for its next slice of names, and lets the loop serve other
   * clients until the next tick. Each name has a reply of its own, so the replies stay the same.
   */
  private Outcome takeSlice(DispatchedClient client, CommandSpec spec, Request request) {
    int[] next = client.heldWork().beginOnce(() -> new int[] {1});
    int count =
        Math.min(request.count() - next[0], Math.max(NAMES_A_SLICE, request.count() / MAX_SLICES));
    byte[][] words = new byte[1 + count][];
    Arrays.setAll(words, i -> Arguments.bytesOf(request, i == 0 ? 0 : next[0] + i - 1));
    next[0] += count;
    runNow(client, spec, Arguments.of(words));
    boolean hasFailed = localReplies.isBegunAnError();
    if (!hasFailed || !client.isSilent()) {
      localReplies.sendBegun(client);
    }
    return hasFailed || next[0] == request.count() ? Outcome.TAKEN : Outcome.AWAITS_TICK;
  }

  private void runNow(DispatchedClient client, CommandSpec spec, Arguments args) {
    client.ensure(tryRun(client, spec, args), "the command is never held");
  }

  /**
   * Like {@link #tryRun}, for a command that was queued while its user may have had more rights.
   */
  boolean tryRunQueued(DispatchedClient client, CommandSpec spec, Arguments args) {
    return !mayRunQueued(client, args) || tryRun(client, spec, args);
  }

  /**
   * Whether the client's user may run a queued command. If not, the error is in the buffer of
   * {@link LocalReplies}.
   */
  boolean mayRunQueued(DispatchedClient client, Arguments args) {
    String denial = users.rightsOf(client.userNumber(), client).refusal(args, Rights.Place.MULTI);
    if (denial != null) {
      localReplies.begin(client).error(denial);
    }
    return denial == null;
  }

  /**
   * Runs a queued command that never waits, and whose effect the caller undoes. If it fails, this
   * returns false, and the error is in the buffer of {@link LocalReplies}. Only a failure is
   * reported to the observer.
   */
  boolean tryOut(DispatchedClient client, CommandSpec spec, Arguments args) {
    if (!mayRunQueued(client, args)) {
      return false;
    }
    spec.run(args, client.connection(), localReplies.begin(client));
    boolean hasFailed = localReplies.isBegunAnError();
    if (hasFailed) {
      localReplies.ran(client, spec, args, 0);
    }
    return !hasFailed;
  }

  /**
   * Runs a command, and leaves its reply unsent in the buffer of {@link LocalReplies}. Returns
   * false if the command must wait for work on another thread.
   */
  boolean tryRun(DispatchedClient client, CommandSpec spec, Arguments args) {
    long begin = System.nanoTime();
    try {
      spec.run(args, client.connection(), localReplies.begin(client));
    } catch (HeldException later) {
      return false;
    } catch (RuntimeException e) {
      logger.error("command failed command={}", spec, e);
      internalErrors.increment();
      localReplies.begin(client).error(ErrorReplies.INTERNAL);
    }
    client.state().resolved(null);
    localReplies.ran(client, spec, args, System.nanoTime() - begin);
    return true;
  }

  /**
   * Whether a command must wait until all before it are answered, because it could miss their
   * effects or change their results. A subscriber's commands always wait, to keep their order with
   * its messages.
   */
  private static boolean mustComeAlone(DispatchedClient client, CommandSpec spec) {
    boolean mayPass = spec.has(CommandTrait.RUNS_EARLY) || spec.has(CommandTrait.RUNS_LATE);
    return client.awaitsReplies() && (!mayPass || client.state().subscriptions().isAny());
  }
}
