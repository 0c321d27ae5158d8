package heartwood.server.command.script;

import heartwood.server.command.CommandSpec;

/**
 * The steps that a script pays for commands whose arguments or definitions take long to parse,
 * besides those for any call. A change needs a cluster version. Stateless.
 */
final class CommandSteps {
  private CommandSteps() {}

  static long of(CommandSpec spec, int argumentCount) {
    return switch (spec.name()) {
      case "info", "restore", "restore-asking", "swapdb" -> 600;
      case "xadd" -> 300;
      case "lpush", "rpush", "lpushx", "rpushx" -> 30L * argumentCount;
      default ->
          switch (spec.facts().group()) {
            case "search" -> 1500;
            case "geo" -> 300 + 50L * argumentCount;
            default -> 0;
          };
    };
  }
}
