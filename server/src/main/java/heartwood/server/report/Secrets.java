package heartwood.server.report;

import heartwood.server.command.Arguments;
import heartwood.server.command.CommandSpec;
import java.util.Map;

/** Finds the arguments that are passwords. SLOWLOG, MONITOR and messages must not show them. */
public final class Secrets {
  private Secrets() {}

  public static boolean isSecret(CommandSpec command, Arguments args, int argument) {
    for (Map.Entry<String, Integer> secret : command.facts().secrets().entrySet()) {
      for (int i = Math.max(0, argument - secret.getValue()); i < argument; i++) {
        if (args.is(i, secret.getKey())) {
          return true;
        }
      }
    }
    return false;
  }
}
