package heartwood.server.command.script;

import heartwood.server.command.CommandSpec;

/**
 * The steps that a script pays for commands that do much besides reading and writing rows. They add
 * to the steps of any call. A change needs a cluster version. Stateless.
 */
final class CommandSteps {
  private CommandSteps() {}

  static long of(CommandSpec spec, int argumentCount) {
    return switch (spec.name()) {
      case "flushall", "flushdb", "pfmerge", "zremrangebylex" -> 4000;
      case "zlexcount", "zrangebylex", "zrevrangebylex" -> 1000;
      case "pfadd" -> 600 + 60L * argumentCount;
      case "info",
          "restore",
          "restore-asking",
          "swapdb",
          "sort",
          "sort_ro",
          "bitop",
          "dump",
          "lset",
          "linsert" ->
          700;
      case "xadd", "xautoclaim", "bitcount", "digest", "object|encoding" -> 300;
      case "sdiff",
          "sinter",
          "sunion",
          "zdiff",
          "zinter",
          "zunion",
          "xread",
          "sdiffstore",
          "sinterstore",
          "sunionstore",
          "zdiffstore",
          "zinterstore",
          "zunionstore" ->
          80L * argumentCount;
      case "lpush", "rpush", "lpushx", "rpushx", "xclaim" -> 30L * argumentCount;
      default ->
          switch (spec.facts().group()) {
            case "search" -> 1500;
            case "geo" -> 300 + 50L * argumentCount;
            default -> 0;
          };
    };
  }
}
