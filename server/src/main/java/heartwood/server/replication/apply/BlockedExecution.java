package heartwood.server.replication.apply;

import static java.util.Objects.requireNonNull;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.BlockedRetry;
import heartwood.server.command.BlockingRequest;
import heartwood.server.command.CommandException;
import heartwood.server.command.SilentSink;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.WrongTypeException;
import heartwood.server.keyspace.limit.LongReadException;
import heartwood.server.keyspace.limit.ReadBudget;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.read.Reads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks blocking commands against the current state, without a log entry. Confined to the apply
 * thread.
 */
public final class BlockedExecution {
  /** Enough for the batches that CLAIM scans. A look at all keys may read more for each key. */
  public static final int MAX_ROWS = 60_000;

  private static final int ROWS_AN_ARGUMENT = 2;

  private final CurrentState state;
  private final Reads reads;
  private final BatchReplies replies;
  private final LongSupplier clock;
  private final ReplySink silent = new SilentSink();

  BlockedExecution(CurrentState state, Reads reads, BatchReplies replies, LongSupplier clock) {
    this.clock = clock;
    this.state = state;
    this.reads = reads;
    this.replies = replies;
  }

  /**
   * What a key holds for a blocking command.
   *
   * @param count see {@link BlockingRequest.KeySupply}. An error counts for all waiting clients
   * @param nowMillis the time of the check
   * @param untilMillis when the count may change without a write
   * @param rowCount about how many rows the check has read
   */
  public record Supply(long count, long nowMillis, long untilMillis, long rowCount) {}

  /**
   * Checks one key of a blocking command.
   *
   * @param isFirst whether its client has just sent it
   * @param clockMillis the time of the next entry, if that is later than the log's
   */
  public Supply supply(
      BlockingRequest asked,
      Arguments args,
      int database,
      int keyIndex,
      boolean isFirst,
      long clockMillis) {
    long now = Math.max(state.stampMillis(), clockMillis);
    Supply unknown = new Supply(isFirst ? BlockingRequest.REPLIES : 0, now, now, MAX_ROWS);
    return lookAt(
        args,
        database,
        now,
        unknown,
        keyspace -> {
          long count;
          try {
            count = asked.supply().count(args, keyIndex, keyspace, isFirst);
          } catch (CommandException | WrongTypeException e) {
            count = isFirst ? BlockingRequest.REPLIES : Long.MAX_VALUE;
          }
          if (count == BlockingRequest.UNKNOWN) {
            count = 1; // The retry of one client continues the search.
          }
          long rowCount = 1 + keyspace.budget().visitedRows();
          return new Supply(count, now, keyspace.clock().soonestExpiryMet(), rowCount);
        });
  }

  /** Whether a command has something to record when it begins to wait. */
  public boolean isArrivalDue(
      BlockingRequest asked, Arguments args, int database, long clockMillis) {
    BlockingRequest.Arrival arrival = asked.arrival();
    return arrival != null
        && lookAt(args, database, clockMillis, false, keyspace -> arrival.isDue(args, keyspace));
  }

  /**
   * Reads the current state.
   *
   * @param fallback the result if there is no state yet, or if the look fails or is too long
   */
  private <T> T lookAt(
      Arguments args, int database, long clockMillis, T fallback, Function<Keyspace, T> look) {
    if (!state.isInitialized()) {
      return fallback;
    }
    long stamp = state.stampMillis();
    ReadBudget budget = state.keyspace().budget();
    long maxRows = budget.maxRows();
    List<T> result = new ArrayList<>(1);
    budget.limitRows(Math.max(MAX_ROWS, (long) ROWS_AN_ARGUMENT * args.count()));
    try {
      state
          .executor()
          .read(
              (same, keyspace, reply) -> result.add(look.apply(keyspace)),
              args,
              database,
              state.store().read(),
              new CommandContext(stamp, 0, state.revision(), Math.max(stamp, clockMillis)),
              silent);
    } catch (LongReadException e) {
      return fallback;
    } finally {
      budget.limitRows(maxRows);
    }
    return result.isEmpty() ? fallback : result.get(0);
  }

  /** This node's clock. Any thread. */
  public long nowMillis() {
    return clock.getAsLong();
  }

  /**
   * Answers a blocking read if a reply is available. Like any read, it first waits for the log's
   * time if one of its keys has expired by the clock.
   *
   * @param isFirst whether its client has just sent it
   * @param sinceMillis when it arrived
   * @param then gets the batch with which the client keeps waiting, or null if it was answered
   * @param failure runs instead if the log's time cannot be moved
   */
  public void readBlocked(
      CommandBatch blocked,
      boolean isFirst,
      long sinceMillis,
      Consumer<@Nullable CommandBatch> then,
      Runnable failure) {
    if (isReady(blocked, isFirst)) {
      if (reads.tryExecuteBlocked(blocked, sinceMillis)) {
        replies.flush();
        then.accept(null);
        return;
      }
    } else {
      CommandBatch rest = isFirst ? withResolvedIds(blocked) : blocked;
      if (rest == blocked || !reads.dependsOnLaterTime(sinceMillis)) {
        then.accept(rest);
        return;
      }
    }
    reads.awaitTime(
        sinceMillis, () -> readBlocked(blocked, isFirst, sinceMillis, then, failure), failure);
  }

  /**
   * Whether the blocking command in a batch would reply now. True if that takes too long to see.
   */
  public boolean isReady(CommandBatch blocked, boolean isFirst) {
    Arguments args = blocked.arguments(0);
    int database = blocked.database(0);
    return state.isInitialized()
        && lookAt(
            args,
            database,
            0,
            true,
            keyspace -> BlockedRetry.isReady(blocked.spec(0), args, database, keyspace, isFirst));
  }

  private CommandBatch withResolvedIds(CommandBatch blocked) {
    Arguments args = blocked.arguments(0);
    BlockingRequest asked = requireNonNull(blocked.spec(0).blocking()).read(args);
    BlockingRequest.Beginning beginning = asked == null ? null : asked.beginning();
    return beginning == null
        ? blocked
        : lookAt(
            args,
            blocked.database(0),
            0,
            blocked,
            keyspace -> blocked.withRead(beginning.resolve(args, keyspace)));
  }
}
