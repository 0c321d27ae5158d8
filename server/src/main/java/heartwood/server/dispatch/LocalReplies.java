package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.InTransaction.Step;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.script.ScriptMentions;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.dispatch.client.ReplyQueue;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.NoResult;
import heartwood.server.report.CommandMeter;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.Refusal;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends the replies that an event loop makes itself: errors, and replies to commands about the
 * connection. Each waits for its turn in the client's {@link ReplyQueue}. Confined to the loop.
 */
final class LocalReplies {
  private static final Pattern BEFORE_LOGIN = Pattern.compile("ping|command|client");

  private static final int OK_BYTES = "+OK\r\n".length();

  private final ReplyScratch scratch;
  private final PendingBytes backlog;
  private final CommandObserver observer;
  private final RecentScripts recentScripts;

  LocalReplies(
      ReplyScratch scratch,
      PendingBytes backlog,
      CommandObserver observer,
      RecentScripts recentScripts) {
    this.scratch = scratch;
    this.backlog = backlog;
    this.observer = observer;
    this.recentScripts = recentScripts;
  }

  /**
   * Whether a command that this loop answers must wait for the client's earlier commands. No
   * command runs after an unanswered blocking one, WAIT or REWIND. And the error for a resent
   * command belongs in the middle of the reply queue, so it waits until it is first.
   */
  static boolean mustWait(DispatchedClient client) {
    return client.awaitsReplies()
        && (client.lane() == Lane.WAIT || client.isBlocked() || client.inFlight().hasReturned());
  }

  /** Begins a reply, to be sent by {@link #sendBegun}. */
  ReplySink begin(DispatchedClient client) {
    return scratch.begin(client);
  }

  /** Reports a command to the observer, with the reply that is in the buffer. */
  void ran(DispatchedClient client, CommandSpec spec, Arguments args, long nanos) {
    String error = CommandMeter.errorWord(scratch.bytes(), 0, scratch.length());
    observer.ran(spec, args, client, client.database(), nanos, error, scratch.length());
  }

  boolean isBegunAnError() {
    return CommandMeter.errorWord(scratch.bytes(), 0, scratch.length()) != null;
  }

  void sendBegun(DispatchedClient client) {
    send(client, scratch.bytes(), scratch.length());
  }

  void send(DispatchedClient client, byte[] bytes, int length) {
    client.replies().add(bytes, length, backlog);
  }

  /**
   * Runs an action once the client's earlier commands are answered, and sends the reply that it
   * writes after {@link #begin}.
   */
  void sendLate(DispatchedClient client, Runnable action) {
    client
        .replies()
        .addLate(
            () -> {
              action.run();
              return Arrays.copyOf(scratch.bytes(), scratch.length());
            },
            backlog);
  }

  /** Returns a copy of the current reply, to be sent as part of another reply. */
  byte[] takeBegun(DispatchedClient client) {
    return client.tryHoldReply(scratch.length())
        ? Arrays.copyOf(scratch.bytes(), scratch.length())
        : ErrorReplies.noReplyMemory();
  }

  Outcome ok(DispatchedClient client) {
    return simple(client, "OK");
  }

  /**
   * Replies OK to a command that the dispatcher has run itself. The caller has checked {@link
   * #mustWait}.
   */
  Outcome ok(DispatchedClient client, CommandSpec spec, Request request) {
    observer.ran(spec, Arguments.from(request), client, client.database(), 0, null, OK_BYTES);
    return ok(client);
  }

  /**
   * Replies with an error to a command that the dispatcher has run itself. The command counts as
   * failed, and MONITOR shows it. The caller has checked {@link #mustWait}.
   */
  Outcome fail(DispatchedClient client, CommandSpec spec, Request request, String message) {
    begin(client).error(message);
    return endBegun(client, spec, request);
  }

  /** Answers a command that would usually go to the leader. */
  Outcome answer(
      DispatchedClient client, CommandSpec spec, Request request, Consumer<ReplySink> reply) {
    if (mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    reply.accept(begin(client));
    return endBegun(client, spec, request);
  }

  private Outcome endBegun(DispatchedClient client, CommandSpec spec, Request request) {
    ran(client, spec, Arguments.from(request), 0);
    if (!client.isSilent()) {
      sendBegun(client);
    }
    return Outcome.TAKEN;
  }

  /** Replies that the command was queued for EXEC. */
  Outcome queued(DispatchedClient client) {
    return simple(client, "QUEUED");
  }

  private Outcome simple(DispatchedClient client, String word) {
    if (mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    if (!client.isSilent()) {
      begin(client).simpleString(word);
      sendBegun(client);
    }
    return Outcome.TAKEN;
  }

  /** Answers with an error that counts for no command. */
  Outcome error(DispatchedClient client, String message) {
    return reject(client, null, message);
  }

  /**
   * Refuses a command that the client's port does not know.
   *
   * @param ofData the full command table, which the Sentinel port does not use
   */
  Outcome unknown(DispatchedClient client, Request request, CommandTable ofData) {
    if (mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    CommandTable commands = client.commands(ofData);
    boolean isAuthenticated = client.state().isAuthenticated();
    String message = isAuthenticated ? commands.unknown(request) : ErrorReplies.NO_AUTH;
    observer.rejectedAsUnknown(request, ofData.called(request), client, message);
    // Redis' Sentinel lacks the commands on data too.
    if (isAuthenticated && commands == ofData) {
      observer.unknown(request, client);
    }
    return sendError(client, message);
  }

  /** Returns a forwarded command to its node, once the client's earlier commands are answered. */
  Outcome giveBack(DispatchedClient forwarded, CommandSpec spec) {
    if (forwarded.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    observer.returned(spec, forwarded, ErrorReplies.NOT_EXECUTED);
    forwarded.write(NoResult.NOT_EXECUTED, 1);
    return Outcome.TAKEN;
  }

  /** Rejects a request that was not admitted. EXEC then aborts the open transaction, if any. */
  Outcome rejectAndAbort(DispatchedClient client, CommandSpec spec, String error) {
    if (!isExec(spec)) {
      client.transaction().spoil();
      return reject(client, spec, error);
    }
    String reason = error.startsWith("ERR ") ? error.substring(4) : error;
    return rejectExec(client, spec, "EXECABORT Transaction discarded because of: " + reason);
  }

  /** Replies LOADING. EXEC gets the plain error too, because clients do not retry EXECABORT. */
  Outcome rejectWhileLoading(DispatchedClient client, CommandSpec spec) {
    return isExec(spec)
        ? rejectExec(client, spec, CurrentState.LOADING)
        : rejectAndAbort(client, spec, CurrentState.LOADING);
  }

  private static boolean isExec(CommandSpec spec) {
    return spec.action() instanceof InTransaction action && action.step() == Step.EXEC;
  }

  /** Rejects EXEC, and discards its transaction. */
  Outcome rejectExec(DispatchedClient client, CommandSpec exec, String error) {
    if (mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    client.endTransaction();
    return reject(client, exec, error);
  }

  /**
   * Rejects a valid command that may succeed later. The texts of its scripts are cached, because
   * clients such as ioredis send a text once for each connection, even if it was refused.
   */
  Outcome rejectForRetry(DispatchedClient client, CommandSpec spec, Request request, String error) {
    if (ScriptMentions.arePossibleIn(spec)) {
      ScriptMentions.forEachText(
          spec, request, eval -> ScriptMentions.cacheText(eval, recentScripts));
    }
    return reject(client, spec, error);
  }

  /** Answers with an error, and counts the command as rejected. */
  Outcome reject(DispatchedClient client, @Nullable CommandSpec spec, String message) {
    if (mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    observer.rejected(spec, client, message);
    if (message.equals(ErrorReplies.TOO_LARGE)) {
      observer.onOversized(client);
    }
    // Probes and handshakes send these before a login, and then go on.
    if (message.equals(ErrorReplies.NO_AUTH)
        && spec != null
        && !BEFORE_LOGIN.matcher(spec.name()).lookingAt()) {
      observer.incidents().refusals().add(Refusal.NOAUTH, client.address(), null, "");
    }
    return sendError(client, message);
  }

  private Outcome sendError(DispatchedClient client, String message) {
    // If this refuses an internal query, the client's command ends too.
    client.query().end();
    if (!client.isSilent()) {
      begin(client).error(message);
      sendBegun(client);
    }
    return Outcome.TAKEN;
  }
}
