package heartwood.server.dispatch;

import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.once.Fingerprint;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import java.util.Locale;

/** Turns {@code ONCE token command} into the command with a token. Stateless. */
final class OncePrefix {
  private OncePrefix() {}

  /**
   * @param spec the command after the token, which was admitted
   * @throws CommandException if the token is malformed, or the command cannot have one
   */
  static Request remove(DispatchedClient client, CommandSpec spec, Request once) {
    Request command = OnceRequest.commandOf(once);
    long fingerprint;
    if (spec.action() instanceof InTransaction action && action.step() == InTransaction.Step.EXEC) {
      fingerprint = Fingerprint.ofTransaction(client.transaction().commands(), client.database());
    } else if (client.transaction().isOpen()) {
      throw new CommandException("ERR ONCE inside MULTI is not allowed: use ONCE token EXEC");
    } else {
      requirePlainWrite(spec, command);
      fingerprint = Fingerprint.of(spec, command, client.database());
    }
    return new OnceRequest(OnceRequest.parseToken(once, fingerprint, client.version()), command);
  }

  /** The token must commit with the command's effects, so those must be one revision. */
  private static void requirePlainWrite(CommandSpec spec, Request command) {
    String reason;
    if (!spec.isWrite()) {
      reason = "it is not a write";
    } else if (spec.mayWait(command)) {
      reason = "it may block";
    } else if (spec.has(CommandTrait.SLICED) || spec.has(CommandFlag.ADMIN)) {
      reason = "it is an administrative command";
    } else {
      return;
    }
    String name = spec.name().toUpperCase(Locale.ROOT).replace('|', ' ');
    throw new CommandException("ERR ONCE cannot run '" + name + "': " + reason);
  }
}
