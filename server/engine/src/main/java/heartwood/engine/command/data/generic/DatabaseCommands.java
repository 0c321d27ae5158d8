package heartwood.engine.command.data.generic;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.resp.ReplySink;

/** Commands on whole databases. */
public final class DatabaseCommands {
  private DatabaseCommands() {}

  public static void register(CommandTable table) {
    table.read("dbsize", DatabaseCommands::dbsize);
    table.write("flushdb", DatabaseCommands::flushdb);
    table.write("flushall", DatabaseCommands::flushall);
    table.write("swapdb", DatabaseCommands::swapdb);
  }

  /** DBSIZE: replies with the number of keys that exist. */
  private static void dbsize(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(keyspace.databases().size());
  }

  /** FLUSHDB [ASYNC | SYNC]: both options have the same effect. */
  private static void flushdb(Arguments args, Keyspace keyspace, ReplySink reply) {
    requireFlushOption(args);
    keyspace.databases().flush(keyspace.databases().selected());
    reply.ok();
  }

  /** FLUSHALL [ASYNC | SYNC]. */
  private static void flushall(Arguments args, Keyspace keyspace, ReplySink reply) {
    requireFlushOption(args);
    for (int database = 0; database < keyspace.databases().count(); database++) {
      keyspace.databases().flush(database);
    }
    keyspace.participants().changes().onFlushAll();
    reply.ok();
  }

  private static void requireFlushOption(Arguments args) {
    if (args.count() > 2 || (args.count() == 2 && !args.is(1, "async") && !args.is(1, "sync"))) {
      throw Errors.syntax();
    }
  }

  /** SWAPDB index1 index2: exchanges the keys of two databases. */
  private static void swapdb(Arguments args, Keyspace keyspace, ReplySink reply) {
    long first = Numbers.requireLong(args, 1, "ERR invalid first DB index");
    long second = Numbers.requireLong(args, 2, "ERR invalid second DB index");
    Errors.require(first == (int) first, "ERR invalid first DB index");
    Errors.require(second == (int) second, "ERR invalid second DB index");
    int firstDatabase = KeyCommands.requireDatabase(keyspace, (int) first);
    int secondDatabase = KeyCommands.requireDatabase(keyspace, (int) second);
    if (firstDatabase != secondDatabase) {
      prepareCaches(firstDatabase, secondDatabase, keyspace);
      keyspace.databases().swap(firstDatabase, secondDatabase);
    }
    reply.ok();
  }

  /** A swap must not expose other keys to eviction, nor show cache keys in history. */
  private static void prepareCaches(int first, int second, Keyspace keyspace) {
    boolean isCache = keyspace.history().rules().cache().hasDatabase(first);
    if (isCache != keyspace.history().rules().cache().hasDatabase(second)) {
      throw new CommandException(
          "ERR SWAPDB is not allowed between a cache and another database, see cache-databases");
    }
    if (isCache && !new RuleChanges(keyspace).prepareSwap(first, second)) {
      throw Errors.tooManyExclusions();
    }
  }
}
