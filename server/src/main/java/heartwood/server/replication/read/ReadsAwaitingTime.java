package heartwood.server.replication.read;

import heartwood.server.command.Moment;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.read.Reads.Mode;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads in order. Some of them must wait until the log's time has moved forward. Confined to
 * the apply thread, except where a method says "any thread".
 *
 * <p>Time is the stamp of the last entry, never the clock. Suppose a key has expired by the clock,
 * but not by the log. Either answer could be wrong, because a later read might contradict it.
 * Remaining times have the same problem: counted from an old stamp they are too long, and counted
 * from this clock they may be shorter than those of the next leader. So such a read, and all reads
 * after it, wait until an entry has moved the time. A read of a past time also waits while a future
 * entry could still have that stamp.
 */
final class ReadsAwaitingTime {
  private static final long NOT_WANTED = Long.MAX_VALUE;

  /**
   * Replies are flushed after this many reads, so that the event loop can send them while the apply
   * thread runs the next reads.
   */
  private static final int READS_PER_FLUSH = 128;

  /**
   * How long a follower waits for a stamp from after a read's arrival. An older stamp may be that
   * of an entry that was in flight then. After this time, it shows that the leader's clock is
   * behind.
   */
  private static final int MAX_FOLLOWER_WAIT_MILLIS = 1500;

  private final CurrentState state;
  private final BatchReads reads;
  private final BatchReplies replies;
  private final LongSupplier clockMillis;
  private final LongConsumer timeIsWanted;

  /** Invariant: the first batch waits from {@link #firstWaitingOperation} on. */
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  /**
   * A batch of reads, and the clock's time when it arrived. Its answers are at least as recent.
   *
   * @param prepared the replies that a reader has computed; null if there are none
   * @param refusal answers the batch instead of running it; null to run it
   */
  private record Waiting(
      CommandBatch batch,
      long sinceMillis,
      Mode mode,
      @Nullable PreparedReads prepared,
      @Nullable Runnable refusal) {}

  private int firstWaitingOperation;

  /** Blocking reads. They need no order, because each is its client's only pending command. */
  private final ArrayDeque<Blocked> blocked = new ArrayDeque<>();

  private record Blocked(Runnable retry, Runnable failure) {}

  /** The stamp that the waiting reads need, or {@link #NOT_WANTED}. */
  private volatile long wantedMillis = NOT_WANTED;

  ReadsAwaitingTime(
      CurrentState state,
      BatchReads reads,
      BatchReplies replies,
      LongSupplier clockMillis,
      LongConsumer timeIsWanted) {
    this.state = state;
    this.reads = reads;
    this.replies = replies;
    this.clockMillis = clockMillis;
    this.timeIsWanted = timeIsWanted;
  }

  /** Called after an entry was applied, because the log's time may have moved forward. */
  void onApplied() {
    if (state.stampMillis() >= wantedMillis) {
      List<Blocked> due = List.copyOf(blocked);
      blocked.clear();
      executeWaiting();
      due.forEach(read -> read.retry().run());
    }
  }

  /** See {@link Reads#awaitTime}. */
  void await(long millis, Runnable retry, Runnable failure) {
    blocked.addLast(new Blocked(retry, failure));
    wantTime(orNow(millis));
  }

  /** Whether reads wait for an entry that moves the log's time forward. Any thread. */
  boolean isTimeWanted() {
    return wantedMillis != NOT_WANTED;
  }

  /** The number of batches that wait. */
  int count() {
    return waiting.size();
  }

  /** Runs a batch of reads at a moment that is known to be linearizable. */
  void execute(CommandBatch batch, Mode mode, @Nullable PreparedReads prepared) {
    add(new Waiting(batch, clockMillis.getAsLong(), mode, prepared, null));
  }

  /** Answers a batch without running it, after all batches before it. */
  void refuse(CommandBatch batch, Runnable refusal) {
    add(new Waiting(batch, 0, Mode.LEADER, null, refusal));
  }

  private void add(Waiting last) {
    waiting.addLast(last);
    if (waiting.size() == 1) {
      executeWaiting();
    }
  }

  private void executeWaiting() {
    for (Waiting first = waiting.peekFirst(); first != null; first = waiting.peekFirst()) {
      CommandBatch batch = first.batch();
      Runnable refusal = first.refusal();
      if (refusal != null) {
        waiting.removeFirst();
        refusal.run();
        continue;
      }
      for (int i = firstWaitingOperation; i < batch.count(); i++) {
        if (i > 0 && i % READS_PER_FLUSH == 0) {
          replies.flush();
        }
        if (isOfLaterTime(batch, i)) {
          firstWaitingOperation = i;
          wantTime(orNow(((Moment.Time) batch.moment(i)).millis() + 1));
          return;
        } else if (!reads.tryAnswer(batch, i, first.prepared())
            && !reads.tryRead(batch, i, first.mode(), sinceMillis(first))) {
          firstWaitingOperation = i;
          wantTime(
              first.mode() == Mode.FOLLOWER ? state.stampMillis() + 1 : orNow(first.sinceMillis()));
          return;
        }
      }
      firstWaitingOperation = 0;
      waiting.removeFirst();
    }
    if (blocked.isEmpty()) {
      wantedMillis = NOT_WANTED;
    }
  }

  /** Whether a read asks for a time that a future entry could still have as its stamp. */
  private boolean isOfLaterTime(CommandBatch batch, int operation) {
    return batch.isPastRead(operation)
        && batch.moment(operation) instanceof Moment.Time time
        && time.millis() >= state.stampMillis();
  }

  private long sinceMillis(Waiting waits) {
    long stamp = state.stampMillis();
    boolean isLeaderBehind =
        waits.mode() == Mode.FOLLOWER
            && stamp >= wantedMillis
            && clockMillis.getAsLong() - waits.sinceMillis() >= MAX_FOLLOWER_WAIT_MILLIS;
    return isLeaderBehind ? stamp : waits.sinceMillis();
  }

  private long orNow(long millis) {
    return Math.max(millis, clockMillis.getAsLong());
  }

  private void wantTime(long atLeastMillis) {
    if (wantedMillis == NOT_WANTED || state.stampMillis() >= wantedMillis) {
      wantedMillis = atLeastMillis;
      timeIsWanted.accept(atLeastMillis);
    }
  }

  /** See {@link Reads#failAwaitingTime}. */
  void failAll(ObjIntConsumer<CommandBatch> failure) {
    int from = firstWaitingOperation;
    firstWaitingOperation = 0;
    wantedMillis = NOT_WANTED;
    while (!blocked.isEmpty()) {
      blocked.removeFirst().failure().run();
    }
    for (Waiting first = waiting.pollFirst(); first != null; first = waiting.pollFirst()) {
      Runnable refusal = first.refusal();
      if (refusal == null) {
        failure.accept(first.batch(), from);
        from = 0;
      } else {
        refusal.run();
      }
    }
  }
}
