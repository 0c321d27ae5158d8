package heartwood.server.dispatch.blocking;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.server.dispatch.blocking.WaitQueue.Place;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.replication.Deadlines;
import heartwood.server.replication.apply.BlockedExecution;
import heartwood.server.replication.apply.BlockedExecution.Supply;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the apply thread what the keys of queues hold, and offers that to their clients. Confined to
 * the raft loop.
 *
 * <p>Results and signals come from the apply thread in the order in which they arose. So a check
 * that is pending when a signal arrives will see that write, and a queue needs at most one.
 */
public final class QueueChecks {
  private static final Logger logger = LoggerFactory.getLogger(QueueChecks.class);

  /** After checks that have read this many rows, the apply thread does other work first. */
  private static final int ROWS_A_SLICE = 2000;

  /** Runs on the apply thread. */
  @FunctionalInterface
  private interface Check {
    Result run(long clockMillis);
  }

  /**
   * @param rowCount about how many rows the check has read
   * @param report runs on the raft loop
   */
  private record Result(long rowCount, Runnable report) {}

  private final Executor raftLoop;
  private final Executor apply;
  private final BlockedExecution execution;
  private final LongSupplier clockMillis;
  private final BooleanSupplier hasSpace;
  private final LongAdder missedWakeUps;
  private final Runnable afterReports;
  private final Deadlines<WaitQueue> timers = new Deadlines<>();

  /** The checks of this turn of the loop. */
  private ArrayDeque<Check> unsent = new ArrayDeque<>();

  /**
   * @param clockMillis the time of the next entry. On an idle cluster, the log's time stands still
   * @param hasSpace whether the node has space for more data
   * @param afterReports runs when clients may have become due
   */
  public QueueChecks(
      EngineThreads threads,
      ReplicatedKeyspace state,
      LongSupplier clockMillis,
      BooleanSupplier hasSpace,
      LongAdder missedWakeUps,
      Runnable afterReports) {
    this.raftLoop = threads.raftLoop();
    this.apply = threads.apply();
    this.execution = state.blocking();
    this.clockMillis =
        () -> Math.max(clockMillis.getAsLong(), state.applied().present().stampMillis());
    this.hasSpace = hasSpace;
    this.missedWakeUps = missedWakeUps;
    this.afterReports = afterReports;
  }

  /** Checks a queue whose key may have gained elements. */
  void signal(WaitQueue queue) {
    queue.isExhausted = false;
    check(queue);
  }

  /**
   * Checks a queue again after one of its clients has become idle or has ended. The key may have
   * elements that the client was expected to take, or may have been signalled while no client was
   * idle.
   */
  void review(Place place) {
    if (place.queue.first() == null) {
      timers.remove(place.queue.timer);
    } else if (!place.queue.isExhausted) {
      check(place.queue);
    }
  }

  /** Checks a queue that has an idle client, unless a check is pending. */
  void check(WaitQueue queue) {
    Place place = queue.isCheckPending ? null : queue.firstIdle();
    if (place == null) {
      return;
    }
    queue.isCheckPending = true;
    BlockingRequest asked = place.waiter.asked();
    Arguments args = place.waiter.args();
    add(
        now -> {
          Supply found =
              execution.supply(asked, args, place.waiter.database(), place.keyIndex, false, now);
          return new Result(
              found.rowCount(),
              () -> {
                queue.isCheckPending = false;
                tryOffer(queue, found);
              });
        });
  }

  /** Checks all keys of a client that begins to wait, and reports the result on the raft loop. */
  void checkAllKeys(Waiter client, Consumer<FirstCheck> report) {
    add(
        now -> {
          FirstCheck found = FirstCheck.run(execution, client, hasSpace.getAsBoolean(), now);
          return new Result(found.rowCount(), () -> report.accept(found));
        });
  }

  /**
   * Takes what a check has found for a queue, and serves its idle clients with that. Returns
   * whether elements are left for a new client.
   */
  boolean tryOffer(WaitQueue queue, Supply found) {
    if (queue.first() == null) {
      return false;
    }
    boolean wasTimerDue = queue.timer != null && queue.timer.at() <= found.nowMillis();
    if (found.count() > 0 && queue.isExhausted && queue.hasIdle() && !wasTimerDue) {
      missedWakeUps.increment();
      logger.error("blocked clients were not woken by a write type={}", queue.rivals.type());
    }
    timers.remove(queue.timer);
    queue.isExhausted = found.count() == 0 && found.untilMillis() > found.nowMillis();
    queue.timer = queue.isExhausted ? timers.add(found.untilMillis(), queue) : null;
    return queue.offer(found.count());
  }

  /**
   * Signals the queues of XREADGROUP with CLAIM whose pending stream entry has been idle for long
   * enough. Called once a tick.
   */
  void tick() {
    while (timers.first() != Deadlines.NEVER && timers.first() <= clockMillis.getAsLong()) {
      signal(timers.removeFirst());
    }
  }

  /** Whether a timer may fire within a node's longest sleep. */
  boolean needsTicks() {
    return timers.first() != Deadlines.NEVER && timers.first() <= clockMillis.getAsLong() + 1100;
  }

  /** Sends a check to the apply thread, together with the others of this turn of the loop. */
  private void add(Check check) {
    if (unsent.isEmpty()) {
      raftLoop.execute(this::send);
    }
    unsent.addLast(check);
  }

  private void send() {
    ArrayDeque<Check> batch = unsent;
    unsent = new ArrayDeque<>();
    long now = clockMillis.getAsLong();
    apply.execute(() -> runSlice(batch, now));
  }

  /** On the apply thread. */
  private void runSlice(ArrayDeque<Check> batch, long now) {
    List<Runnable> reports = new ArrayList<>();
    for (long rows = 0; rows < ROWS_A_SLICE && !batch.isEmpty(); ) {
      Result result = batch.removeFirst().run(now);
      rows += result.rowCount();
      reports.add(result.report());
    }
    raftLoop.execute(
        () -> {
          reports.forEach(Runnable::run);
          afterReports.run();
        });
    if (!batch.isEmpty()) {
      apply.execute(() -> runSlice(batch, now));
    }
  }
}
