package heartwood.server.replication.read;

import heartwood.resp.ReplySink;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.keyspace.limit.LongReadException;
import heartwood.server.keyspace.statistics.KeyspaceCounters;
import heartwood.server.pubsub.MessageExchange;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DeferredReply;
import heartwood.server.replication.read.Reads.Mode;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the reads of a batch one by one, and decides when and where each runs. Confined to the
 * apply thread.
 *
 * <p>A read that would visit very many rows moves to {@link LongReads}, with a snapshot of the
 * present state. A read waits in {@link ReadsAwaitingMemory} while its client has not received its
 * earlier replies.
 */
final class BatchReads {
  private final CurrentState state;
  private final BatchReplies replies;
  private final KeyspaceCounters counters;
  private final LongSupplier clockMillis;
  private final LongReads longReads;
  private final ReadsAwaitingMemory awaitingMemory;

  private final ReadRunner runner;
  private @Nullable PubSubRequests pubSubRequests;

  BatchReads(
      CurrentState state,
      ReadRunner runner,
      BatchReplies replies,
      KeyspaceCounters counters,
      LongReads longReads,
      LongSupplier clockMillis) {
    this.state = state;
    this.runner = runner;
    this.replies = replies;
    this.counters = counters;
    this.clockMillis = clockMillis;
    this.longReads = longReads;
    this.awaitingMemory = new ReadsAwaitingMemory(replies.unobserved(), longReads, this::tryResume);
  }

  void attachTo(MessageExchange exchange, Readers readers) {
    pubSubRequests = new PubSubRequests(state, replies, exchange, readers);
  }

  ReadsAwaitingMemory awaitingMemory() {
    return awaitingMemory;
  }

  void refuseWaitingFromEntries() {
    for (ReadsAwaitingMemory.Waiting read : awaitingMemory.takeAllFromEntries()) {
      replies.reject(read.batch(), read.operation(), ReadLimit.REPLACED, read.reply());
    }
  }

  /** Takes a snapshot, on which a reader can run the batch. */
  PreparedReads prepare(CommandBatch batch, Mode mode) {
    long sinceMillis = mode == Mode.STALE ? 0 : clockMillis.getAsLong();
    return new PreparedReads(batch, state, runner, ttlClockMillis(mode), sinceMillis);
  }

  /**
   * Answers a read with the reply that a reader has prepared. Returns false if it must run here.
   */
  boolean tryAnswer(CommandBatch batch, int operation, @Nullable PreparedReads prepared) {
    PreparedReads.Result result = prepared == null ? null : prepared.resultOf(operation);
    if (result == null || mustAwaitMemory(batch, operation)) {
      return false;
    }

    counters.onRead(result.foundCount(), result.missedCount());
    counters.parallelReads.increment();
    replies.end(batch, operation, batch.arguments(operation), result.reply(), result.nanos());
    return true;
  }

  /**
   * Runs a read. Returns false, without a reply, if the answer depends on a time that the log has
   * not reached.
   *
   * @param sinceMillis the reply must still be true at this time
   */
  boolean tryRead(CommandBatch batch, int operation, Mode mode, long sinceMillis) {
    if (pubSubRequests != null && batch.spec(operation).action() instanceof AskNodes command) {
      // A subscriber may react to a message with a write, which earlier reads must not see.
      awaitingMemory.runAllOf(batch.client(operation));
      batch.client(operation).lastReadIndex(state.appliedIndex());
      pubSubRequests.ask(batch, operation, command);
      return true;
    }
    if (!state.isInitialized()) {
      replies.reject(batch, operation, CurrentState.LOADING);
      return true;
    }
    if (mustAwaitMemory(batch, operation)) {
      if (runner.mayBeOutdatedAt(sinceMillis, batch, operation)) {
        return false;
      }
      awaitingMemory.add(batch, operation, mode);
      return true;
    }
    long begin = System.nanoTime();
    if (!tryRunHere(batch, operation, mode, replies.begin(batch, operation))) {
      replies.cancel();
      if (runner.mayBeOutdatedAt(sinceMillis, batch, operation)) {
        return false;
      }
      startLongRead(batch, operation, mode, replies.defer(batch, operation));
      return true;
    }
    if (runner.isOutdatedAt(sinceMillis)) {
      replies.cancel();
      return false;
    }
    counters.onRead(runner.foundCount(), runner.missedCount());
    replies.end(batch, operation, runner.arguments(), begin);
    runner.arguments().clear();
    return true;
  }

  /** Runs a read that does not wait for the log's time. */
  void read(CommandBatch batch, int operation, Mode mode) {
    tryRead(batch, operation, mode, 0);
  }

  private boolean mustAwaitMemory(CommandBatch batch, int operation) {
    return !batch.isSilent(operation) && awaitingMemory.mustWait(batch.client(operation));
  }

  private boolean tryResume(ReadsAwaitingMemory.Waiting waiting, boolean mustBeSmall) {
    CommandBatch batch = waiting.batch();
    int operation = waiting.operation();
    DeferredReply reply = waiting.reply();
    if (batch.client(operation).isGone()) {
      replies.end(reply);
      return true;
    }
    if (!state.isInitialized()) {
      replies.reject(batch, operation, CurrentState.LOADING, reply);
      return true;
    }
    if (mustBeSmall) {
      reply.limitToSmall();
    }
    long begin = System.nanoTime();
    replies.calls().begin(batch.spec(operation), batch.client(operation));
    if (tryRunHere(batch, operation, waiting.mode(), reply.sink())
        && !(mustBeSmall && reply.isDropped())) {
      counters.onRead(runner.foundCount(), runner.missedCount());
      replies.end(batch, operation, runner.arguments(), begin, reply);
      runner.arguments().clear();
      return true;
    }
    replies.calls().cancel();
    reply.clear();
    if (!mustBeSmall) {
      startLongRead(batch, operation, waiting.mode(), reply);
    }
    return !mustBeSmall;
  }

  /** Returns false if the read must run on another thread. */
  private boolean tryRunHere(CommandBatch batch, int operation, Mode mode, ReplySink reply) {
    batch.client(operation).lastReadIndex(state.appliedIndex());
    try {
      runner.run(batch, operation, state.rightsOf(batch, operation), ttlClockMillis(mode), reply);
      return true;
    } catch (LongReadException e) {
      runner.arguments().clear();
      return false;
    }
  }

  /** Runs a read on another thread, with a snapshot of the present state. */
  private void startLongRead(CommandBatch batch, int operation, Mode mode, DeferredReply reply) {
    if (longReads.isFull()) {
      replies.reject(batch, operation, LongReads.TOO_MANY, reply);
      return;
    }
    ReadLimit limit = longReads.limit(batch.client(operation));
    longReads.add(
        new LongRead(batch, operation, state, runner, ttlClockMillis(mode), limit, reply, replies));
  }

  /** Only a stale read counts remaining times from this node's clock. */
  private long ttlClockMillis(Mode mode) {
    return mode == Mode.STALE ? clockMillis.getAsLong() : 0;
  }
}
