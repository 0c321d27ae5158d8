package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.ChangeUsers;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.HeldException;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Moment;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.UserWrites;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.UserState;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ACL SETUSER, DELUSER and LOAD. The client's command is held while an internal command without
 * passwords goes through the log, and then while the other nodes confirm it. Confined to an event
 * loop.
 */
record UserChangeRoute(
    CommandTable table,
    Logins logins,
    LeaderWait leaderWait,
    LocalReplies localReplies,
    CommandSender sender) {
  private static final Logger logger = LoggerFactory.getLogger(UserChangeRoute.class);

  private static final long CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Sends the change, and replies once all nodes confirm it. Called again while it is held. */
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    UserState state = client.userState();
    if (state.changeResult == null) {
      state.changeResult = client.query().end();
    }
    EncodedReply result = state.changeResult;
    return result == null ? send(client, spec, request) : finish(client, spec, result);
  }

  /**
   * Forgets a finished change. Called after each request, because admission may refuse a held
   * change.
   */
  void onTaken(DispatchedClient client) {
    UserState state = client.userState();
    if (state.change != null) {
      state.change = null;
      state.changeResult = null;
      state.endWait();
      AccessCheck.maybeDisconnect(client, logins); // The client may have changed its own user.
    }
  }

  private Outcome send(DispatchedClient client, CommandSpec spec, Request request) {
    Moment frozenAt = client.state().frozenAt();
    if (frozenAt != null) {
      return localReplies.reject(client, spec, ErrorReplies.frozen(frozenAt, spec));
    }
    ChangeUsers action = (ChangeUsers) spec.action();
    Arguments change = client.userState().change;
    try {
      if (change == null) {
        change = action.change().prepare(Arguments.from(request), client.connection());
        client.userState().change = change;
      }
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    } catch (HeldException later) {
      return Outcome.AWAITS_PROGRESS;
    }
    return sender.ask(client, table.get(action.logged()), change);
  }

  /**
   * Logs the users of the configuration file if the cluster has none yet. It is an internal query
   * before a client's command, so a follower can send it too. Returns null when the users are
   * applied.
   */
  @Nullable Outcome initialize(DispatchedClient client, CommandSpec spec) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    EncodedReply result = client.query().end();
    client.userState().isInitializing = false;
    if (result != null) {
      String error = result.error();
      // NOPERM shows that another client has logged the users first.
      return error == null || error.startsWith("NOPERM")
          ? null
          : localReplies.reject(client, spec, error);
    }
    Arguments load = UserWrites.loadRequest(logins.spread().configuredUsers(), true, logins);
    Outcome outcome = sender.ask(client, table.get(InternalCommand.LOAD_USERS), load);
    client.userState().isInitializing = client.query().isOpen();
    return outcome;
  }

  private Outcome finish(DispatchedClient client, CommandSpec spec, EncodedReply result) {
    EncodedReply reply = result;
    if (result.isArray()) {
      List<EncodedReply> parts = result.elements();
      reply = parts.get(1);
      if (!logins.spread().isConfirmed(parts.get(0).integer())) {
        if (client.userState().waitNanos(leaderWait.nowNanos()) < CONFIRMATION_NANOS) {
          return Outcome.AWAITS_PROGRESS;
        }
        logger.warn("change of users not confirmed by all nodes in time command={}", spec);
      }
    }
    if (!client.isSilent()) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      reply.writeTo(bytes);
      localReplies.send(client, bytes.toByteArray(), bytes.size());
    }
    return Outcome.TAKEN;
  }
}
