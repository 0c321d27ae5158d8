package heartwood.engine.command.once;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.script.Sha1;
import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.QueuedCommand;
import heartwood.resp.Request;
import heartwood.storage.Hash64;

/**
 * The hash by which ONCE recognizes the repeat of a command. It is stored, and compared between
 * releases, so it must never change. Stateless.
 */
public final class Fingerprint {
  private static final int EVAL = 1200;
  private static final int EVALSHA = 1202;

  private Fingerprint() {}

  /**
   * Ignores the case of the command's name. EVAL equals the EVALSHA of its script, because client
   * libraries switch between the two by themselves.
   */
  public static long of(CommandSpec spec, Request request, int database) {
    int id = spec.id() == EVAL ? EVALSHA : spec.id();
    long hash = Hash64.mix(id, database);
    for (int i = spec.facts().container() == null ? 1 : 2; i < request.count(); i++) {
      byte[] argument = Arguments.bytesOf(request, i);
      hash = Hash64.hash(hash, i == 1 && id == EVALSHA ? scriptName(spec, argument) : argument);
    }
    return hash;
  }

  /** Ignores watched keys: a client that reconnects watches them again, at other revisions. */
  public static long ofTransaction(CommandQueue commands, int database) {
    long hash = Hash64.mix(commands.size(), database);
    for (QueuedCommand command : commands) {
      hash = Hash64.mix(hash, of(command.spec(), command.arguments(), database));
    }
    return hash;
  }

  private static byte[] scriptName(CommandSpec spec, byte[] argument) {
    byte[] sha1 =
        spec.id() == EVAL
            ? Sha1.of(argument, 0, argument.length)
            : Sha1.parse(argument, 0, argument.length);
    return sha1 == null ? argument : sha1;
  }
}
