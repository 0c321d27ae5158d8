package heartwood.server.dispatch.turns;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.transaction.TransactionRequest;
import heartwood.server.replication.CommandBatch;
import heartwood.storage.Hash64;
import java.util.HashSet;
import java.util.Set;

/**
 * The scripts of one write, and the hashes by which the leader recognizes them. Confined to the
 * raft loop.
 */
final class WriteScripts {
  private static final int HINT_BYTES = 32;

  /** A user and a set of scripts, whatever their order, arguments and number of calls. */
  record Kind(int user, int hint, long scripts) {}

  private final CommandBatch batch;
  private final int operation;
  private int count;
  private int hint;
  private boolean hasWatched;

  WriteScripts(CommandBatch batch, int operation) {
    this.batch = batch;
    this.operation = operation;
    forEachCommand(this::add);
  }

  static boolean mayRunLua(CommandSpec spec) {
    return !spec.isQuick() && (spec.carried() != null || runsLua(spec));
  }

  int count() {
    return count;
  }

  boolean hasWatched() {
    return hasWatched;
  }

  /**
   * A 16-bit hash that is equal for equal kinds. It reads only the length and the beginning of each
   * script, so it is cheap.
   */
  int hint() {
    return hint;
  }

  Kind kind() {
    Set<Long> hashes = new HashSet<>();
    forEachCommand(
        (spec, args, database) -> {
          if (runsLua(spec)) {
            hashes.add(hash(0, args, codePosition(spec, args)));
          }
        });
    return new Kind(batch.user(operation), hint, hashes.stream().mapToLong(each -> each).sum());
  }

  /**
   * A hash of the user, the databases and the arguments. It leaves out what a retry changes, such
   * as a token.
   */
  long callHash() {
    long[] hash = {batch.user(operation)};
    forEachCommand(
        (spec, args, database) -> {
          hash[0] += ((long) spec.id() << 48) + ((long) database << 32);
          for (int i = 1; i < args.count(); i++) {
            hash[0] = hash(hash[0], args, i);
          }
        });
    return hash[0];
  }

  private void add(CommandSpec spec, Arguments args, int database) {
    if (runsLua(spec)) {
      count++;
      int code = codePosition(spec, args);
      int length = args.length(code);
      long hash =
          Hash64.hash(length, args.array(), args.offset(code), Math.min(HINT_BYTES, length));
      hint = Math.max(hint, (char) hash);
    }
  }

  /** Visits the write, or the commands inside it if it is a transaction or another wrapper. */
  private void forEachCommand(CarriedCommands.Visitor visitor) {
    visit(batch.spec(operation), batch.arguments(operation), batch.database(operation), visitor);
  }

  private void visit(
      CommandSpec spec, Arguments args, int database, CarriedCommands.Visitor visitor) {
    CarriedCommands carried = spec.carried();
    if (carried == null) {
      visitor.command(spec, args, database);
    } else {
      hasWatched |= spec.name().equals("exec") && TransactionRequest.hasWatched(args);
      carried.forEach(args, (inner, words, selected) -> visit(inner, words, selected, visitor));
    }
  }

  private static boolean runsLua(CommandSpec spec) {
    return spec.has(CommandTrait.RUNS_SCRIPT) || spec.has(CommandTrait.LOADS_LIBRARY);
  }

  private static int codePosition(CommandSpec spec, Arguments args) {
    return spec.has(CommandTrait.RUNS_SCRIPT) ? 1 : args.count() - 1;
  }

  private static long hash(long seed, Arguments args, int position) {
    return Hash64.hash(seed, args.array(), args.offset(position), args.length(position));
  }
}
