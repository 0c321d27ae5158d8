package heartwood.raft.node;

import heartwood.raft.log.LogException;
import heartwood.raft.message.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes committed entries to the state machine, in order. Confined to the raft loop, except for
 * what runs on the apply thread.
 *
 * <p>If the state is lost, nothing is applied until a snapshot has replaced it. A damaged entry
 * blocks all later ones until it is repaired, or until a snapshot includes it. In the meantime,
 * reads that need these entries wait for a while and then fail, and proposals of this node have an
 * unknown outcome. Replies carry no sequence number, so the apply thread determines their order.
 * Some outcomes are reported through the loop. The applier counts these pending reports and sends
 * no other reply until they are done.
 */
final class Applier {
  private static final int MAX_APPLY_BYTES = 4 << 20;
  private static final int READ_PATIENCE_TICKS = 150;

  /** A batch with more reads than this always runs on the apply thread. */
  private static final int MAX_QUICK_READS = 64;

  /** Reads committed entries, as {@link SoundEntries} does. Any thread. */
  interface Source {
    List<LogEntry> entries(long fromIndex, long toIndex, int maxBytes);
  }

  private final StateMachine stateMachine;
  private final Source source;
  private final NodeExecutors executors;
  private final Consumer<LogException.Corrupt> onDamage;
  private final Consumer<Throwable> onFailure;
  private final LateEntries late;
  private final BooleanSupplier isDiskQuick;

  /** The blocked ranges of entries, by first index. */
  private final TreeMap<Long, Range> blocked = new TreeMap<>();

  /** Whether there is no state to apply entries to. */
  private boolean isStateLost;

  /** Whether a newly installed snapshot may have made waiting reads ready. */
  private boolean mayHaveReadyReads;

  /**
   * The last entry that the state machine has applied since the start. The apply thread sets it.
   */
  private volatile long passedIndex;

  /** How long entries have been blocked. */
  private int blockedTicks;

  /** Whether failed reads are about to be reported. No other read is answered before them. */
  private boolean isFailingReads;

  /**
   * Outcomes being reported through the loop. Direct replies in the meantime would overtake them.
   */
  private int reportsInFlight;

  /**
   * Reads that need entries which are not applied yet, and all reads after them. Confined to the
   * apply thread.
   */
  private final ArrayDeque<Reads> waitingReads = new ArrayDeque<>();

  private record Reads(List<ReadRequest> requests, long index) {}

  /**
   * @param own proposals of this node among the entries, by index; confined to the apply thread
   */
  private record Range(long fromIndex, long toIndex, TreeMap<Long, Proposal> own) {}

  /**
   * @param mayBeLate whether committed entries may wait for the next tick
   * @param isDiskQuick false while the disk is slow or stalled. The raft loop then runs no task on
   *     the state, because a page fault would stop its heartbeats
   */
  Applier(
      StateMachine stateMachine,
      Source source,
      NodeExecutors executors,
      Consumer<LogException.Corrupt> onDamage,
      Consumer<Throwable> onFailure,
      BooleanSupplier mayBeLate,
      BooleanSupplier isDiskQuick) {
    this.stateMachine = stateMachine;
    this.source = source;
    this.executors = executors;
    this.onDamage = onDamage;
    this.onFailure = onFailure;
    this.isDiskQuick = isDiskQuick;
    this.late = new LateEntries(mayBeLate, (from, to) -> applyNow(from, to, Map.of()));
  }

  /** Tells the applier that there is no state. Call this only before the first entry. */
  void onStateLost() {
    isStateLost = true;
  }

  /** Handles an installed snapshot, which covers all blocked entries up to its index. */
  void onStateInstalled(long index) {
    isStateLost = false;
    mayHaveReadyReads = true;
    List<Range> ranges = new ArrayList<>(blocked.values());
    blocked.clear();
    for (Range range : ranges) {
      long fromIndex = Math.max(range.fromIndex, index + 1);
      if (fromIndex <= range.toIndex) {
        blocked.put(fromIndex, new Range(fromIndex, range.toIndex, range.own));
      }
    }
  }

  boolean hasApplied(long index) {
    return index <= passedIndex;
  }

  boolean isStateLost() {
    return isStateLost;
  }

  /**
   * @param own proposals of this node among the entries, by index; must not change afterwards
   */
  void apply(long fromIndex, long toIndex, Map<Long, Proposal> own) {
    if (!own.isEmpty() || !late.tryAdd(fromIndex, toIndex)) {
      late.flush();
      applyNow(fromIndex, toIndex, own);
    }
  }

  /** Applies the entries that would wait for the next tick. */
  void applyLateEntries() {
    late.flush();
  }

  private void applyNow(long fromIndex, long toIndex, Map<Long, Proposal> own) {
    Range range = new Range(fromIndex, toIndex, new TreeMap<>(own));
    if (blocked.isEmpty() && !isStateLost) {
      submit(range);
    } else {
      addToBlocked(range);
      executors.apply().execute(() -> giveUp(range));
    }
  }

  /**
   * Adds a blocked range. Merges adjacent ranges, because many may arrive while applying is
   * blocked.
   */
  private void addToBlocked(Range range) {
    Map.Entry<Long, Range> last = blocked.lastEntry();
    if (last == null || last.getValue().toIndex + 1 != range.fromIndex) {
      blocked.put(range.fromIndex, range);
    } else {
      blocked.put(last.getKey(), new Range(last.getKey(), range.toIndex, last.getValue().own));
    }
  }

  /**
   * Reports the outcome of a proposal on the loop, after the replies to all entries committed
   * before it.
   */
  void reportOutcome(Runnable report) {
    late.flush();
    executors.apply().execute(() -> reportViaLoop(report));
  }

  /**
   * Apply thread. Runs the report on the loop, and blocks later direct replies until it is done.
   */
  private void reportViaLoop(Runnable report) {
    reportsInFlight++;
    executors
        .loop()
        .execute(
            () -> {
              report.run();
              executors.apply().execute(() -> reportsInFlight--);
            });
  }

  /** Answers reads in order, once the state has applied the index that they need. */
  void serve(List<ReadRequest> requests, long index) {
    late.flush();
    runApplying(
        areQuick(requests),
        () -> true,
        () -> {
          waitingReads.addLast(new Reads(requests, index));
          serveWaitingReads();
        });
  }

  private static boolean areQuick(List<ReadRequest> requests) {
    int count = 0;
    for (ReadRequest request : requests) {
      count += request.count();
      if (count > MAX_QUICK_READS || !request.isQuick()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Runs a task on the apply thread, or on the calling thread if the task is quick and the apply
   * thread is idle. That saves the client two thread switches.
   */
  private void runApplying(boolean isQuick, BooleanSupplier isQuickInState, Runnable task) {
    boolean isDone = isQuick && tryStandIn(() -> runUnlessBurdened(isQuickInState, task));
    if (!isDone) {
      executors.apply().execute(task);
    }
  }

  /** See {@link RaftNode#tryRunOnState}. */
  boolean tryStandIn(Runnable task) {
    return isDiskQuick.getAsBoolean()
        && executors.apply() instanceof StandInExecutor thread
        && thread.tryStandIn(() -> stateMachine.runInline(task));
  }

  /**
   * Runs a task on the raft loop in place of the apply thread. If other work is waiting, queues the
   * task instead, because that work may be slow and must not run on the loop.
   */
  private void runUnlessBurdened(BooleanSupplier isQuickInState, Runnable task) {
    if (waitingReads.isEmpty() && stateMachine.isUnburdened() && isQuickInState.getAsBoolean()) {
      task.run();
    } else {
      executors.apply().execute(task);
    }
  }

  private void serveWaitingReads() {
    while (!waitingReads.isEmpty()
        && waitingReads.getFirst().index() <= stateMachine.appliedIndex()) {
      waitingReads.removeFirst().requests().forEach(ReadRequest::ready);
    }
  }

  /** Whether committed entries cannot be applied at present. */
  boolean isBlocked() {
    return isStateLost || !blocked.isEmpty();
  }

  /** The index of the first blocked entry, or 0. */
  long blockedIndex() {
    return blocked.isEmpty() ? 0 : blocked.firstKey();
  }

  /** Counts a tick. Fails reads that have waited too long for blocked entries. */
  void tick() {
    late.tick();
    blockedTicks = blocked.isEmpty() && !isStateLost ? 0 : blockedTicks + 1;
    if (blockedTicks >= READ_PATIENCE_TICKS && !isFailingReads) {
      blockedTicks = 0;
      isFailingReads = true;
      executors.apply().execute(this::failWaitingReads);
    }
    if (mayHaveReadyReads && !isFailingReads) {
      mayHaveReadyReads = false;
      executors.apply().execute(this::serveWaitingReads);
    }
  }

  boolean needsTicks() {
    return isBlocked() || mayHaveReadyReads || !late.isEmpty();
  }

  private void failWaitingReads() {
    List<Reads> failed = new ArrayList<>(waitingReads);
    waitingReads.clear();
    executors
        .loop()
        .execute(
            () -> {
              failed.forEach(reads -> reads.requests().forEach(ReadRequest::failed));
              isFailingReads = false;
            });
  }

  /** Tries to apply the blocked entries again. */
  void retryBlocked() {
    if (isFailingReads || isStateLost) {
      return; // Later reads must not be answered first. The next tick tries again.
    }
    TreeMap<Long, Range> ranges = new TreeMap<>(blocked);
    blocked.clear();
    ranges.values().forEach(this::submit);
  }

  private void submit(Range range) {
    runApplying(
        isQuick(range),
        () -> stateMachine.appliesQuickly(range.own.firstEntry().getValue()),
        () -> {
          try {
            run(range);
            serveWaitingReads();
          } catch (Throwable failure) {
            executors.loop().execute(() -> onFailure.accept(failure));
          }
        });
  }

  /** Whether the range is a single entry that this node proposed and that is quick to apply. */
  private boolean isQuick(Range range) {
    return range.fromIndex == range.toIndex
        && range.own.size() == 1
        && range.own.firstEntry().getValue().isQuick();
  }

  private void run(Range range) {
    long applied = stateMachine.appliedIndex();
    if (range.fromIndex > applied + 1) { // An earlier entry is blocked.
      block(range, range.fromIndex, null);
      return;
    }
    long index = applied + 1;
    // Earlier entries are part of a snapshot that was installed in the meantime.
    while (!range.own.isEmpty() && range.own.firstKey() < index) {
      reportViaLoop(range.own.pollFirstEntry().getValue()::unknown);
    }
    while (index <= range.toIndex) {
      List<LogEntry> entries;
      try {
        entries = source.entries(index, range.toIndex, MAX_APPLY_BYTES);
      } catch (LogException.Corrupt damage) {
        if (damage.index() != index) {
          throw damage; // Something other than an entry is damaged, so no repair can help.
        }
        block(range, index, damage);
        return;
      }
      for (LogEntry entry : entries) {
        apply(entry, range.own.remove(entry.index()));
        index = entry.index() + 1;
      }
    }
  }

  private void apply(LogEntry entry, @Nullable Proposal own) {
    if (own != null && reportsInFlight > 0) {
      stateMachine.apply(entry, null);
      passedIndex = entry.index();
      reportViaLoop(own::unknown);
    } else {
      stateMachine.apply(entry, own);
      passedIndex = entry.index();
    }
  }

  /** Reports unknown outcomes instead of letting clients wait for a long time. */
  private void giveUp(Range range) {
    range.own.values().forEach(proposal -> reportViaLoop(proposal::unknown));
    range.own.clear();
  }

  private void block(Range range, long fromIndex, LogException.@Nullable Corrupt damage) {
    giveUp(range);
    Range rest = new Range(fromIndex, range.toIndex, range.own);
    executors
        .loop()
        .execute(
            () -> {
              blocked.put(fromIndex, rest);
              if (damage != null) {
                onDamage.accept(damage);
              }
            });
  }
}
