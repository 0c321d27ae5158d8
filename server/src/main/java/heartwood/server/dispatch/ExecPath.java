package heartwood.server.dispatch;

import heartwood.resp.EncodedReplies;
import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.command.CommandAction.InTransaction;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.HeldException;
import heartwood.server.command.Numbers;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.command.transaction.QueuedCommand;
import heartwood.server.command.transaction.TransactionCommands;
import heartwood.server.dispatch.DispatchedClient.Lane;
import heartwood.server.dispatch.LoopDispatcher.Outcome;
import heartwood.server.keyspace.Keyspace;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * EXEC: sends all queued commands on the keyspace as one command. Confined to an event loop.
 *
 * <p>Commands about the connection run here, once the others have run. So SELECT or CONFIG SET has
 * no effect if a watched key has changed, or if the transaction was not executed. Only a
 * transaction that has such commands waits here for the replies of the others.
 */
final class ExecPath {
  private static final Logger logger = LoggerFactory.getLogger(ExecPath.class);
  private static final byte[] NO_REPLIES = "*0\r\n".getBytes(StandardCharsets.US_ASCII);

  private final TransactionCommands internal;
  private final LocalReplies answers;
  private final HeldClients held;
  private final Routes routes;
  private final TrackingPath tracking;
  private final TransactionPath.Route route;

  ExecPath(
      CommandTable table,
      Routes routes,
      LocalReplies answers,
      HeldClients held,
      TrackingPath tracking,
      TransactionPath.Route route) {
    this.internal = TransactionCommands.of(table);
    this.routes = routes;
    this.answers = answers;
    this.held = held;
    this.tracking = tracking;
    this.route = route;
  }

  /** Takes EXEC of a transaction without errors. Called again while it is held. */
  Outcome take(DispatchedClient client) {
    Transaction transaction = client.transaction();
    boolean isAllOnKeyspace = transaction.commands().stream().allMatch(QueuedCommand::isOnKeyspace);
    Outcome outcome = isAllOnKeyspace ? send(client, transaction) : runBoth(client, transaction);
    if (outcome == Outcome.TAKEN) {
      transaction.end();
    }
    return outcome;
  }

  private Outcome send(DispatchedClient client, Transaction transaction) {
    return route.take(client, prepare(client, transaction), transaction.request());
  }

  /** Chooses the databases, and the internal command that runs the transaction. */
  private CommandSpec prepare(DispatchedClient client, Transaction transaction) {
    int database = client.database();
    boolean writesAny = false;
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

  private Outcome runBoth(DispatchedClient client, Transaction transaction) {
    byte[] replies = transaction.replies();
    if (replies == null) {
      boolean isAllHere =
          !transaction.hasWatched()
              && transaction.commands().stream().noneMatch(QueuedCommand::isOnKeyspace);
      DispatchedClient.Answer answer = client.takeAnswer();
      if (answer == null && !isAllHere) {
        return route.ask(client, prepare(client, transaction), transaction.request());
      }
      replies = answer == null ? NO_REPLIES : answer.reply();
      transaction.replies(replies);
    }
    if (client.lane() != Lane.NONE) {
      return Outcome.HELD; // SUBSCRIBE and HELLO change what the client gets from then on.
    }
    boolean isExecuted = replies[0] == '*' && replies[1] != '-';
    if (isExecuted && !runRest(client, transaction)) {
      return Outcome.HELD;
    }
    if (!client.isSilent()) {
      if (isExecuted) {
        join(client, transaction, replies);
      } else {
        answers.send(client, replies, replies.length);
      }
    }
    return Outcome.TAKEN;
  }

  /** Runs the commands about the connection. Returns false if one must wait. */
  private boolean runRest(DispatchedClient client, Transaction transaction) {
    for (QueuedCommand command : transaction.commands()) {
      if (!command.isOnKeyspace() && command.reply() == null && !run(client, command)) {
        return false;
      }
    }
    return true;
  }

  private boolean run(DispatchedClient client, QueuedCommand command) {
    ReplySink reply = answers.begin(client);
    if (command.spec().action() instanceof InTransaction) {
      reply.ok(); // UNWATCH: EXEC forgets the keys anyway.
    } else {
      try {
        command.spec().run(command.arguments(), client.connection(), reply);
      } catch (HeldException later) {
        held.holdForMoment(client, routes.applied().present());
        return false;
      } catch (RuntimeException e) {
        logger.error("command failed: {}", command.spec(), e);
        answers.begin(client).error(ErrorReplies.INTERNAL);
      }
    }
    command.reply(answers.takeBegun());
    return true;
  }

  /** Sends the replies of all commands in their order. */
  private void join(DispatchedClient client, Transaction transaction, byte[] ofKeyspace) {
    int at = 1;
    while (ofKeyspace[at - 1] != '\n') {
      at++; // The length of the array counts only the commands on the keyspace.
    }
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    whole.writeBytes(
        ("*" + transaction.commands().size() + "\r\n").getBytes(StandardCharsets.US_ASCII));
    for (QueuedCommand command : transaction.commands()) {
      byte[] own = command.reply();
      if (own != null) {
        whole.writeBytes(own);
      } else {
        int end = EncodedReplies.endOf(ofKeyspace, at);
        whole.write(ofKeyspace, at, end - at);
        at = end;
      }
    }
    answers.send(client, whole.toByteArray(), whole.size());
  }
}
