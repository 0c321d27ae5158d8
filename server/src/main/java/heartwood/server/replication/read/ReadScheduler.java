package heartwood.server.replication.read;

import static heartwood.server.replication.read.ReadOutcome.AWAITS_APPLY_THREAD;
import static heartwood.server.replication.read.ReadOutcome.AWAITS_LONG_READ;
import static heartwood.server.replication.read.ReadOutcome.AWAITS_MEMORY;
import static heartwood.server.replication.read.ReadOutcome.AWAITS_READER;
import static heartwood.server.replication.read.ReadOutcome.AWAITS_TIME;
import static heartwood.server.replication.read.ReadOutcome.TAKEN;

import heartwood.engine.command.Moment;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.Replies;
import heartwood.server.replication.read.Reads.Mode;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The one place where reads wait. {@link #attempt} answers a read, or names its reason to wait. A
 * waiting read holds back the later reads of its own client, and no others. Confined to the apply
 * thread, except where noted.
 *
 * <p>A read sees the state at the time when it runs. That is correct, because it may take effect at
 * any moment before its answer, as long as it does not see a later write of its client.
 *
 * <p>Only the log decides what has expired. If a key has expired by the clock alone, a later read
 * might contradict either answer. So the read waits until an entry has moved the log's time.
 */
final class ReadScheduler {
  private static final long NOT_WANTED = Long.MAX_VALUE;

  /** Replies leave after this many reads, so that the event loop sends while later reads run. */
  private static final int READS_PER_FLUSH = 128;

  /** The waiting reads of one client. The limit on pending commands bounds them. */
  private static final class ClientQueue {
    final ArrayDeque<PendingRead> reads = new ArrayDeque<>();

    /** Why the first read waits; TAKEN while the queue runs, so that no wake-up runs it twice. */
    ReadOutcome reason = TAKEN;

    /**
     * How many of these reads precede a write or a PUBLISH of their client. They run even if the
     * memory for replies is full.
     */
    int urgentCount;

    /**
     * Whether these reads arrived with entries. A client's unanswered reads all take the same
     * route, so the first one decides.
     */
    boolean isFromEntries() {
      return reads.getFirst().batch.mode == Mode.IN_ENTRY;
    }
  }

  /** A blocking read. It needs no queue, because it is its client's only pending command. */
  private record Blocked(Runnable retry, Runnable failure) {}

  private final CurrentState state;
  private final ReadAnswers answers;
  private final LongReads longReads;
  private final InlineReads inline;
  private final Replies replies;
  private final ReadClock clock;

  /** Invariant: no queue is empty. */
  private final Map<Client, ClientQueue> queues = new LinkedHashMap<>();

  private final ArrayDeque<Blocked> blocked = new ArrayDeque<>();

  /** The earliest stamp that a waiting read needs, or {@link #NOT_WANTED}. */
  private volatile long wantedMillis = NOT_WANTED;

  /** Whether a client waits for the apply thread. */
  private boolean hasMovedReads;

  ReadScheduler(
      CurrentState state,
      ReadAnswers answers,
      LongReads longReads,
      InlineReads inline,
      Replies replies,
      ReadClock clock) {
    this.state = state;
    this.answers = answers;
    this.longReads = longReads;
    this.inline = inline;
    this.replies = replies;
    this.clock = clock;
    replies.onRoom(() -> wake(AWAITS_MEMORY));
    longReads.onAnswered(() -> wake(AWAITS_LONG_READ));
  }

  // ---- Arrival ----

  void add(ReadBatch batch, @Nullable ObjIntConsumer<CommandBatch> refusal) {
    for (int i = 0; i < batch.commands.count(); i++) {
      PendingRead read = new PendingRead(batch, i);
      read.refusal = refusal;
      add(read);
      maybeFlush(i);
    }
  }

  void add(PendingRead read) {
    if (!queues.isEmpty() && read.isPubSub()) {
      // A subscriber may react to a message with a write, which earlier reads must not see.
      hurry(read.client());
    }
    ClientQueue queue = queues.isEmpty() ? null : queues.get(read.client());
    if (queue == null) {
      ReadOutcome outcome = attempt(read, false);
      if (outcome == TAKEN) {
        return;
      }
      queue = new ClientQueue();
      queues.put(read.client(), queue);
      hold(queue, read, outcome);
    }
    if (read.batch.mode == Mode.IN_ENTRY) {
      answers.reserve(read); // The failure of a later entry does not pass through this queue.
    }
    queue.reads.addLast(read);
  }

  /**
   * Answers a blocking read, or queues it until memory is free. Returns false if it needs a later
   * log time, after which it may have to block again.
   */
  boolean tryAddBlocked(PendingRead read) {
    read.mayAwaitApplyThread = false;
    ReadOutcome outcome = attempt(read, false);
    if (outcome == AWAITS_MEMORY && answers.tryReserve(read)) {
      add(read);
      return true;
    }
    return outcome == TAKEN;
  }

  /** See {@link Reads#awaitTime}. */
  void awaitTime(long millis, Runnable retry, Runnable failure) {
    blocked.addLast(new Blocked(retry, failure));
    wantTime(Math.max(millis, clock.millis().getAsLong()));
  }

  // ---- The decision ----

  private ReadOutcome attempt(PendingRead read, boolean isUrgent) {
    if (answers.tryAnswerWithoutState(read)) {
      return TAKEN;
    }
    if (read.batch.awaitsReader) {
      return AWAITS_READER;
    }
    if (stampAfterMoment(read) > state.stampMillis()) {
      return AWAITS_TIME;
    }
    if (inline.mustMove(read)) {
      return AWAITS_APPLY_THREAD;
    }
    // Replies can be a thousand times larger than their requests, so they could fill the memory.
    Client client = read.client();
    if (!isUrgent && !read.isSilent()) {
      if (longReads.isReading(client)) {
        return AWAITS_LONG_READ;
      }
      if (!hasRoom(client)) {
        return attemptWithoutRoom(read);
      }
    }
    return answers.answer(read, false);
  }

  /**
   * Tries a read once with a small reply while memory is short, so that large replies to other
   * clients do not stop small reads.
   */
  private ReadOutcome attemptWithoutRoom(PendingRead read) {
    if (answers.tryDropAbandoned(read)) {
      return TAKEN;
    }
    if (read.isLarge || !replies.hasRoomForSmall(read.client())) {
      return AWAITS_MEMORY;
    }
    if (!answers.tryReserve(read)) {
      return AWAITS_TIME;
    }
    ReadOutcome outcome = answers.answer(read, true);
    read.isLarge = outcome == AWAITS_MEMORY;
    return outcome;
  }

  private boolean hasRoom(Client client) {
    if (replies.hasRoom(client)) {
      return true;
    }
    // Register before the second check, or a reply received in between would be missed.
    replies.awaitRoom();
    return replies.hasRoom(client);
  }

  /**
   * The log time that a read of a past time must wait for, so that no future entry can still fall
   * into that millisecond; 0 for other reads.
   */
  private static long stampAfterMoment(PendingRead read) {
    CommandBatch commands = read.batch.commands;
    return read.batch.sinceMillis > 0
            && commands.isPastRead(read.operation)
            && commands.moment(read.operation) instanceof Moment.Time time
        ? time.millis() + 1
        : 0;
  }

  private void hold(ClientQueue queue, PendingRead first, ReadOutcome reason) {
    queue.reason = reason;
    hasMovedReads |= reason == AWAITS_APPLY_THREAD;
    if (reason == AWAITS_TIME) {
      long momentMillis = stampAfterMoment(first);
      boolean needsAnyEntry =
          first.batch.mode == Mode.FOLLOWER && momentMillis <= state.stampMillis();
      long nowMillis = Math.max(first.batch.sinceMillis, clock.millis().getAsLong());
      wantTime(needsAnyEntry ? state.stampMillis() + 1 : Math.max(momentMillis, nowMillis));
    }
  }

  private void wantTime(long atLeastMillis) {
    if (atLeastMillis < wantedMillis) {
      wantedMillis = atLeastMillis;
      clock.timeIsWanted().accept(atLeastMillis);
    }
  }

  // ---- Wake-ups ----

  boolean hasMovedReads() {
    return hasMovedReads;
  }

  /** Runs the reads that the raft loop has left to the apply thread. */
  void runMovedReads() {
    hasMovedReads = false;
    wake(AWAITS_APPLY_THREAD);
  }

  void onReaderEnded(ReadBatch batch) {
    batch.awaitsReader = false;
    for (int i = 0; i < batch.commands.count(); i++) {
      ClientQueue queue = queues.get(batch.commands.client(i));
      if (queue != null && queue.reason == AWAITS_READER) {
        run(queue, queue.reads.size());
      }
      maybeFlush(i);
    }
    answers.flush();
  }

  /**
   * Called after each entry. Wakes the reads that wait for the log's time, if it has moved far
   * enough.
   */
  void onApplied() {
    if (state.stampMillis() < wantedMillis) {
      return;
    }
    long nanos = clock.monotonicNanos().getAsLong();
    for (ClientQueue queue : queuesWith(each -> each.reason == AWAITS_TIME)) {
      for (PendingRead read : queue.reads) {
        read.isTimeSettled |= read.batch.tryEndWaitAt(state.stampMillis(), nanos);
      }
    }
    endWaitForTime().forEach(read -> read.retry().run());
  }

  /** Fails the reads that wait for the log's time, because no leader advances it. */
  void failAwaitingTime(ObjIntConsumer<CommandBatch> refusal) {
    for (ClientQueue queue : queuesWith(each -> each.reason == AWAITS_TIME)) {
      queue.reads.forEach(read -> read.refusal = refusal);
    }
    endWaitForTime().forEach(read -> read.failure().run());
  }

  private List<Blocked> endWaitForTime() {
    List<Blocked> due = List.copyOf(blocked);
    blocked.clear();
    wantedMillis = NOT_WANTED;
    wake(AWAITS_TIME);
    return due;
  }

  /** See {@link Reads#onLoaded}. */
  void onLoaded() {
    for (ClientQueue queue : queuesWith(ClientQueue::isFromEntries)) {
      queues.remove(queue.reads.getFirst().client());
      queue.reads.forEach(read -> answers.reject(read, ReadLimit.REPLACED));
    }
    wake(AWAITS_LONG_READ);
    wake(AWAITS_MEMORY);
  }

  /** Ends the wait for memory of a client's reads, which must not see what the client does next. */
  void hurry(Client client) {
    ClientQueue queue = queues.isEmpty() ? null : queues.get(client);
    if (queue != null) {
      queue.urgentCount = queue.reads.size();
      if (queue.reason == AWAITS_MEMORY || queue.reason == AWAITS_LONG_READ) {
        run(queue, queue.urgentCount);
      }
    }
  }

  void hurryAllFromEntries() {
    queuesWith(ClientQueue::isFromEntries).forEach(each -> hurry(each.reads.getFirst().client()));
  }

  /** Runs the clients that wait for this reason, in turns. Scarce memory is shared read by read. */
  private void wake(ReadOutcome reason) {
    ArrayDeque<ClientQueue> turns = new ArrayDeque<>(queuesWith(each -> each.reason == reason));
    if (turns.isEmpty()) {
      return;
    }
    turns.forEach(queue -> queue.reason = TAKEN);
    while (!turns.isEmpty()) {
      ClientQueue queue = turns.removeFirst();
      if (run(queue, reason == AWAITS_MEMORY ? 1 : READS_PER_FLUSH)) {
        turns.addLast(queue);
      }
    }
    answers.flush();
  }

  /** Runs some reads of a queue. Returns true if it has more that may be ready. */
  private boolean run(ClientQueue queue, int maxReads) {
    queue.reason = TAKEN;
    for (int i = 0; i < maxReads; i++) {
      PendingRead read = queue.reads.getFirst();
      ReadOutcome outcome =
          answers.tryDropAbandoned(read) ? TAKEN : attempt(read, queue.urgentCount > 0);
      if (outcome != TAKEN) {
        hold(queue, read, outcome);
        return false;
      }
      queue.reads.removeFirst();
      queue.urgentCount = Math.max(0, queue.urgentCount - 1);
      if (queue.reads.isEmpty()) {
        queues.remove(read.client());
        return false;
      }
    }
    return true;
  }

  private void maybeFlush(int operation) {
    if ((operation + 1) % READS_PER_FLUSH == 0) {
      answers.flush();
    }
  }

  private List<ClientQueue> queuesWith(Predicate<ClientQueue> condition) {
    return queues.isEmpty() ? List.of() : queues.values().stream().filter(condition).toList();
  }

  /** Any thread. */
  boolean isTimeWanted() {
    return wantedMillis != NOT_WANTED;
  }

  boolean hasWaiting() {
    return !queues.isEmpty() || !blocked.isEmpty();
  }
}
