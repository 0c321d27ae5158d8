package heartwood.engine.command.script;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.command.CommandSpec;
import java.util.Locale;

/**
 * The units of {@code Meter.compute} that a script pays for commands that do much besides reading
 * and writing rows. They add to the steps of any call. A change needs a cluster version. Stateless.
 */
final class CommandSteps {
  /** Up to this length, an argument is charged in full, without checking if it is a value. */
  private static final int LONG_BYTES = 64;

  private CommandSteps() {}

  /** For the bytes of an argument, from cluster version 8 on. Names are hashed, but values not. */
  static long ofBytes(byte[][] words, int position) {
    int length = words[position].length;
    boolean isFree =
        length > LONG_BYTES && words[0].length < LONG_BYTES && isValue(words[0], position);
    return 3L * (isFree ? LONG_BYTES : length) / 2;
  }

  /** Knows only the commands that may not store their value. Storing costs more than hashing. */
  private static boolean isValue(byte[] command, int position) {
    return switch (new String(command, US_ASCII).toLowerCase(Locale.ROOT)) {
      case "echo", "ping" -> true;
      case "set",
          "setnx",
          "delex",
          "delifeq",
          "publish",
          "spublish",
          "lpos",
          "lrem",
          "lpushx",
          "rpushx",
          "linsert" ->
          position > 1;
      case "hsetnx" -> position > 2;
      case "msetnx" -> position % 2 == 0;
      default -> false;
    };
  }

  /** From cluster version 8 on. These commands are quick if they find nothing. */
  static long lowered(CommandSpec spec, int argumentCount) {
    return switch (spec.name()) {
      case "flushdb", "zremrangebylex" -> 950;
      default -> of(spec, argumentCount);
    };
  }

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
