package heartwood.server.replication.apply;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.feed.CursorAge;
import heartwood.engine.command.feed.Effort;
import heartwood.engine.command.feed.FeedRead;
import heartwood.engine.command.feed.FeedWatch;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.types.stream.FeedArguments;
import heartwood.resp.ReplySink;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.Client;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.Deadlines;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves this node's readers of the change feed from its own state, whether it leads or follows.
 * Confined to the apply thread, except where a method says any thread.
 *
 * <pre>
 *   add ─► start ─► ready ──► answered
 *                    ▲  │ nothing to read
 *                    │  ▼
 *                   watch      until a change matches, the cursor ages, or the timeout
 * </pre>
 *
 * <p>The work is done in slices of about a millisecond: one after each entry, and further ones as
 * tasks of their own. So readers never hold up the log for long, and a write that concerns no
 * reader wakes no thread.
 */
public final class FeedReaders {
  /** While unfinished replies hold more than this, they are finished one by one. */
  private static final long MAX_UNFINISHED_BYTES = 8 << 20;

  /** The {@link Effort} that each turn of a reader costs, besides what it reads. */
  private static final int UNITS_A_TURN = 50;

  /** The {@link Effort} that a check of the rights for one key costs. */
  private static final int UNITS_A_RIGHTS_CHECK = 10;

  /** The result of a reader's turn. REAL_KEY means that an ordinary key has the feed's name. */
  private enum Turn {
    ANSWERED,
    UNFINISHED,
    WAITS,
    REAL_KEY
  }

  private final CurrentState state;
  private final BatchReplies replies;
  private final CommandTable table;
  private final LongSupplier clockMillis;
  private final HiddenFeeds hidden;
  private final Map<Client, FeedReader> all = new ConcurrentHashMap<>();
  private final ArrayDeque<FeedReader> ready = new ArrayDeque<>();
  private final FeedWatch<FeedReader> watch = new FeedWatch<>();
  private final Deadlines<FeedReader> timeouts = new Deadlines<>();

  /** The readers that have begun to wait, the oldest cursor revision first. */
  private final Deadlines<FeedReader> ages = new Deadlines<>();

  /** Readers that must pause, because their clients' unsent replies have used up their memory. */
  private final List<FeedReader> stalled = new ArrayList<>();

  private @Nullable Executor apply;
  private boolean isSliceScheduled;
  private long unfinishedBytes;
  private volatile int blockedCount;
  private final AtomicBoolean wasRead = new AtomicBoolean();
  private volatile long firstDeadlineNanos = Deadlines.NEVER;

  FeedReaders(
      CurrentState state, BatchReplies replies, CommandTable table, LongSupplier clockMillis) {
    this.state = state;
    this.replies = replies;
    this.table = table;
    this.clockMillis = clockMillis;
    this.hidden = new HiddenFeeds(state);
  }

  /** Any thread. */
  public HiddenFeeds hidden() {
    return hidden;
  }

  /** Sets the executor of the apply thread. Must be called before the first reader is added. */
  public void attachTo(Executor newApply) {
    apply = newApply;
  }

  /** Registers a reader. {@link #start} or {@link #fail} must follow. Any thread. */
  public void add(FeedReader reader) {
    all.put(reader.client(), reader);
    wasRead.set(true);
  }

  /** Whether a read is pending, or has arrived since the last call. Any thread. */
  public boolean takeUse() {
    return wasRead.getAndSet(false) || !isEmpty();
  }

  /** A client's unanswered read, or null. Any thread. */
  public @Nullable FeedReader of(Client client) {
    return all.get(client);
  }

  /** Any thread. */
  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** How many readers wait for a change. Any thread. */
  public int blockedCount() {
    return blockedCount;
  }

  /**
   * Whether each reader waits for a change, so that {@link #firstDeadlineNanos} includes its
   * timeout. On the thread that adds readers.
   */
  public boolean areAllBlocked() {
    return all.size() == blockedCount;
  }

  /** When {@link #sweep} may first find a wait that has timed out. Any thread. */
  public long firstDeadlineNanos() {
    return firstDeadlineNanos;
  }

  /** Begins a read, once this node has applied everything that was committed when it arrived. */
  public void start(FeedReader reader) {
    ready.addLast(reader);
    runSlice();
  }

  /** Answers a reader with an error, unless it is answered already. */
  public void fail(FeedReader reader, String error) {
    if (!reader.isDone) {
      watch.remove(reader);
      end(reader);
      replies.reject(reader.batch, 0, error);
      replies.flush();
    }
  }

  /** Answers all blocked readers with an error. */
  public void failBlocked(String error) {
    watch.readers().forEach(reader -> fail(reader, error));
  }

  /** Ends a reader's wait as its timeout would. */
  public void timeOut(FeedReader reader) {
    reader.mayWait = false;
    wake(reader);
    runSlice();
  }

  private void wake(FeedReader reader) {
    if (watch.remove(reader)) {
      ready.addLast(reader);
    }
  }

  /**
   * Wakes the readers that have timed out or whose cursors are too old, and retries the stalled
   * ones. To be called regularly.
   */
  public void sweep(long nowNanos) {
    ready.addAll(stalled);
    stalled.clear();
    while (timeouts.first() <= nowNanos) {
      FeedReader reader = timeouts.removeFirst();
      reader.mayWait = false;
      wake(reader);
    }
    firstDeadlineNanos = timeouts.first();
    if (watch.count() > 0) {
      CursorAge.Limits limits = CursorAge.Limits.of(state.reading(), clockMillis.getAsLong());
      while (ages.first() != Deadlines.NEVER
          && requireNonNull(ages.firstOwner().read).hasNews(limits)) {
        FeedReader reader = ages.removeFirst();
        reader.age = null;
        wake(reader);
      }
    }
    runSlice();
  }

  /** Called after each entry. The caller flushes the replies. */
  void onApplied() {
    if (watch.count() > 0) {
      work();
    }
  }

  private void runSlice() {
    work();
    replies.flush();
  }

  private void work() {
    boolean hasPassed =
        watch.count() == 0 || watch.advance(state.reading(), new Effort(), ready::addLast);
    Effort effort = new Effort();
    while (!ready.isEmpty() && !effort.isSpent()) {
      serve(ready.removeFirst(), effort);
    }
    if (blockedCount != watch.count()) {
      blockedCount = watch.count();
    }
    if ((!hasPassed || !ready.isEmpty()) && !isSliceScheduled) {
      isSliceScheduled = true;
      requireNonNull(apply)
          .execute(
              () -> {
                isSliceScheduled = false;
                runSlice();
              });
    }
  }

  private void serve(FeedReader reader, Effort effort) {
    if (reader.isDone) {
      return;
    }
    if (reader.client().isGone()) {
      end(reader);
      return;
    }
    if (!replies.unobserved().hasRoom(reader.client())) {
      stalled.add(reader);
      return;
    }
    effort.spend(UNITS_A_TURN);
    long begin = System.nanoTime();
    long heldBefore = reader.heldBytes();
    Turn turn = takeTurn(reader, effort, replies.begin(reader.batch, 0));
    unfinishedBytes += reader.heldBytes() - heldBefore;
    if (turn == Turn.ANSWERED) {
      end(reader);
      replies.end(reader.batch, 0, reader.args, begin);
      reader.onAnswered.run();
      return;
    }
    replies.cancel();
    if (turn == Turn.REAL_KEY) {
      end(reader);
      hidden.onMissed(reader.name);
      reader.onRealKey.run();
    } else if (turn == Turn.WAITS) {
      beginWait(reader, requireNonNull(reader.read));
    } else if (unfinishedBytes > MAX_UNFINISHED_BYTES) {
      ready.addFirst(reader);
    } else {
      ready.addLast(reader);
    }
  }

  private void beginWait(FeedReader reader, FeedRead read) {
    watch.add(reader, read, state.revision());
    if (reader.timeout == null) {
      reader.timeout = timeouts.add(reader.deadlineNanos, reader);
      firstDeadlineNanos = timeouts.first();
    }
    if (reader.age == null) {
      reader.age = ages.add(read.cursorRevision(), reader);
    }
  }

  /** Reads as a command does, so that a failure becomes an error reply. */
  private Turn takeTurn(FeedReader reader, Effort effort, ReplySink reply) {
    Turn[] turn = {Turn.ANSWERED};
    if (!state.isInitialized()) {
      reply.error(CurrentState.LOADING);
      return turn[0];
    }
    state
        .executor()
        .read(
            (args, present, sink) -> turn[0] = read(reader, present, effort, sink),
            reader.args,
            reader.batch.database(0),
            state.store().read(),
            new CommandContext(state.stampMillis(), 0, state.revision()),
            reply);
    return turn[0];
  }

  private Turn read(FeedReader reader, Keyspace present, Effort effort, ReplySink reply) {
    FeedRead read = reader.read;
    if (read == null) {
      if (present.find(reader.name).exists()) {
        // A blocked read is checked only when it is served, which would reveal the write.
        require(state.rightsOf(reader.batch, 0), reader);
        return Turn.REAL_KEY;
      }
      read = new FeedRead(reader.name, FeedArguments.parse(reader.args), present, table);
      reader.read = read;
    }
    Rights rights = state.rightsOf(reader.batch, 0).inFeed();
    if (!read.collect(present, readableKeys(reader, rights, effort), rights, effort)) {
      return Turn.UNFINISHED;
    }
    CursorAge.Limits limits = CursorAge.Limits.of(present, clockMillis.getAsLong());
    if (reader.mayWait && !read.hasNews(limits)) {
      return Turn.WAITS;
    }
    read.reply(limits, reply);
    return Turn.ANSWERED;
  }

  private static void require(Rights rights, FeedReader reader) {
    String refusal = rights.refusal(reader.args, Rights.Place.TOPLEVEL);
    if (refusal != null) {
      throw new CommandException(refusal);
    }
  }

  /**
   * The keys that the reader may see. Its rights are looked up at each turn, because they may
   * change during a wait.
   */
  private Predicate<byte[]> readableKeys(FeedReader reader, Rights rights, Effort effort) {
    require(rights, reader);
    if (rights.mayReadAnyKey(reader.args)) {
      return key -> true;
    }
    return key -> {
      effort.spend(UNITS_A_RIGHTS_CHECK);
      return rights.mayRead(reader.args, key);
    };
  }

  private void end(FeedReader reader) {
    reader.isDone = true;
    timeouts.remove(reader.timeout);
    ages.remove(reader.age);
    unfinishedBytes -= reader.heldBytes();
    blockedCount = watch.count(); // First, or a new reader could count as blocked in its place.
    all.remove(reader.client(), reader);
  }
}
