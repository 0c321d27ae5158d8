package heartwood.server.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction.AwaitNodes;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.Login;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.RollbackOnError;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.transaction.QueuedCommand;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.resp.EncodedReply;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.Transaction;
import heartwood.server.replication.apply.AppliedView;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * EXEC: sends all queued commands on the keyspace as one command. Confined to an event loop.
 *
 * <p>Commands about the connection run here, once the others have run. So SELECT or CONFIG SET has
 * no effect if a watched key has changed, or if the transaction was not executed. Only a
 * transaction that has such commands waits here for the replies of the others.
 *
 * <p>Later commands depend on SELECT, AUTH and HELLO. So these are tried beforehand, and then
 * undone.
 */
record Exec(
    TransactionCommands internal,
    LocalReplies localReplies,
    ConnectionRoute local,
    KeyTracking tracking,
    IntSupplier majorityFollowers,
    AppliedView applied,
    CommandSender sender) {
  private static final EncodedReply NO_REPLIES = new EncodedReply(RedisText.ascii("*0\r\n"), 0, 4);

  private static final String SCRIPT_AFTER_AUTH =
      "ERR A script cannot follow AUTH as another user inside a transaction";

  /**
   * Takes EXEC of a transaction without errors. Called again while it is held.
   *
   * @param token the token of {@code ONCE token EXEC}, or null
   */
  Outcome take(DispatchedClient client, CommandSpec exec, @Nullable OnceToken token) {
    Transaction transaction = client.transaction();
    if (transaction.tryBeginExec()) {
      plan(client, transaction);
    }
    boolean isAllOnKeyspace = transaction.commands().stream().allMatch(QueuedCommand::isOnKeyspace);
    Outcome outcome =
        isAllOnKeyspace
            ? send(client, transaction, token)
            : runBoth(client, exec, transaction, token);
    if (outcome == Outcome.TAKEN) {
      transaction.end();
    }
    return outcome;
  }

  /** Chooses the database of each command, and answers the commands that fail in advance. */
  private void plan(DispatchedClient client, Transaction transaction) {
    ClientState state = client.state();
    Login login = state.login();
    int database = state.database();
    RespVersion version = state.version();
    String name = state.name();
    client.mayUnsubscribeInExec = false;
    boolean hasFailed = false;
    for (QueuedCommand command : transaction.commands()) {
      CommandSpec spec = command.spec();
      command.database(state.database());
      client.mayUnsubscribeInExec |= !command.isOnKeyspace() && spec.has(CommandFlag.PUBSUB);
      boolean mayRun = true;
      if (isDependedOn(spec)) {
        mayRun = local.tryOut(client, spec, command.arguments());
      } else if (command.isOnKeyspace() && state.login().number() != login.number()) {
        mayRun = mayRunAfterAuth(client, command);
      }
      if (!mayRun) {
        byte[] refusal = localReplies.takeBegun(client);
        command.reply(refusal);
        if (command.isOnKeyspace() && !hasFailed) {
          hasFailed = true;
          maybeRollBack(transaction, spec, refusal);
        }
      }
    }
    state.logIn(login);
    state.database(database);
    state.version(version);
    state.name(name);
  }

  /**
   * Aborts the transaction if its writes must be rolled back on an error. A command that fails in
   * advance is never sent, so the engine would not see its error.
   */
  private void maybeRollBack(Transaction transaction, CommandSpec failed, byte[] refusal) {
    long setting = applied.sharedLimits().get(SharedLimit.ROLLBACK_ON_ERROR);
    if (RollbackOnError.ofStored(setting) == RollbackOnError.YES
        && transaction.commands().stream().anyMatch(each -> each.spec().writesOrPublishes())) {
      String error = requireNonNull(new EncodedReply(refusal, 0, refusal.length).error());
      byte[] reply = ("-" + RollbackOnError.execError(failed, error) + "\r\n").getBytes(UTF_8);
      transaction.result(new EncodedReply(reply, 0, reply.length));
    }
  }

  private static boolean isDependedOn(CommandSpec spec) {
    return spec.has(CommandTrait.SELECTS_DATABASE) || spec.has(CommandTrait.LOGS_IN);
  }

  /**
   * Whether a command may run after an AUTH inside its transaction. The log entry names only the
   * user who queued the transaction. So the new user's rights are checked here, which is not
   * possible for the calls of a script. If it may not, the error is in the buffer of {@link
   * LocalReplies}.
   */
  private boolean mayRunAfterAuth(DispatchedClient client, QueuedCommand command) {
    if (command.spec().has(CommandTrait.RUNS_SCRIPT)) {
      localReplies.begin(client).error(SCRIPT_AFTER_AUTH);
      return false;
    }
    return local.mayRunQueued(client, command.arguments());
  }

  private Outcome send(
      DispatchedClient client, Transaction transaction, @Nullable OnceToken token) {
    return sender.send(
        client, prepare(client, transaction, token), OnceRequest.of(token, transaction.request()));
  }

  /** Chooses the internal command that runs the transaction. */
  private CommandSpec prepare(
      DispatchedClient client, Transaction transaction, @Nullable OnceToken token) {
    boolean writesAny = token != null; // The token is stored, even if the commands only read.
    boolean addsAny = false;
    for (QueuedCommand command : transaction.commands()) {
      CommandSpec spec = command.spec();
      if (command.isSent()) {
        tracking.beforeCommand(client, spec, command.arguments());
      }
      // PUBLISH is not a write, but here its message is delivered through the log.
      writesAny |= spec.isWrite() || spec.action() instanceof PubSub;
      addsAny |= spec.mayAddData();
    }
    return addsAny ? internal.run() : writesAny ? internal.runFreeing() : internal.runReading();
  }

  private Outcome runBoth(
      DispatchedClient client,
      CommandSpec exec,
      Transaction transaction,
      @Nullable OnceToken token) {
    EncodedReply result = transaction.result();
    if (result == null) {
      boolean isAllHere =
          !transaction.hasWatched()
              && transaction.commands().stream().noneMatch(QueuedCommand::isSent);
      result = isAllHere ? NO_REPLIES : client.query().end();
      if (result == null) {
        return sender.ask(
            client,
            prepare(client, transaction, token),
            OnceRequest.of(token, transaction.request()));
      }
      transaction.result(result);
    }
    if (client.awaitsReplies()) {
      // SUBSCRIBE and HELLO change what the client gets from then on.
      return Outcome.AWAITS_REPLIES;
    }
    if (result.isArray() && !runRest(client, transaction)) {
      return Outcome.AWAITS_PROGRESS;
    }
    if (result == NO_REPLIES) { // No internal command has stood for EXEC.
      localReplies.begin(client);
      localReplies.ran(client, exec, Arguments.of(exec.name()), 0);
    }
    if (!client.isSilent()) {
      client.writeExecReply(result);
    }
    return Outcome.TAKEN;
  }

  /** Runs the commands about the connection. Returns false if one must wait. */
  private boolean runRest(DispatchedClient client, Transaction transaction) {
    for (QueuedCommand command : transaction.commands()) {
      if (command.isOnKeyspace() || command.reply() != null) {
        continue;
      }
      if (command.spec().action() instanceof InTransaction) {
        localReplies.begin(client).ok(); // UNWATCH: EXEC forgets the keys anyway.
        localReplies.ran(client, command.spec(), command.arguments(), 0);
      } else if (command.spec().action() instanceof AwaitNodes wait) {
        if (local.mayRunQueued(client, command.arguments())) {
          wait.command()
              .replyAtOnce(
                  command.arguments(), majorityFollowers.getAsInt(), localReplies.begin(client));
          localReplies.ran(client, command.spec(), command.arguments(), 0);
        }
      } else if (isDependedOn(command.spec())) {
        local.tryRun(client, command.spec(), command.arguments()); // The plan has allowed it.
      } else if (!local.tryRunQueued(client, command.spec(), command.arguments())) {
        return false;
      }
      client.heldWork().drop();
      command.reply(localReplies.takeBegun(client));
    }
    return true;
  }
}
