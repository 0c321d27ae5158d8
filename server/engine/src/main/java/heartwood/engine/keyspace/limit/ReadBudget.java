package heartwood.engine.keyspace.limit;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the work of one read on its thread. A read that would do more ends with a {@link
 * LongReadException}, and the caller runs it again on another thread. A write is limited only by
 * its script's cap. Confined to the thread of its keyspace.
 */
public final class ReadBudget {
  /** This many steps, of about a nanosecond each, cost as much as visiting one row. */
  public static final int STEPS_A_ROW = 300;

  /** Checking or copying this many bytes costs about as much as visiting one row. */
  public static final int BYTES_A_ROW = 2048;

  /** About the steps between two runs of the watch, in work that is counted in portions. */
  public static final int STEPS_A_PORTION = 1 << 14;

  /** A watch may look at its limits only once in so many runs. */
  public static final int WATCH_RUNS_A_CHECK = 256;

  private long maxRows = Long.MAX_VALUE;
  private boolean isWrite;
  private long steps;
  private long limitedSteps;
  private long computedSteps;
  private long visitedRows;

  /** The moves of cursors. They may differ between nodes, so nothing is charged for them. */
  private long scannedRows;

  private long repeatedBytes;

  /** The {@link #visitedRows} beyond which a script's call stops its write. */
  private long capRows = Long.MAX_VALUE;

  private long maxMatchSteps;
  private long matchStepsLeft = Long.MAX_VALUE;
  private Runnable stepWatch = () -> {};
  private @Nullable LongSupplier stopwatchNanos;
  private @Nullable ReadBudget account;

  public void begin(boolean forWrite) {
    isWrite = forWrite;
    steps = 0;
    limitedSteps = 0;
    computedSteps = 0;
    visitedRows = 0;
    scannedRows = 0;
    repeatedBytes = 0;
    capRows = Long.MAX_VALUE;
    matchStepsLeft = Long.MAX_VALUE;
  }

  /** Limits the steps of all matches until the next begin. Nothing else ends a match in a write. */
  public void limitMatches(long maxSteps) {
    maxMatchSteps = maxSteps;
    matchStepsLeft = maxSteps;
  }

  /** Stops the write after so many further rows, so that it ends no heavy call in vain. */
  public void capRows(long rows) {
    capRows = rows == Long.MAX_VALUE ? rows : visitedRows() + rows;
  }

  /** Whether the present command may write, so that all nodes run it. */
  public boolean isWrite() {
    return isWrite;
  }

  /** Sets the number of rows that a read may visit. */
  public void limitRows(long rows) {
    maxRows = rows;
  }

  public long maxRows() {
    return maxRows;
  }

  /** Takes the limits of another keyspace of the same thread. */
  public void copyLimitsOf(ReadBudget other) {
    maxRows = other.maxRows;
    stepWatch = other.stepWatch;
    stopwatchNanos = other.stopwatchNanos;
  }

  /** Makes a view of the past charge its steps to the write that has opened it. */
  public void chargeStepsTo(ReadBudget ofWrite) {
    account = ofWrite;
  }

  /** The limit for views of the past that the current command opens. */
  public long maxRowsOfViews() {
    return isWrite ? Long.MAX_VALUE : maxRows;
  }

  /** Announces about how many rows the command will visit, or work that costs as much. */
  public void willVisit(long rows) {
    visitedRows += rows;
    requireShort(visitedRows); // A transaction may have many short reads.
  }

  /** Announces rows of which a read skips most. They are charged alike, but are quicker. */
  public void willSkip(long rows) {
    requireShort(visitedRows + rows / 2);
    visitedRows += rows;
  }

  /** Announces bytes that a read has loaded once, but copies again. A write pays nothing here. */
  public void willRepeat(int bytes) {
    if (!isWrite) {
      repeatedBytes += bytes;
      requireShort(repeatedBytes / BYTES_A_ROW);
    }
  }

  /** Ends a read that would visit too many rows, or a write beyond its cap. Counts no rows. */
  public void requireShort(long rows) {
    if (rows > maxRows && !isWrite) {
      throw new LongReadException();
    }
    if (capRows != Long.MAX_VALUE && visitedRows() > capRows) {
      throw new StoppedWriteException();
    }
  }

  /** Whether a command needs to announce this many rows. */
  public boolean mustAnnounce(long rows) {
    return isWrite || rows > maxRows;
  }

  /**
   * The rows that were announced since the revision or the read began. For writes the number is the
   * same on every node, so it can be charged to a script's budget.
   */
  public long visitedRows() {
    return visitedRows + steps / STEPS_A_ROW;
  }

  /**
   * Counts work whose amount is not known in advance, such as matching patterns. May end the read
   * at any step.
   */
  public void onSteps(long more) {
    if (account != null) {
      account.onSteps(more);
      return;
    }
    steps += more;
    requireShort(steps / STEPS_A_ROW);
    for (long runs = Math.min(more / STEPS_A_PORTION, WATCH_RUNS_A_CHECK); runs >= 0; runs--) {
      stepWatch.run();
    }
  }

  /** Like {@link #onSteps}, for work that scripts got for free below cluster version 7. */
  public void onComputing(long more) {
    computedSteps += more;
    onSteps(more);
  }

  /** Like {@link #willVisit}, for the same kind of work as {@link #onComputing}. */
  public void willCompute(long rows) {
    computedSteps += rows * STEPS_A_ROW;
    willVisit(rows);
  }

  /** The part of {@link #visitedRows} for which a script pays less from cluster version 8 on. */
  public long computedRows() {
    return computedSteps / STEPS_A_ROW;
  }

  /** Counts the steps of looking up a long name again. They share the limit of matches. */
  public void onNameSteps(long more) {
    computedSteps += more;
    onMatchSteps(more);
  }

  /** Counts the steps of matching a glob pattern. */
  public void onMatchSteps(long more) {
    onSteps(more);
    matchStepsLeft -= more;
    if (matchStepsLeft < 0) {
      throw LargeChangeException.overMatchLimit(maxMatchSteps);
    }
  }

  /** Cursors get twice the limit, so that a read that has announced its rows stays short. */
  void onCursorMoves(int rows) {
    scannedRows += rows;
    requireShort(scannedRows / 2);
  }

  /**
   * Adds up the steps of work that has one limit for all commands of a revision or a read. Returns
   * their sum, which the caller checks.
   */
  public long addLimitedSteps(long more) {
    limitedSteps += more;
    return limitedSteps;
  }

  /** Counts a row that is visited, where the number of rows is not known in advance. */
  public void onRow() {
    onSteps(STEPS_A_ROW);
  }

  /**
   * Sets a check that runs regularly while a read counts its steps.
   *
   * @param watch may throw to end the read
   */
  public void watchSteps(Runnable watch) {
    stepWatch = watch;
  }

  public void setStopwatch(LongSupplier nanos) {
    stopwatchNanos = nanos;
  }

  public boolean hasRealStopwatch() {
    return stopwatchNanos != null;
  }

  /** Real time during a long read. Elsewhere it is estimated from steps, alike on all nodes. */
  public long stopwatchNanos() {
    return stopwatchNanos == null ? visitedRows() * STEPS_A_ROW : stopwatchNanos.getAsLong();
  }
}
