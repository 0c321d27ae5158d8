package heartwood.server.replication.read;

import heartwood.raft.core.SplitMix64;
import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CarriedCommands;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.Moment;
import heartwood.server.command.Timeline;
import heartwood.server.keyspace.CommandClock;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.Rights;
import heartwood.server.keyspace.limit.LongReadException;
import heartwood.server.keyspace.statistics.KeyspaceCounters;
import heartwood.server.pubsub.MessageExchange;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DeferredReply;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads of a batch one by one, over the present state or its past. Confined to the apply
 * thread.
 *
 * <p>A read that would visit very many rows moves to {@link LongReads}, with a snapshot of the
 * present state. A read waits in {@link ReadsAwaitingMemory} while its client has not received its
 * earlier replies.
 */
final class BatchReads {
  /**
   * The maximum age of the stamp from which TTLs are computed. So a client that keeps requesting
   * them causes at most one entry in this time, not one per request.
   */
  private static final int MAX_TTL_BASE_AGE_MILLIS = 10;

  private final CurrentState state;
  private final BatchReplies replies;
  private final KeyspaceCounters counters;
  private final LongSupplier clockMillis;
  private final LongReads longReads;
  private final ReadsAwaitingMemory awaitingMemory;
  private final Arguments arguments = new Arguments();
  private final HistoryReader historyReader;
  private final SplitMix64 readSeeds;
  private @Nullable PubSubRequests pubSubRequests;

  BatchReads(
      CurrentState state,
      BatchReplies replies,
      KeyspaceCounters counters,
      LongReads longReads,
      LongSupplier clockMillis) {
    this.state = state;
    this.historyReader = new HistoryReader(state.internalErrors());
    this.replies = replies;
    this.counters = counters;
    this.clockMillis = clockMillis;
    this.readSeeds = new SplitMix64(clockMillis.getAsLong()); // Deterministic in the simulation.
    this.longReads = longReads;
    this.awaitingMemory = new ReadsAwaitingMemory(replies.unobserved(), longReads, this::resume);
  }

  void attachTo(MessageExchange exchange) {
    pubSubRequests = new PubSubRequests(state, replies, exchange);
  }

  ReadsAwaitingMemory awaitingMemory() {
    return awaitingMemory;
  }

  void forgetPast() {
    historyReader.forget();
  }

  /** Takes a snapshot, on which a reader can run the batch. */
  PreparedReads prepare(CommandBatch batch, boolean isStale) {
    CommandContext context =
        new CommandContext(
            state.stampMillis(), readSeeds.nextLong(), state.revision(), ttlBaseMillis(isStale));
    return new PreparedReads(batch, state, context, isStale ? 0 : clockMillis.getAsLong());
  }

  /**
   * Answers a read with the reply that a reader has prepared. Returns false if it must run here.
   */
  boolean tryAnswer(CommandBatch batch, int operation, @Nullable PreparedReads prepared) {
    PreparedReads.Result result = prepared == null ? null : prepared.resultOf(operation);
    if (result == null || mustAwaitMemory(batch, operation)) {
      return false;
    }
    byte[] bytes = batch.sideBytes();
    arguments.decode(bytes, CommandHeader.argumentsOffset(bytes, batch.commandOffset(operation)));
    counters.onRead(result.foundCount(), result.missedCount());
    counters.parallelReads.increment();
    replies.end(batch, operation, arguments, result.reply(), result.nanos());
    return true;
  }

  /**
   * Runs a read. Returns false, without a reply, if the answer depends on a time that the log has
   * not reached.
   *
   * @param isStale whether remaining times are counted from this node's clock, not from the log's
   * @param sinceMillis the reply must still be true at this time
   */
  boolean tryRead(CommandBatch batch, int operation, boolean isStale, long sinceMillis) {
    if (pubSubRequests != null && pubSubRequests.tryAsk(batch, operation)) {
      return true;
    }
    if (mustAwaitMemory(batch, operation)) {
      if (mayDependOnLaterTime(batch, operation, sinceMillis)) {
        return false;
      }
      awaitingMemory.add(batch, operation, isStale);
      return true;
    }
    long begin = System.nanoTime();
    long ttlBaseMillis = ttlBaseMillis(isStale);
    ReplySink reply = replies.begin(batch, operation);
    boolean isOfNow;
    try {
      isOfNow = read(batch, operation, ttlBaseMillis, reply);
    } catch (LongReadException e) {
      replies.cancel();
      if (mayDependOnLaterTime(batch, operation, sinceMillis)) {
        return false;
      }
      startLongRead(batch, operation, ttlBaseMillis, replies.defer(batch, operation));
      return true;
    }
    if (state.isInitialized() && isOfNow && dependsOnLaterTime(sinceMillis)) {
      replies.cancel();
      return false;
    }
    countRead(isOfNow);
    replies.end(batch, operation, arguments, begin);
    return true;
  }

  /**
   * Whether the answer depends on a time that the log has not reached. A stamp later than the
   * read's arrival is always late enough, however long the read has waited.
   */
  private boolean dependsOnLaterTime(long sinceMillis) {
    return dependsOnLaterTime(state.keyspace().clock(), state.stampMillis(), sinceMillis);
  }

  /** The same for the last read of any keyspace, with this clock and stamp. */
  static boolean dependsOnLaterTime(CommandClock clock, long stampMillis, long sinceMillis) {
    boolean isOld = sinceMillis - stampMillis >= MAX_TTL_BASE_AGE_MILLIS;
    return stampMillis < sinceMillis
        && (clock.soonestExpiryMet() <= sinceMillis || (clock.hasToldTime() && isOld));
  }

  /**
   * Whether {@link #dependsOnLaterTime} might be true at the end of a read that is not finished.
   * The read may still find a key that expires, or reply with a remaining time.
   */
  private boolean mayDependOnLaterTime(CommandBatch batch, int operation, long sinceMillis) {
    if (state.stampMillis() >= sinceMillis || !isOfPresent(batch, operation)) {
      return false;
    }
    if (dependsOnLaterTime(sinceMillis)) {
      return true;
    }
    Keyspace keyspace = state.reading();
    return sinceMillis - state.stampMillis() >= MAX_TTL_BASE_AGE_MILLIS
        || keyspace.databases().nextExpiry() <= sinceMillis;
  }

  /** Runs a read that does not wait for the log's time. */
  void read(CommandBatch batch, int operation, boolean isStale) {
    tryRead(batch, operation, isStale, 0);
  }

  private long ttlBaseMillis(boolean isStale) {
    return isStale ? Math.max(state.stampMillis(), clockMillis.getAsLong()) : state.stampMillis();
  }

  private boolean mustAwaitMemory(CommandBatch batch, int operation) {
    return !batch.isSilent(operation)
        && state.isInitialized()
        && awaitingMemory.mustWait(batch.client(operation));
  }

  private void resume(ReadsAwaitingMemory.Waiting waiting) {
    CommandBatch batch = waiting.batch();
    int operation = waiting.operation();
    DeferredReply reply = waiting.reply();
    if (batch.client(operation).isGone()) {
      replies.end(reply);
      return;
    }
    long begin = System.nanoTime();
    long ttlBaseMillis = ttlBaseMillis(waiting.isStale());
    boolean isOfNow;
    replies.calls().begin(batch.spec(operation), batch.client(operation));
    try {
      isOfNow = read(batch, operation, ttlBaseMillis, reply.sink());
    } catch (LongReadException e) {
      replies.calls().cancel();
      reply.clear();
      startLongRead(batch, operation, ttlBaseMillis, reply);
      return;
    }
    countRead(isOfNow);
    replies.end(batch, operation, arguments, begin, reply);
  }

  private static boolean isOfPresent(CommandBatch batch, int operation) {
    return !batch.isPastRead(operation) || batch.moment(operation) instanceof Moment.Now;
  }

  /** Runs a read on another thread, with a snapshot of the present state. */
  private void startLongRead(
      CommandBatch batch, int operation, long ttlBaseMillis, DeferredReply reply) {
    if (longReads.isFull()) {
      replies.reject(batch, operation, LongReads.TOO_MANY, reply);
      return;
    }
    Moment.Resolved at = batch.isPastRead(operation) ? resolve(batch, operation) : null;
    ReadLimit limit = longReads.limit(batch.client(operation));
    longReads.add(
        new LongRead(
            batch,
            operation,
            new ReaderSnapshot(state, state.store().snapshot(limit)),
            newContext(ttlBaseMillis, state.rightsOf(batch, operation)),
            at,
            limit,
            reply,
            replies.newRecorder()));
  }

  private void countRead(boolean isOfNow) {
    if (isOfNow) {
      counters.onRead(state.keyspace().foundCount(), state.keyspace().missedCount());
    }
  }

  /**
   * Runs a read; returns false if the answer did not need the present state.
   *
   * @throws LongReadException when it must run on another thread
   */
  private boolean read(CommandBatch batch, int operation, long ttlBaseMillis, ReplySink reply) {
    byte[] bytes = batch.sideBytes();
    int offset = batch.commandOffset(operation);
    batch.client(operation).lastReadIndex(state.appliedIndex());
    arguments.decode(bytes, CommandHeader.argumentsOffset(bytes, offset));
    if (!state.isInitialized()) {
      reply.error(CurrentState.LOADING);
      return false;
    }
    if (batch.isPastRead(operation) && !beginPastRead(batch, operation, reply)) {
      return false;
    }
    Rights rights = state.rightsOf(batch, operation);
    readCurrent(batch.spec(operation), bytes, offset, ttlBaseMillis, rights, reply);
    return true;
  }

  /** See {@link Reads#tryReadNow}. */
  boolean tryReadNow(CommandSpec spec, byte[] command, ReplySink reply) {
    arguments.decode(command, CommandHeader.argumentsOffset(command, 0));
    try {
      Rights rights = state.users().rightsOf(CommandHeader.user(command, 0), null);
      readCurrent(spec, command, 0, state.stampMillis(), rights, reply);
      return true;
    } catch (LongReadException e) {
      return false;
    }
  }

  /** Runs the command at {@code offset}, whose arguments are decoded, on the current state. */
  private void readCurrent(
      CommandSpec spec,
      byte[] bytes,
      int offset,
      long ttlBaseMillis,
      Rights rights,
      ReplySink reply) {
    requireFewArguments(spec);
    state
        .executor()
        .read(
            spec.keyspaceCommand(),
            arguments,
            CommandHeader.database(bytes, offset),
            state.store().read(),
            newContext(ttlBaseMillis, rights),
            reply);
  }

  private CommandContext newContext(long ttlBaseMillis, Rights rights) {
    return new CommandContext(
        state.stampMillis(), readSeeds.nextLong(), state.revision(), ttlBaseMillis, rights, null);
  }

  /**
   * Answers a read of the past. Returns true if the moment is the present, so the command must
   * still run.
   */
  private boolean beginPastRead(CommandBatch batch, int operation, ReplySink reply) {
    Moment moment = batch.moment(operation);
    CommandSpec spec = batch.spec(operation);
    Moment.Resolved at;
    try {
      at = resolve(batch, operation);
      HistoryReader.requireLasting(moment, at, spec, arguments);
    } catch (CommandException e) {
      reply.error(e.reply());
      return false;
    }
    boolean hasCommand = spec.isRead();
    if (batch.isWithRevision(operation)) {
      reply.array(hasCommand ? 3 : 2);
      reply.integer(at.revision());
      reply.integer(at.millis());
    }
    if (!hasCommand || moment instanceof Moment.Now) {
      return hasCommand;
    }
    requireFewArguments(spec);
    int database = CommandHeader.database(batch.sideBytes(), batch.commandOffset(operation));
    historyReader.read(
        spec,
        arguments,
        database,
        state.store().past(),
        state.keyspace(),
        at,
        readSeeds.nextLong(),
        state.rightsOf(batch, operation),
        reply);
    counters.onRead(historyReader.foundCount(), historyReader.missedCount());
    return false;
  }

  /**
   * Counts a row for each argument, because MGET and similar commands read one for each key or
   * field.
   */
  private void requireFewArguments(CommandSpec spec) {
    long[] count = {arguments.count()};
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      carried.forEach(arguments, (inner, its, database) -> count[0] += its.count());
    }
    if (count[0] > CurrentState.MAX_SHORT_ROWS) {
      throw new LongReadException();
    }
  }

  private Moment.Resolved resolve(CommandBatch batch, int operation) {
    return HistoryReader.resolve(batch.moment(operation), new Timeline(state.reading()));
  }
}
