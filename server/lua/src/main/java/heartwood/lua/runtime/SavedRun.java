package heartwood.lua.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A run between two calls, from which later runs continue instead of repeating its work. Confined
 * to one thread from {@link #resume} to {@link #tryReset}.
 *
 * <p>Invariant: a resumed run cannot tell that it is one. It has the same values and the same
 * charges, and sees nothing of earlier runs. So nodes agree, whether or not they have saved a run.
 */
public final class SavedRun {
  /*
   * Runs use the saved values themselves, because a copy would cost as much as the library is
   * large. Only tables and cells can change, and a reset restores them from shallow copies.
   */

  private static final int BYTES_A_VALUE = 64;

  private final LuaState saved;
  private final Meter.Recording charges;
  private final List<Closure> closures = new ArrayList<>();
  private final List<LuaTable> tables = new ArrayList<>();
  private final List<LuaTable> tableCopies = new ArrayList<>();
  private final List<Cell> cells = new ArrayList<>();
  private final List<@Nullable Object> cellValues = new ArrayList<>();

  private SavedRun(LuaState state, Meter.Recording charges) {
    // The run's own meter would keep its host reachable.
    this.saved = state.fork(new Meter(0, 0));
    this.charges = charges;
  }

  /**
   * Saves a run whose meter was {@linkplain Meter#beginRecording recording}. The run may go on as
   * if it had been resumed. Returns null without a recording, or if it is too large, or has state
   * that cannot be restored, such as random numbers.
   *
   * @param hostState the one attachment that the run may have used. The host keeps it
   */
  public static @Nullable SavedRun of(LuaState state, Class<?> hostState, long maxBytes) {
    Meter.Recording charges = state.meter().endRecording();
    if (charges == null || state.hasNumbered() || !state.hasUsedOnly(hostState)) {
      return null;
    }
    SavedRun run = new SavedRun(state, charges);
    return run.bytes() <= maxBytes && run.tryCollect() ? run : null;
  }

  private boolean tryCollect() {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    ArrayDeque<Object> pending = new ArrayDeque<>();
    Consumer<@Nullable Object> visitor =
        value -> {
          // The values of the sandbox have a number, and never change.
          boolean isOwn =
              value instanceof Cell || (value instanceof Numbered each && each.number() == 0);
          if (value != null && isOwn && seen.add(value)) {
            pending.push(value);
          }
        };
    saved.forEachRoot(visitor);
    for (Object next = pending.poll(); next != null; next = pending.poll()) {
      if (next instanceof LuaTable table) {
        table.isChanged = false;
        tables.add(table);
        tableCopies.add(table.copy());
        table.forEachReference(visitor);
      } else if (next instanceof Cell cell) {
        cells.add(cell);
        cellValues.add(cell.value);
        visitor.accept(cell.value);
      } else if (next instanceof Closure closure) {
        closures.add(closure);
        Arrays.asList(closure.upvalues).forEach(visitor);
      } else {
        return false; // A coroutine, or a native function with state of its own.
      }
    }
    return true;
  }

  /** An estimate of the memory, including the compiled code. */
  public long bytes() {
    return 2 * charges.neededBytes()
        + (long) BYTES_A_VALUE * (charges.looks().size() + saved.globals.slotCount());
  }

  /** Whether a new run with this meter would arrive at the saved state. */
  public boolean canResume(Meter meter) {
    return meter.canRepeat(charges);
  }

  /** Charges a meter for the saved work, which runs its watch. If that throws, no reset is due. */
  public LuaState resume(Meter meter) {
    meter.repeat(charges);
    return saved.fork(
        meter); // Afterwards, so that a watch that measures and throws leaves no marks.
  }

  /** Undoes what a run has changed. If this returns false, the saved run must be dropped. */
  public boolean tryReset(LuaState ended) {
    if (ended.meter().hasMeasured()) {
      return false; // Its marks would mislead the next measurement.
    }
    for (int i = 0; i < tables.size(); i++) {
      LuaTable table = tables.get(i);
      if (table.isChanged) {
        table.takeContentsOf(tableCopies.get(i));
        table.isChanged = false;
      }
    }
    for (int i = 0; i < cells.size(); i++) {
      cells.get(i).value = cellValues.get(i);
    }
    if (ended.hasNumbered()) {
      tables.forEach(table -> table.setNumber(0));
      closures.forEach(closure -> closure.setNumber(0));
    }
    return true;
  }
}
