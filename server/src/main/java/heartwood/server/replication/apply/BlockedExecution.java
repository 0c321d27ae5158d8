package heartwood.server.replication.apply;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.SilentSink;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.WrongTypeException;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.ReadableState;
import heartwood.server.replication.read.Reads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks blocking commands against the current state, without a log entry. Confined to the apply
 * thread, except where noted.
 */
public final class BlockedExecution {
  /**
   * The most rows that a check may read, which is enough for the batches that CLAIM scans. A
   * command with very many arguments may read ROWS_AN_ARGUMENT for each.
   */
  public static final int MAX_ROWS = 60_000;

  private static final int ROWS_AN_ARGUMENT = 2;

  private final CurrentState state;
  private final Reads reads;
  private final BatchReplies replies;
  private final LongSupplier clock;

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
    return supply(state, asked, args, database, keyIndex, isFirst, clockMillis);
  }

  private static Supply supply(
      ReadableState state,
      BlockingRequest asked,
      Arguments args,
      int database,
      int keyIndex,
      boolean isFirst,
      long clockMillis) {
    long now = Math.max(state.stampMillis(), clockMillis);
    Supply unknown = new Supply(isFirst ? BlockingRequest.REPLIES : 0, now, now, MAX_ROWS);
    return lookAt(
        state,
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

  /**
   * Whether a command must write something when it begins to wait: see {@link
   * BlockingRequest#arrival}.
   */
  public boolean isArrivalDue(
      BlockingRequest asked, Arguments args, int database, long clockMillis) {
    BlockingRequest.Arrival arrival = asked.arrival();
    return arrival != null
        && lookAt(
            state, args, database, clockMillis, false, keyspace -> arrival.isDue(args, keyspace));
  }

  /**
   * Reads the current state, or a snapshot.
   *
   * @param fallback the result if there is no state yet, or if the look fails or is too long
   */
  private static <T> T lookAt(
      ReadableState state,
      Arguments args,
      int database,
      long clockMillis,
      T fallback,
      Function<Keyspace, T> look) {
    if (state instanceof CurrentState current && !current.isInitialized()) {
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
              state.rows(),
              new CommandContext(stamp, 0, state.revision(), Math.max(stamp, clockMillis)),
              new SilentSink());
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
   * One attempt to answer a blocking read.
   *
   * @param isFirst whether its client has just sent it
   * @param sinceMillis when it arrived
   * @param then gets the batch with which the client keeps waiting, or null if it was answered
   * @param failure runs instead if the log's time cannot be moved, or the state is replaced
   */
  public record Attempt(
      CommandBatch batch,
      BlockingRequest asked,
      boolean isFirst,
      long sinceMillis,
      Consumer<@Nullable CommandBatch> then,
      Runnable failure) {}

  /**
   * Answers a blocking read if a reply is available. Like any read, it first waits for the log's
   * time if one of its keys has expired by the clock. A reader checks a long list of keys, so the
   * attempt may miss writes that are applied before it ends.
   */
  public void readBlocked(Attempt read) {
    if (read.asked().keyCount() > CurrentState.MAX_SHORT_ROWS
        && state.isInitialized()
        && reads.tryCheckOnReader(snapshot -> checkKeys(snapshot, read), read.failure())) {
      return;
    }
    readCurrent(read);
  }

  private void readCurrent(Attempt read) {
    if (isReady(read.batch(), read.isFirst())) {
      answer(read);
    } else {
      prepareWait(state, read).run();
    }
  }

  /**
   * Looks for a key that can serve the read, on a reader thread. Returns what the apply thread does
   * next.
   */
  private Runnable checkKeys(ReadableState snapshot, Attempt read) {
    Arguments args = read.batch().arguments(0);
    for (int i = 0; i < read.asked().keyCount(); i++) {
      int keyIndex = i;
      if (isKeyReady(snapshot, read, args, keyIndex)) {
        return () -> {
          // If the entries were deleted since the snapshot, the reply would be empty.
          if (isKeyReady(state, read, args, keyIndex)) {
            answer(read);
          } else {
            readCurrent(read); // Another snapshot could be outdated again, without end.
          }
        };
      }
    }
    return prepareWait(snapshot, read);
  }

  private static boolean isKeyReady(
      ReadableState state, Attempt read, Arguments args, int keyIndex) {
    int database = read.batch().database(0);
    return supply(state, read.asked(), args, database, keyIndex, read.isFirst(), 0).count() != 0;
  }

  private void answer(Attempt read) {
    if (reads.tryExecuteBlocked(read.batch(), read.sinceMillis())) {
      replies.flush();
      read.then().accept(null);
    } else {
      reads.awaitTime(read.sinceMillis(), () -> readBlocked(read), read.failure());
    }
  }

  /**
   * Prepares a read to keep waiting, because no key was ready in {@code seen}. Runs on the thread
   * of that state, and returns what the apply thread does next.
   */
  private Runnable prepareWait(ReadableState seen, Attempt read) {
    CommandBatch rest = read.isFirst() ? withResolvedIds(seen, read) : read.batch();
    boolean mayHaveExpiredIds =
        rest != read.batch()
            && seen.stampMillis() < read.sinceMillis()
            && seen.keyspace().clock().soonestExpiryMet() <= read.sinceMillis();
    return mayHaveExpiredIds ? () -> retryAtLaterTime(read) : () -> read.then().accept(rest);
  }

  /**
   * Tries the read again once the log's time has reached its arrival, which may have happened since
   * the snapshot.
   */
  private void retryAtLaterTime(Attempt read) {
    if (state.stampMillis() >= read.sinceMillis()) {
      readBlocked(read);
    } else {
      reads.awaitTime(read.sinceMillis(), () -> readBlocked(read), read.failure());
    }
  }

  /**
   * Whether the blocking command in a batch would reply now. True if that takes too long to see.
   */
  public boolean isReady(CommandBatch blocked, boolean isFirst) {
    Arguments args = blocked.arguments(0);
    int database = blocked.database(0);
    return state.isInitialized()
        && lookAt(
            state,
            args,
            database,
            0,
            true,
            keyspace -> BlockedRetry.isReady(blocked.spec(0), args, database, keyspace, isFirst));
  }

  private static CommandBatch withResolvedIds(ReadableState state, Attempt read) {
    CommandBatch blocked = read.batch();
    Arguments args = blocked.arguments(0);
    BlockingRequest.Beginning beginning = read.asked().beginning();
    return beginning == null
        ? blocked
        : lookAt(
            state,
            args,
            blocked.database(0),
            0,
            blocked,
            keyspace -> blocked.withRead(beginning.resolve(args, keyspace)));
  }
}
