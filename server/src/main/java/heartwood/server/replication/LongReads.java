package heartwood.server.replication;

import heartwood.server.keyspace.statistics.KeyspaceCounters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs reads of very many rows on other threads, because on the apply thread they would delay every
 * client. Each read has a snapshot of the state. Confined to the apply thread, except the counts.
 *
 * <p>Invariant: every read outside {@code unanswered} has closed its snapshot.
 */
public final class LongReads {
  /**
   * A read that visits more rows than this is long. Visiting this many takes about a millisecond: a
   * row of a scan takes a quarter of a microsecond, a lookup one microsecond, and reads of the past
   * not much more.
   */
  public static final long MAX_SHORT_ROWS = 1000;

  /** Each waiting read holds memory and one of LMDB's reader slots. */
  public static final int MAX_WAITING = 512;

  static final String TOO_MANY =
      "BUSY too many long reads are waiting, the command was not executed";

  private final Executor readers;
  private final Executor apply;
  private final Replies replies;
  private final KeyspaceCounters counters;
  private final LongSupplier maxMillis;
  private final Consumer<Throwable> onFailure;
  private final Set<LongRead> unanswered = new LinkedHashSet<>();

  /** The number of unanswered reads of each client that has any. */
  private final Map<Client, Integer> counts = new HashMap<>();

  private Runnable onAnswered = () -> {};
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();
  private final LongAdder begun = new LongAdder();

  /**
   * @param readers the threads to read on
   * @param maxMillis the longest time that a read may take, including its wait
   * @param onFailure called on a reader thread after a failure that must stop the node; the read is
   *     not answered
   */
  public LongReads(
      Executor readers,
      Executor apply,
      Replies replies,
      KeyspaceCounters counters,
      LongSupplier maxMillis,
      Consumer<Throwable> onFailure) {
    this.readers = readers;
    this.apply = apply;
    this.replies = replies;
    this.counters = counters;
    this.maxMillis = maxMillis;
    this.onFailure = onFailure;
  }

  /**
   * @param listener run on the apply thread when a read was answered
   */
  void onAnswered(Runnable listener) {
    onAnswered = listener;
  }

  /** Whether this client has an unanswered read. */
  boolean isReading(Client client) {
    return !counts.isEmpty() && counts.containsKey(client);
  }

  /** Whether no more reads can be added. The caller then answers {@link #TOO_MANY}. */
  boolean isFull() {
    return waiting.get() >= MAX_WAITING;
  }

  /** The limits for a read that begins to wait now. */
  ReadLimit limit(Client client) {
    return new ReadLimit(client, System.nanoTime(), maxMillis.getAsLong());
  }

  /** Adds a read, which runs and is answered later. */
  void add(LongRead read) {
    unanswered.add(read);
    counts.merge(read.client(), 1, Integer::sum);
    waiting.incrementAndGet();
    readers.execute(() -> run(read));
  }

  /** Called on a reader thread. */
  private void run(LongRead read) {
    if (!read.tryBegin()) {
      return;
    }
    waiting.decrementAndGet();
    running.incrementAndGet();
    begun.increment();
    try {
      read.run(counters, replies::isFull);
    } catch (RuntimeException | Error failure) {
      onFailure.accept(failure);
      return;
    } finally {
      running.decrementAndGet();
    }
    apply.execute(() -> answer(read));
  }

  private void answer(LongRead read) {
    if (end(read)) {
      onAnswered.run();
    }
  }

  private boolean end(LongRead read) {
    boolean isUnanswered = unanswered.remove(read);
    if (isUnanswered) {
      counts.computeIfPresent(read.client(), (client, count) -> count == 1 ? null : count - 1);
      if (read.isSilent()) {
        read.reply().clear();
      }
      replies.end(read.reply());
    }
    return isUnanswered;
  }

  /**
   * Ends all reads with an error, and blocks until no thread reads the store. Called before the
   * store is closed.
   */
  public void endAll() {
    List<LongRead> runningStill = new ArrayList<>();
    for (LongRead read : List.copyOf(unanswered)) {
      if (read.tryBegin()) {
        waiting.decrementAndGet();
        read.refuse(ReadLimit.REPLACED);
        end(read); // Waiting reads must not start, because the store will close.
      } else {
        read.end();
        runningStill.add(read);
      }
    }
    runningStill.forEach(LongRead::awaitLetGo); // This thread answers them later.
  }

  /** The number of reads that are running. Any thread. */
  public int runningCount() {
    return running.get();
  }

  /** The number of reads that wait for a thread. Any thread. */
  public int waitingCount() {
    return waiting.get();
  }

  /** The number of long reads since the node was started. Any thread. */
  public long begunCount() {
    return begun.sum();
  }
}
