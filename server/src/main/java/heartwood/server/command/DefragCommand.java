package heartwood.server.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.acl.Users;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** RAFT DEFRAG and RAFT ERASE, which rewrite this node's files in the background. Stateless. */
public final class DefragCommand {
  /** Begins the work of RAFT ERASE if need be, and returns its step. */
  @FunctionalInterface
  public interface Eraser {
    String advance(long index, boolean isForced, boolean takesOrphans, boolean shortensHistory);
  }

  private static final Arguments SET_HISTORY =
      Arguments.of("timeline", "set", "history-retention", "0");

  private DefragCommand() {}

  /**
   * RAFT DEFRAG [SHORTEN].
   *
   * @param tryBegin begins the work, with SHORTEN or not; false if it is running already
   */
  public static void register(CommandTable table, Users users, Predicate<Boolean> tryBegin) {
    table.connection(
        "raft|defrag",
        (args, connection, reply) -> {
          boolean shortens = shortens(args, 2, users, connection);
          if (args.count() != (shortens ? 3 : 2)) {
            throw Errors.syntax();
          } else if (!tryBegin.test(shortens)) {
            throw new CommandException("ERR Background defragmentation already in progress");
          }
          reply.simpleString("Background defragmentation started");
        });
  }

  /**
   * RAFT ERASE index [FORCE] [SHORTEN] [ORPHANS] [DRYRUN].
   *
   * @param orphans the ids whose purge the work is waiting for
   * @param oldFolders names the folders that the work would delete
   */
  public static void registerErase(
      CommandTable table,
      Users users,
      Eraser eraser,
      Supplier<List<String>> orphans,
      Supplier<CompletableFuture<List<String>>> oldFolders) {
    table.connection(
        "raft|erase",
        (args, connection, reply) -> {
          boolean isForced = args.count() > 3 && args.is(3, "force");
          boolean isDryRun = args.count() > 3 && args.is(args.count() - 1, "dryrun");
          int count = args.count() - (isDryRun ? 1 : 0);
          boolean takesOrphans = count > 3 && args.is(count - 1, "orphans");
          boolean shortens = shortens(args, isForced ? 4 : 3, users, connection);
          if (count != 3 + (isForced ? 1 : 0) + (shortens ? 1 : 0) + (takesOrphans ? 1 : 0)) {
            throw Errors.syntax();
          }
          long index = Numbers.requireLong(args, 2);
          if (index < 1) {
            throw new CommandException("ERR value is out of range, must be positive");
          } else if (isDryRun) {
            List<String> folders = await(connection, oldFolders);
            reply.array(folders.size());
            folders.forEach(folder -> reply.bulk(folder.getBytes(UTF_8)));
            return;
          }
          String step = eraser.advance(index, isForced, takesOrphans, shortens);
          List<String> ids = takesOrphans ? orphans.get() : List.of();
          if (ids.isEmpty()) {
            reply.simpleString(step);
          } else {
            reply.array(ids.size());
            ids.forEach(reply::bulk);
          }
        });
  }

  private static List<String> await(
      Connection connection, Supplier<CompletableFuture<List<String>>> oldFolders) {
    try {
      return connection.heldWork().await(oldFolders);
    } catch (CompletionException unreadable) {
      throw new CommandException("ERR the node cannot list its data directory");
    }
  }

  /** The option drops the history of all keys, so it needs the right to change its settings. */
  private static boolean shortens(Arguments args, int position, Users users, Connection client) {
    boolean shortens = args.count() > position && args.is(position, "shorten");
    if (shortens && !users.rightsOf(client.userNumber(), null).allows(SET_HISTORY)) {
      throw new CommandException("NOPERM SHORTEN needs the right to run 'timeline|set'");
    }
    return shortens;
  }
}
