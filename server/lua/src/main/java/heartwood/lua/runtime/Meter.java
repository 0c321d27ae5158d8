package heartwood.lua.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a script's remaining budget of steps and bytes. One step is one instruction, or a similar
 * amount of work inside a library function. Confined to the thread of its run.
 *
 * <p>Bytes are counted in one of two ways:
 *
 * <ul>
 *   <li>{@link #ofHeldBytes} limits what the script holds. Each allocation raises an estimate. When
 *       the estimate passes the limit, the meter measures what is {@link Reachable}, charges that
 *       work as steps, and continues from the result. A measurement cannot see Java's local
 *       variables, so whatever a native function is charged for counts as held until it returns.
 *   <li>{@link #Meter(long, long)} limits all that the script ever creates, garbage included. Logs
 *       of earlier releases need this count, so its charges must never change.
 * </ul>
 *
 * <p>A host may give Lua's <em>own</em> steps a lower limit than all steps. Those are the
 * instructions and the basic charges of the libraries: all but {@link #compute} and {@link
 * #hostSteps}.
 *
 * <p>The counts depend on the script and its input alone, so every node stops at the same place.
 * Changing any cost changes where scripts stop, so it requires a new version of the log's commands.
 */
public final class Meter {
  /** Bytes that a library function copies or compares for the price of one step. */
  private static final int BYTES_PER_STEP = 32;

  /** The maximum string length. A longer string ends the run regardless of its budget. */
  public static final int MAX_STRING = Integer.MAX_VALUE - 64;

  /**
   * After a measurement, at least this fraction of the reachable bytes must be free. Otherwise a
   * script at its limit would spend all its steps on measurements.
   */
  private static final int MIN_FREE_DIVISOR = 16;

  // Garbage does not end a loop when held bytes are counted, so slow operations cost extra steps.

  private static final int STEPS_PER_ALLOCATION = 3;
  private static final int STEPS_PER_NATIVE_CALL = 2;
  private static final int MORE_STEPS_PER_NATIVE_CALL = 8;
  private static final int STEPS_PER_ERROR = 40;
  private static final int MORE_STEPS_PER_ERROR = 100;
  private static final int STEPS_PER_TEXT = 10;

  /** The slots that a table moves in a resize for the price of one step. */
  private static final int SLOTS_PER_STEP = 2;

  /**
   * The memory needed to handle one byte as Java text. An invalid byte becomes a character of two
   * bytes, which is copied into a message and then encoded as three bytes.
   */
  private static final int TEXT_BYTES_PER_BYTE = 12;

  /** With {@link #lowerCharges}, so many units of {@link #compute} cost one step. */
  private static final int UNITS_PER_STEP = 8;

  /** The value of {@link #nativeStart} while instructions run. */
  private static final long IN_SCRIPT = -1;

  private static final int MAX_RECORDED_LOOKS = 10_000;

  private final long stepLimit;

  /**
   * The steps left until the next call of the watch. Without a watch, this is the whole remaining
   * budget.
   */
  long stepsLeft;

  /** The steps left in the budget in addition to {@link #stepsLeft}. */
  private long reserve;

  private long ownStepLimit = Long.MAX_VALUE;

  /** The used steps that do not count towards {@link #ownStepLimit}. */
  private long otherSteps;

  private long stepsPerLook;
  private Runnable watch = () -> {};
  private NumberText numberText = NumberText.EXACT;
  private final long byteLimit;
  private final boolean countsHeldBytes;

  /** The part of the limit that the host uses for other things. */
  private long hostBytes;

  private boolean chargesComputing;
  private boolean hasLowerCharges;

  /** The sum of all counts of {@link #compute} under {@link #lowerCharges}. */
  private long computedUnits;

  /** The limit, less {@link #hostBytes} and {@link #bytesUsed}. */
  private long bytesLeft;

  /** What the running native functions and the host's own code hold for the script. */
  private long nativeBytes;

  /** The value of {@link #nativeBytes} when the running native function began. */
  private long nativeStart;

  private @Nullable LuaState state;
  private short lastMark;

  /** The largest argument of {@link #requireFree}. */
  private long maxTemporaryBytes;

  /** The counts at each call of the watch; null unless they are being recorded. */
  private @Nullable List<Counts> recorded;

  /** Creates a meter that limits all bytes that a script creates, garbage included. */
  public Meter(long stepLimit, long byteLimit) {
    this(stepLimit, byteLimit, false);
  }

  /** Creates a meter that limits the bytes that a script holds at one time. */
  public static Meter ofHeldBytes(long stepLimit, long byteLimit) {
    return new Meter(stepLimit, byteLimit, true);
  }

  /** How this run formats numbers. Like the costs, that depends on the version of the log. */
  public NumberText numberText() {
    return numberText;
  }

  public void setNumberText(NumberText format) {
    numberText = format;
  }

  private Meter(long stepLimit, long byteLimit, boolean countsHeldBytes) {
    this.countsHeldBytes = countsHeldBytes;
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

  /** Limits Lua's own steps. The limit is checked whenever the {@link #watch} is due. */
  public void limitOwnSteps(long limit) {
    ownStepLimit = limit;
  }

  public long stepsUsed() {
    return stepLimit - stepsLeft - reserve;
  }

  public boolean hasStepsLeft() {
    return stepsLeft + reserve > 0 && hasOwnStepsLeft();
  }

  public boolean hasOwnStepsLeft() {
    return stepsUsed() - otherSteps <= ownStepLimit;
  }

  /** The bytes charged so far. After a measurement: its result, plus what was charged since. */
  public long bytesUsed() {
    return byteLimit - hostBytes - bytesLeft;
  }

  /** Charges for work. */
  public void steps(long count) {
    stepsLeft -= count;
    if (stepsLeft < 0) {
      refill();
    }
  }

  /** Charges for work that the host does for the script. */
  public void hostSteps(long count) {
    otherSteps += count;
    steps(count);
  }

  /** Turns on the charges of {@link #compute}, which logs of earlier releases do not have. */
  public void chargeComputing() {
    chargesComputing = true;
  }

  /**
   * Lowers the charges of {@link #compute}, whose first release refused scripts that had worked.
   */
  public void lowerCharges() {
    hasLowerCharges = true;
  }

  public boolean hasLowerCharges() {
    return hasLowerCharges;
  }

  /**
   * The units of {@link #compute} that did not become steps. They still show how heavy a run was.
   */
  public long waivedSteps() {
    return computedUnits - computedUnits / UNITS_PER_STEP;
  }

  /** Like {@link #compute(long)}, for work that has another count under {@link #lowerCharges}. */
  public void compute(long earlierCount, long count) {
    compute(hasLowerCharges ? count : earlierCount);
  }

  /**
   * Charges for work that takes much longer than the other charges of its function say.
   *
   * @param count in units of a few nanoseconds
   */
  public void compute(long count) {
    long units = count < 0 ? Long.MAX_VALUE / 2 : count; // An overflow must not give steps back.
    if (hasLowerCharges) {
      long paidSteps = computedUnits / UNITS_PER_STEP;
      computedUnits += Math.min(units, Long.MAX_VALUE / 2);
      hostSteps(computedUnits / UNITS_PER_STEP - paidSteps);
    } else if (chargesComputing) {
      hostSteps(units);
    }
  }

  /** Charges for memory, before it is allocated. */
  public void allocate(long bytes) {
    if (countsHeldBytes) {
      stepsLeft -= STEPS_PER_ALLOCATION; // The next charge of steps checks the limit.
    }
    bytesLeft -= bytes;
    boolean isNative = nativeStart != IN_SCRIPT;
    if (isNative) {
      nativeBytes += bytes;
    }
    if (bytesLeft < 0) {
      reclaim(isNative ? 0 : bytes);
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

  /**
   * Charges for a value that was stored in a table.
   *
   * @param grown the result of {@link LuaTable#set}
   */
  void onStore(LuaTable table, Object key, @Nullable Object value, int grown) {
    if (!countsHeldBytes) {
      allocate(Math.max(0, grown));
    } else if (grown != LuaTable.NOT_RESIZED) {
      steps(table.slotCount() / SLOTS_PER_STEP);
      expect(grown + 2L * (Sizes.ARRAY + Sizes.NUMBER));
    } else if (value instanceof Double || key instanceof Double) {
      expect(Sizes.NUMBER);
    }
  }

  // ---- Held bytes. These methods charge nothing to a meter that counts garbage ----

  /** Like {@link #allocate}, for memory that only the count of held bytes includes. */
  public void hold(long bytes) {
    if (countsHeldBytes) {
      allocate(bytes);
    }
  }

  /** Reports that the running native function no longer holds some of the bytes it paid for. */
  public void release(long bytes) {
    nativeBytes -= bytes;
  }

  /** Reports that the running native function holds only this many of the bytes it paid for. */
  public void releaseAllBut(long bytes) {
    nativeBytes = nativeStart + bytes;
  }

  /** Ends the run unless there is space for a temporary copy of this size. */
  public void requireFree(long bytes) {
    maxTemporaryBytes = Math.max(maxTemporaryBytes, bytes);
    if (countsHeldBytes && bytes > bytesLeft) {
      reclaim(bytes);
      bytesLeft += bytes;
    }
  }

  /** Decodes a script's string for use in a message, if there is space for that. */
  public String text(LuaString string) {
    if (countsHeldBytes) {
      steps(string.length() / Long.BYTES);
      compute(STEPS_PER_TEXT + string.length() / 2);
      requireFree((long) TEXT_BYTES_PER_BYTE * string.length());
    }
    return string.toString();
  }

  /** Raises the estimate for memory that a measurement would find, or that may not be needed. */
  public void expect(long bytes) {
    if (countsHeldBytes) {
      bytesLeft -= bytes;
      if (bytesLeft < 0) {
        reclaim(0);
      }
    }
  }

  /** Sets how much of the limit the host uses for other things. The script may hold the rest. */
  public void setHostBytes(long bytes) {
    bytesLeft -= bytes - hostBytes;
    hostBytes = bytes;
    expect(0);
  }

  /**
   * Replaces the estimate in {@link #bytesUsed} with a measurement. It never throws: if its steps
   * use up the budget, the next charge ends the run.
   *
   * @return the bytes that must be free for the script to continue
   */
  public long measure() {
    Reachable reachable = walk();
    stepsLeft -= reachable.steps();
    bytesLeft = byteLimit - hostBytes - nativeBytes - reachable.bytes();
    return reachable.bytes() / MIN_FREE_DIVISOR;
  }

  /** How much of {@link #bytesUsed} a measurement would drop. This charges nothing. */
  public long garbageBytes() {
    return bytesUsed() - nativeBytes - walk().bytes();
  }

  private Reachable walk() {
    lastMark = (short) (lastMark % Short.MAX_VALUE + 1);
    Reachable reachable = new Reachable(lastMark);
    if (state != null) {
      state.addRootsTo(reachable);
    }
    reachable.finish();
    return reachable;
  }

  /** Drops garbage from the count and adds the wanted bytes, or ends the run. */
  private void reclaim(long wantedBytes) {
    if (countsHeldBytes) {
      long minFreeBytes = measure();
      bytesLeft -= wantedBytes;
      if (bytesLeft >= minFreeBytes) {
        steps(0);
        return;
      }
    }
    throw new BudgetExceededException("script used up its budget of " + byteLimit + " bytes");
  }

  /** Charges for throwing an error. */
  void onError() {
    if (countsHeldBytes) {
      steps(STEPS_PER_ERROR);
      compute(MORE_STEPS_PER_ERROR);
    }
  }

  void measureFrom(LuaState run) {
    state = run;
  }

  /** Begins a call of a native function. Returns the argument for {@link #leave}. */
  long enterNative() {
    if (countsHeldBytes) {
      steps(STEPS_PER_NATIVE_CALL);
      compute(MORE_STEPS_PER_NATIVE_CALL);
      expect(0); // See onResult.
    }
    long outer = nativeStart;
    nativeStart = nativeBytes;
    return outer;
  }

  /** Begins to run instructions. Returns the argument for {@link #leave}. */
  long enterScript() {
    long outer = nativeStart;
    nativeStart = IN_SCRIPT;
    return outer;
  }

  /** Ends a call. What a native function has made is now either reachable or garbage. */
  void leave(long outer) {
    if (nativeStart != IN_SCRIPT) {
      nativeBytes = nativeStart;
    }
    nativeStart = outer;
  }

  /**
   * Raises the estimate for a native function's result, so that no function needs to charge for a
   * small one. The result is not reachable yet, so the limit is checked at the next charge or call.
   */
  void onResult(@Nullable Object result) {
    if (countsHeldBytes && !(result instanceof Double) && result != Values.NONE) {
      bytesLeft -= Sizes.SMALL_RESULT;
      if (result instanceof Values values) {
        compute(2L * values.list.length, values.list.length);
      }
    }
  }

  /** Called when {@link #stepsLeft} is negative: takes more of the budget, or ends the run. */
  void refill() {
    long taken = Math.min(reserve, stepsPerLook - stepsLeft);
    reserve -= taken;
    stepsLeft += taken;
    if (stepsLeft < 0 || !hasOwnStepsLeft()) {
      stepsLeft = Math.max(0, stepsLeft);
      long limit = hasOwnStepsLeft() ? stepLimit : ownStepLimit;
      throw new BudgetExceededException("script used up its budget of " + limit + " steps");
    }
    if (recorded != null) {
      recorded.add(counts());
      recorded = recorded.size() > MAX_RECORDED_LOOKS ? null : recorded;
    }
    watch.run();
  }

  // ---- Repeating the charges of a SavedRun ----

  private record Counts(
      long stepsLeft,
      long reserve,
      long otherSteps,
      long computedUnits,
      long bytesUsed,
      long nativeBytes) {}

  /** All that the charges of a run depend on, as long as it needs no measurement. */
  private record Rules(
      long stepLimit,
      long ownStepLimit,
      long stepsPerLook,
      NumberText numberText,
      boolean countsHeldBytes,
      boolean chargesComputing,
      boolean hasLowerCharges) {}

  /** What a run was charged from its start. The looks matter, because limits are checked there. */
  record Recording(Rules rules, List<Counts> looks, Counts end, long neededBytes) {}

  private Counts counts() {
    return new Counts(stepsLeft, reserve, otherSteps, computedUnits, bytesUsed(), nativeBytes);
  }

  private Rules rules() {
    return new Rules(
        stepLimit,
        ownStepLimit,
        stepsPerLook,
        numberText,
        countsHeldBytes,
        chargesComputing,
        hasLowerCharges);
  }

  private boolean isUnused() {
    return stepsUsed() == 0 && bytesUsed() == 0 && !hasMeasured();
  }

  boolean hasMeasured() {
    return lastMark != 0;
  }

  /** Must precede the first charge of a run that may become a {@link SavedRun}. */
  public void beginRecording() {
    recorded = isUnused() ? new ArrayList<>() : null;
  }

  /** Returns null if the charges cannot be repeated. */
  @Nullable Recording endRecording() {
    List<Counts> looks = recorded;
    recorded = null;
    return looks == null || hasMeasured()
        ? null
        : new Recording(rules(), looks, counts(), bytesUsed() + maxTemporaryBytes);
  }

  /** Whether the recorded run would be charged the same by this meter. */
  boolean canRepeat(Recording recording) {
    return isUnused() && recording.neededBytes <= bytesLeft && recording.rules.equals(rules());
  }

  void repeat(Recording recording) {
    for (Counts look : recording.looks) {
      setCounts(look);
      watch.run();
    }
    setCounts(recording.end);
  }

  private void setCounts(Counts counts) {
    stepsLeft = counts.stepsLeft;
    reserve = counts.reserve;
    otherSteps = counts.otherSteps;
    computedUnits = counts.computedUnits;
    bytesLeft = byteLimit - hostBytes - counts.bytesUsed;
    nativeBytes = counts.nativeBytes;
  }
}
