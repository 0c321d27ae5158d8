package heartwood.server.replication.read;

import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.server.replication.Client;
import heartwood.server.replication.Replies;
import heartwood.server.report.NodeStatistics.LongReadCounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Runs reads of very many rows on other threads, because on the apply thread they would delay every
 * client. Each read has a snapshot of the state. Confined to the apply thread, except the counts
 * and the slots.
 *
 * <p>Invariant: every read outside {@code unanswered} has closed its snapshot.
 *
 * <p>A read of more than about 1,000 rows gets one of three reader threads, and searches have
 * threads of their own. LMDB cannot reuse the snapshot's pages until the read ends. INFO stats has
 * {@code long_reads_running} and {@code long_reads_waiting}.
 */
final class LongReads {
  static final String TOO_MANY =
      "BUSY too many long reads are waiting, the command was not executed";

  private final Readers readers;
  private final Replies replies;
  private final KeyspaceCounters counters;
  private final Set<LongRead> unanswered = new LinkedHashSet<>();

  /** The number of unanswered reads of each client that has any. */
  private final Map<Client, Integer> counts = new HashMap<>();

  private Runnable onAnswered = () -> {};
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();
  private final LongAdder begun = new LongAdder();

  private final ReadSlots forSearches;
  private final ReadSlots forOthers;

  LongReads(Readers readers, Replies replies, KeyspaceCounters counters) {
    this.readers = readers;
    this.replies = replies;
    this.counters = counters;
    forSearches = new ReadSlots(readers.forSearches());
    forOthers = new ReadSlots(new Readers.Pool(readers.forLongReads(), Readers.LONG_READ_SLOTS));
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
    return waiting.get() >= Readers.MAX_WAITING_LONG_READS;
  }

  /** Creates the time limit of a long read, which starts now and includes its wait for a thread. */
  ReadLimit limit(Client client) {
    return new ReadLimit(client, readers.longReadMaxMillis().getAsLong());
  }

  /** Adds a read, which runs and is answered later. */
  void add(LongRead read) {
    unanswered.add(read);
    counts.merge(read.client(), 1, Integer::sum);
    waiting.incrementAndGet();
    ReadSlots slots = read.isSearch() ? forSearches : forOthers;
    slots.threads().execute(() -> run(read, slots));
  }

  /** Called on a reader thread. */
  private void run(LongRead read, ReadSlots slots) {
    if (!read.tryBegin()) {
      return;
    }
    begun.increment();
    for (LongRead next = read; next != null; ) {
      next = tryFinish(next, slots) ? slots.passOn(next) : slots.await(next);
    }
  }

  private boolean tryFinish(LongRead read, ReadSlots slots) {
    waiting.decrementAndGet();
    running.incrementAndGet();
    try {
      if (!read.tryRun(counters, slots)) {
        waiting.incrementAndGet();
        return false;
      }
    } catch (RuntimeException | Error failure) {
      readers.onFailure().accept(failure);
      return true;
    } finally {
      running.decrementAndGet();
    }
    readers.apply().execute(() -> answer(read));
    return true;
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
  void endAll() {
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

  /** Any thread. */
  LongReadCounts counts() {
    return new LongReadCounts(running.get(), waiting.get(), begun.sum());
  }
}
