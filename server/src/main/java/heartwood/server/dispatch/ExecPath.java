package heartwood.server.dispatch;

import heartwood.resp.EncodedReply;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.command.CommandAction.InTransaction;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Numbers;
import heartwood.server.command.OnceRequest;
import heartwood.server.command.RedisText;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.command.transaction.QueuedCommand;
import heartwood.server.command.transaction.TransactionCommands;
import heartwood.server.dispatch.InFlightCommands.Lane;
import heartwood.server.dispatch.LoopDispatcher.Outcome;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.OnceToken;
import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * EXEC: sends all queued commands on the keyspace as one command. Confined to an event loop.
 *
 * <p>Commands about the connection run here, once the others have run. So SELECT or CONFIG SET has
 * no effect if a watched key has changed, or if the transaction was not executed. Only a
 * transaction that has such commands waits here for the replies of the others.
 */
final class ExecPath {
  private static final EncodedReply NO_REPLIES = new EncodedReply(RedisText.ascii("*0\r\n"), 0, 4);

  private final TransactionCommands internal;
  private final LocalReplies answers;
  private final LocalCommands local;
  private final TrackingPath tracking;
  private final TransactionPath.Route route;

  ExecPath(
      CommandTable table,
      LocalReplies answers,
      LocalCommands local,
      TrackingPath tracking,
      TransactionPath.Route route) {
    this.internal = TransactionCommands.of(table);
    this.answers = answers;
    this.local = local;
    this.tracking = tracking;
    this.route = route;
  }

  /**
   * Takes EXEC of a transaction without errors. Called again while it is held.
   *
   * @param token that of {@code ONCE token EXEC}, or null
   */
  Outcome take(DispatchedClient client, CommandSpec exec, @Nullable OnceToken token) {
    Transaction transaction = client.transaction();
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

  private Outcome send(
      DispatchedClient client, Transaction transaction, @Nullable OnceToken token) {
    return route.take(
        client, prepare(client, transaction, token), OnceRequest.of(token, transaction.request()));
  }

  /** Chooses the databases, and the internal command that runs the transaction. */
  private CommandSpec prepare(
      DispatchedClient client, Transaction transaction, @Nullable OnceToken token) {
    int database = client.database();
    boolean writesAny = token != null; // The token is stored, even if the commands only read.
    boolean addsAny = false;
    for (QueuedCommand command : transaction.commands()) {
      CommandSpec spec = command.spec();
      if (command.isOnKeyspace()) {
        command.database(database);
        tracking.beforeRead(client, spec, command.arguments());
      } else if (spec.has(CommandTrait.SELECTS_DATABASE)) {
        database = selected(command.arguments(), database);
      }
      // PUBLISH is not a write, but here its message is delivered through the log.
      writesAny |= spec.isWrite() || spec.action() instanceof AskNodes;
      addsAny |= spec.mayAddData();
    }
    return addsAny ? internal.run() : writesAny ? internal.runFreeing() : internal.runReading();
  }

  /** The database after a SELECT, which may fail. */
  private static int selected(Arguments select, int present) {
    try {
      int chosen = Numbers.requireInt(select, 1);
      return chosen >= 0 && chosen < Keyspace.DEFAULT_DATABASES ? chosen : present;
    } catch (CommandException e) {
      return present;
    }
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
              && transaction.commands().stream().noneMatch(QueuedCommand::isOnKeyspace);
      result = isAllHere ? NO_REPLIES : client.query().end();
      if (result == null) {
        return route.ask(
            client,
            prepare(client, transaction, token),
            OnceRequest.of(token, transaction.request()));
      }
      transaction.result(result);
    }
    if (client.lane() != Lane.NONE) {
      return Outcome.HELD; // SUBSCRIBE and HELLO change what the client gets from then on.
    }
    ByteArrayOutputStream reply = new ByteArrayOutputStream();
    if (!result.isArray()) {
      result.writeTo(reply); // An error, or null because a watched key has changed.
    } else if (runRest(client, transaction)) {
      join(transaction.commands(), result.elements().iterator(), reply);
    } else {
      return Outcome.HELD;
    }
    if (result == NO_REPLIES) { // No internal command has stood for EXEC.
      answers.begin(client);
      answers.ran(client, exec, Arguments.of(exec.name()), 0);
    }
    if (!client.isSilent()) {
      answers.send(client, reply.toByteArray(), reply.size());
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
        answers.begin(client).ok(); // UNWATCH: EXEC forgets the keys anyway.
        answers.ran(client, command.spec(), command.arguments(), 0);
      } else if (!local.tryRunQueued(client, command.spec(), command.arguments())) {
        return false;
      }
      command.reply(answers.takeBegun());
    }
    return true;
  }

  /** Writes the replies of all commands in their order. */
  private static void join(
      List<QueuedCommand> commands, Iterator<EncodedReply> ofKeyspace, ByteArrayOutputStream out) {
    out.writeBytes(RedisText.ascii("*" + commands.size() + "\r\n"));
    for (QueuedCommand command : commands) {
      byte[] own = command.reply();
      if (own != null) {
        out.writeBytes(own);
      } else {
        ofKeyspace.next().writeTo(out);
      }
    }
  }
}
