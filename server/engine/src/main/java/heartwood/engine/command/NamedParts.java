package heartwood.engine.command;

import heartwood.engine.keyspace.author.PartNames;
import org.jspecify.annotations.Nullable;

/**
 * Where a command names the fields, members or paths that it writes. A value may be taken for a
 * name.
 */
enum NamedParts {
  EACH_ARGUMENT,
  EVERY_OTHER_ARGUMENT,
  LAST_ARGUMENT,
  PATH;

  /** The first argument after the key. */
  private static final int FIRST = 2;

  /** Null if the command may write any part. */
  static @Nullable NamedParts of(String command) {
    return switch (command) {
      case "hdel", "sadd", "srem", "zadd", "zrem" -> EACH_ARGUMENT;
      case "hset", "hmset", "hsetnx", "hincrby", "hincrbyfloat" -> EVERY_OTHER_ARGUMENT;
      case "zincrby" -> LAST_ARGUMENT;
      case "json.set",
          "json.del",
          "json.forget",
          "json.numincrby",
          "json.nummultby",
          "json.toggle",
          "json.strappend",
          "json.arrappend" ->
          PATH;
      default -> null;
    };
  }

  void report(Arguments args, PartNames names) {
    if (this == PATH) {
      if (args.count() > FIRST) {
        names.addPath(args.array(), args.offset(FIRST), args.length(FIRST));
      }
      return;
    }
    int argument = this == LAST_ARGUMENT ? args.count() - 1 : FIRST;
    while (argument < args.count()
        && names.add(args.array(), args.offset(argument), args.length(argument))) {
      argument += this == EVERY_OTHER_ARGUMENT ? 2 : 1;
    }
  }
}
