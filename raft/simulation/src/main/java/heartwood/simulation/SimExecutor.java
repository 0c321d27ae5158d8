package heartwood.simulation;

import heartwood.raft.node.StandInExecutor;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * One of a node's threads: runs its tasks one at a time, in order and with delays. It runs nothing
 * while the process is paused, or after it has died. Confined to the simulation.
 */
public final class SimExecutor implements StandInExecutor {
  private static final long HOLD_MICROS = 10_000;

  private final SimNode node;
  private final int incarnation;
  private final EventQueue events;
  private final LongSupplier delayMicros;
  private final boolean letsStandIn;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private boolean isScheduled;
  private boolean isRunning;
  private BooleanSupplier preempts = () -> false;
  private LongPredicate isHeld = waitedMicros -> false;
  private long heldMicros;
  private Runnable afterTask = () -> {};

  SimExecutor(SimNode node, int incarnation, EventQueue events, LongSupplier delayMicros) {
    this(node, incarnation, events, delayMicros, false);
  }

  /**
   * @param letsStandIn whether other threads may stand in for this one
   */
  SimExecutor(
      SimNode node,
      int incarnation,
      EventQueue events,
      LongSupplier delayMicros,
      boolean letsStandIn) {
    this.node = node;
    this.incarnation = incarnation;
    this.events = events;
    this.delayMicros = delayMicros;
    this.letsStandIn = letsStandIn;
  }

  /** Delays each task while a condition holds, which gets the microseconds of the delay so far. */
  public void holdWhile(LongPredicate condition) {
    isHeld = condition;
  }

  void afterEachTask(Runnable action) {
    afterTask = action;
  }

  /** Lets a task end before the thread that submits it goes on, as on another core. */
  SimExecutor preemptingWhen(BooleanSupplier condition) {
    preempts = condition;
    return this;
  }

  @Override
  public void execute(Runnable task) {
    if (preempts.getAsBoolean() && !isRunning && isFree()) {
      run(task);
      return;
    }
    tasks.addLast(task);
    if (!isScheduled) {
      isScheduled = true;
      events.schedule(delayMicros.getAsLong(), this::runNext);
    }
  }

  @Override
  public boolean tryStandIn(Runnable task) {
    if (!letsStandIn || !isFree()) {
      return false;
    }
    run(task);
    return true;
  }

  private boolean isFree() {
    return !isScheduled && !isHeld.test(0) && !node.isPaused() && node.isIncarnation(incarnation);
  }

  private void run(Runnable task) {
    isRunning = true;
    try {
      task.run();
      afterTask.run();
    } finally {
      isRunning = false;
    }
  }

  /** Runs a task at once if no other task is waiting, which saves an event. */
  void executeNow(Runnable task) {
    if (isScheduled || node.isPaused()) {
      execute(task);
    } else if (node.isIncarnation(incarnation)) {
      node.run(() -> run(task));
    }
  }

  private void runNext() {
    isScheduled = false;
    if (!node.isIncarnation(incarnation)) {
      tasks.clear();
      return;
    }
    if (node.isPaused()) {
      isScheduled = true;
      events.schedule(node.pauseLeftMicros(), this::runNext);
      return;
    }
    if (isHeld.test(heldMicros)) {
      isScheduled = true;
      heldMicros += HOLD_MICROS;
      events.schedule(HOLD_MICROS, this::runNext);
      return;
    }
    heldMicros = 0;
    Runnable task = tasks.removeFirst();
    if (!tasks.isEmpty()) {
      isScheduled = true;
      events.schedule(delayMicros.getAsLong(), this::runNext);
    }
    node.run(() -> run(task));
  }
}
