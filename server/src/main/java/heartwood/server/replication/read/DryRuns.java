package heartwood.server.replication.read;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.NoOpWrites;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.resp.ReplySink;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.ReplyCapture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs writes on the current state without changing it, and answers those that are {@link
 * NoOpWrites}. The caller decides when a reply is linearizable. Confined to the apply thread.
 */
public final class DryRuns {
  /** A write with a longer reply is logged, because no limit counts the replies that wait here. */
  private static final int MAX_REPLY_BYTES = 4 << 10;

  /**
   * The rows that a write may read on the apply thread. An XAUTOCLAIM without COUNT needs 1,001.
   * Longer work is logged, so that it waits for its turn, and is done only once. On the raft loop,
   * {@link InlineReads} sets the limits.
   */
  private static final long MAX_ROWS = 2000;

  /**
   * The result of a write that changes nothing.
   *
   * @param appliedIndex of the state on which it ran
   * @param nanos how long it ran
   */
  public record NoOp(byte[] reply, long appliedIndex, long nanos) {}

  private final CurrentState state;
  private final BatchReplies replies;
  private final KeyspaceCounters counters;
  private final ColdPages coldPages;
  private final InlineReads inline;
  private final LongSupplier clockMillis;
  private final Arguments arguments = new Arguments();

  /** Collects the reply of a dry run. Created on first use, because a replay cannot create one. */
  private @Nullable ReplyCapture capture;

  /** The log time of the runs in progress. */
  private long nowMillis;

  /** Whether one of them has exceeded its limits. */
  private boolean isCutShort;

  DryRuns(
      CurrentState state,
      BatchReplies replies,
      KeyspaceCounters counters,
      ColdPages coldPages,
      InlineReads inline,
      LongSupplier clockMillis) {
    this.state = state;
    this.replies = replies;
    this.counters = counters;
    this.coldPages = coldPages;
    this.inline = inline;
    this.clockMillis = clockMillis;
  }

  /**
   * Runs an action that calls {@link #judge} for the lone writes of a batch. It is skipped until
   * the state has an entry of the batch's term, because the writes of earlier leaders come first.
   *
   * @return false if a write was not judged to its end, because it has exceeded its limits
   */
  public boolean look(CommandBatch batch, Runnable action) {
    isCutShort = false;
    if (state.store().applied().term() == batch.term()) {
      nowMillis = clockMillis.getAsLong();
      coldPages.look(batch, action);
      arguments.clear();
    }
    return !isCutShort;
  }

  /**
   * Runs a write without changing the state. Returns its result if it is a no-op, and null if it
   * needs an entry. Its lookups count as uses of cache keys.
   */
  public @Nullable NoOp judge(CommandBatch batch, int operation) {
    if (!state.isInitialized()) {
      return null;
    }
    if (inline.isTaskSpent()) {
      isCutShort = true;
      return null;
    }
    if (capture == null) {
      capture = replies.unobserved().newCapture();
    }
    long begin = System.nanoTime();
    if (!tryRun(batch, operation, capture.begin(batch.version(operation), MAX_REPLY_BYTES))) {
      return null;
    }
    byte[] reply = capture.end();
    boolean isTooLong = reply[0] == '-'; // The command itself has succeeded.
    return isTooLong ? null : new NoOp(reply, state.appliedIndex(), System.nanoTime() - begin);
  }

  private boolean tryRun(CommandBatch batch, int operation, ReplySink reply) {
    long stampMillis = state.stampMillis();
    ReadBudget budget = state.keyspace().budget();
    long maxRowsOfReads = budget.maxRows();
    budget.limitRows(MAX_ROWS);
    boolean isInline = inline.tryBeginDryRun();
    boolean hasFinished = true;
    try {
      return NoOpWrites.tryRun(
          batch.spec(operation),
          batch.arguments(operation, arguments),
          batch.database(operation),
          state.lifecycle(),
          state.rows(),
          new CommandContext(stampMillis, 0, state.revision(), Math.max(stampMillis, nowMillis))
              .as(state.rightsOf(batch, operation)),
          reply);
    } catch (LongReadException e) {
      hasFinished = false;
      isCutShort = true;
      return false;
    } finally {
      if (isInline) {
        inline.lift(hasFinished);
      }
      budget.limitRows(maxRowsOfReads);
    }
  }

  /** Replies to a write, and reports it like a logged one. */
  public void answer(CommandBatch batch, int operation, byte[] reply, long nanos) {
    counters.unloggedWrites.increment();
    replies.end(batch, operation, batch.arguments(operation, arguments), reply, nanos);
    arguments.clear();
  }

  /** Sends the replies. */
  public void flush() {
    replies.flush();
  }
}
