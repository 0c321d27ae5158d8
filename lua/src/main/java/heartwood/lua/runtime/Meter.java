package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Tracks a script's remaining budget of steps and bytes. One step is one instruction, or a similar
 * amount of work inside a library function. The byte count covers all strings, tables and functions
 * that were created, whether or not they are still in use.
 *
 * <p>The counts depend on the script and its input alone, so every node stops at the same place.
 * Changing any cost changes where scripts stop, so it requires a new version of the log's commands.
 */
public final class Meter {
  /** Bytes that a library function copies or compares for the price of one step. */
  private static final int BYTES_PER_STEP = 32;

  /** The maximum string length. A longer string ends the run regardless of its budget. */
  public static final int MAX_STRING = Integer.MAX_VALUE - 64;

  private final long stepLimit;

  /**
   * The steps left until the next call of the watch. Without a watch, this is the whole remaining
   * budget.
   */
  long stepsLeft;

  /** The steps left in the budget in addition to {@link #stepsLeft}. */
  private long reserve;

  private long stepsPerLook;
  private Runnable watch = () -> {};
  private final long byteLimit;
  private long bytesLeft;

  public Meter(long stepLimit, long byteLimit) {
    this.stepLimit = stepLimit;
    this.stepsLeft = stepLimit;
    this.byteLimit = byteLimit;
    this.bytesLeft = byteLimit;
  }

  /**
   * Calls the watch regularly, so that a host can end a run for reasons of its own.
   *
   * @param watch may end the run by throwing an exception, which must not be a {@link LuaError}
   */
  public void watch(long everySteps, Runnable watch) {
    reserve += stepsLeft;
    stepsLeft = 0;
    this.stepsPerLook = everySteps;
    this.watch = watch;
  }

  public long stepsUsed() {
    return stepLimit - stepsLeft - reserve;
  }

  public long bytesUsed() {
    return byteLimit - bytesLeft;
  }

  /** Charges for work. */
  public void steps(long count) {
    stepsLeft -= count;
    if (stepsLeft < 0) {
      refill();
    }
  }

  /** Charges for memory, before it is allocated. */
  public void allocate(long bytes) {
    bytesLeft -= bytes;
    if (bytesLeft < 0) {
      throw new BudgetExceededException("script used up its budget of " + byteLimit + " bytes");
    }
  }

  /** Charges for a string of the given length, and for the work of writing it. */
  public void string(long length) {
    if (length > MAX_STRING) {
      throw new BudgetExceededException("script made a string of more than 2 GB");
    }
    allocate(length + Sizes.STRING);
    steps(length / BYTES_PER_STEP);
  }

  /** Creates a table and charges for it. */
  public LuaTable table() {
    allocate(Sizes.TABLE);
    return new LuaTable();
  }

  /** Charges for reading the given number of bytes. */
  public void scan(long length) {
    steps(length / BYTES_PER_STEP);
  }

  /** Charges for looking up a value. Only long strings cost anything, because they must be read. */
  public void find(@Nullable Object value) {
    if (value instanceof LuaString string && string.isLong()) {
      scan(string.length());
    }
  }

  /** Called when {@link #stepsLeft} is negative: takes more of the budget, or ends the run. */
  void refill() {
    long taken = Math.min(reserve, stepsPerLook - stepsLeft);
    reserve -= taken;
    stepsLeft += taken;
    if (stepsLeft < 0) {
      stepsLeft = 0;
      throw new BudgetExceededException("script used up its budget of " + stepLimit + " steps");
    }
    watch.run();
  }
}
