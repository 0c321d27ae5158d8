package heartwood.server.replication.read;

import static heartwood.server.replication.read.ReadOutcome.AWAITS_APPLY_THREAD;
import static heartwood.server.replication.read.ReadOutcome.AWAITS_MEMORY;
import static heartwood.server.replication.read.ReadOutcome.AWAITS_TIME;
import static heartwood.server.replication.read.ReadOutcome.TAKEN;

import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.resp.ReplySink;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DeferredReply;
import heartwood.server.replication.pubsub.PublishRunner;
import org.jspecify.annotations.Nullable;

/**
 * The ways to answer a read that {@link ReadScheduler} lets run. A method that returns false has
 * sent no reply. Confined to the apply thread.
 */
final class ReadAnswers {
  private final CurrentState state;
  private final ReadRunner runner;
  private final BatchReplies replies;
  private final KeyspaceCounters counters;
  private final LongReads longReads;
  private final InlineReads inline;
  private @Nullable PublishRunner publishRunner;

  ReadAnswers(
      CurrentState state,
      ReadRunner runner,
      BatchReplies replies,
      KeyspaceCounters counters,
      LongReads longReads,
      InlineReads inline) {
    this.state = state;
    this.runner = runner;
    this.replies = replies;
    this.counters = counters;
    this.longReads = longReads;
    this.inline = inline;
  }

  void attachTo(MessageExchange exchange, Readers readers) {
    publishRunner =
        new PublishRunner(
            state, replies, exchange, readers.forLongReads(), readers.apply(), readers.onFailure());
  }

  /**
   * Answers a read that needs no keys: a refused one, PUBLISH or PUBSUB, or any before the state
   * exists.
   */
  boolean tryAnswerWithoutState(PendingRead read) {
    CommandBatch commands = read.batch.commands;
    if (read.refusal != null) {
      read.refusal.accept(commands, read.operation);
    } else if (publishRunner != null
        && commands.spec(read.operation).action() instanceof PubSub command) {
      read.client().lastReadIndex(state.appliedIndex());
      publishRunner.run(commands, read.operation, command);
    } else if (!state.isInitialized()) {
      reject(read, CurrentState.LOADING);
    } else {
      return false;
    }
    return true;
  }

  /** Skips a read whose client has disconnected. Its messages are still published. */
  boolean tryDropAbandoned(PendingRead read) {
    boolean isAbandoned = read.client().isGone() && !read.isPubSub();
    if (isAbandoned) {
      replies.end(reserve(read));
    }
    return isAbandoned;
  }

  /**
   * Sends the reply that a reader has prepared, or runs the read. Unless the read is taken, it has
   * sent and counted nothing.
   *
   * @param mustBeSmall only for a read with a reserved place
   */
  ReadOutcome answer(PendingRead read, boolean mustBeSmall) {
    if (read.reply != null) {
      return runReserved(read, read.reply, mustBeSmall);
    }
    CommandBatch commands = read.batch.commands;
    int operation = read.operation;
    PreparedReads prepared = read.batch.prepared;
    PreparedReads.Result result = prepared == null ? null : prepared.resultOf(operation);
    if (result != null) {
      counters.onRead(result.foundCount(), result.missedCount());
      counters.onCacheRead(result.cacheFoundCount(), result.cacheMissedCount());
      counters.parallelReads.increment();
      replies.end(
          commands, operation, commands.arguments(operation), result.reply(), result.nanos());
      return TAKEN;
    }
    long begin = System.nanoTime();
    if (!tryRunHere(read, replies.begin(commands, operation))) {
      replies.cancel();
      return move(read, false);
    }
    if (!read.isTimeSettled && runner.isOutdated(read.batch)) {
      replies.cancel();
      return AWAITS_TIME;
    }
    runner.countIn(counters);
    replies.end(commands, operation, runner.arguments(), begin);
    runner.arguments().clear();
    return TAKEN;
  }

  private ReadOutcome runReserved(PendingRead read, DeferredReply reply, boolean mustBeSmall) {
    if (mustBeSmall) {
      reply.limitToSmall();
    }
    long begin = System.nanoTime();
    replies.calls().begin(read.batch.commands.spec(read.operation), read.client());
    boolean hasFinished = tryRunHere(read, reply.sink());
    if (!hasFinished || (mustBeSmall && reply.isDropped())) {
      replies.calls().cancel();
      reply.clear();
      return hasFinished ? AWAITS_MEMORY : move(read, mustBeSmall);
    }
    runner.countIn(counters);
    replies.end(read.batch.commands, read.operation, runner.arguments(), begin, reply);
    runner.arguments().clear();
    return TAKEN;
  }

  /** Returns false if the read is so large that it must run on another thread. */
  private boolean tryRunHere(PendingRead read, ReplySink reply) {
    read.client().lastReadIndex(state.appliedIndex());
    Rights rights = state.rightsOf(read.batch.commands, read.operation);
    boolean isInline = inline.tryBegin(read);
    boolean hasFinished = true;
    try {
      runner.run(
          read.batch.commands,
          read.operation,
          rights,
          read.batch.clockMillis(read.operation),
          reply);
    } catch (LongReadException e) {
      runner.arguments().clear();
      hasFinished = false;
    } finally {
      if (isInline) {
        inline.end(read, hasFinished);
      }
    }
    return hasFinished;
  }

  /** Moves a read from the raft loop to the apply thread, or from there to a reader. */
  private ReadOutcome move(PendingRead read, boolean mustBeSmall) {
    if (inline.mayMove(read)) {
      return AWAITS_APPLY_THREAD;
    }
    if (mustBeSmall) {
      return AWAITS_MEMORY;
    }
    if (!read.isTimeSettled && runner.mayBeOutdated(read, true)) {
      return AWAITS_TIME;
    }
    if (longReads.isFull()) {
      reject(read, LongReads.TOO_MANY);
    } else {
      ReadLimit limit = longReads.limit(read.client());
      longReads.add(new LongRead(read, state, runner, limit, reserve(read), replies));
    }
    return TAKEN;
  }

  /**
   * Reserves a place for the reply of a read that has not run. Returns false if the read may first
   * have to wait for the log's time.
   */
  boolean tryReserve(PendingRead read) {
    if (read.isTimeSettled || !runner.mayBeOutdated(read, false)) {
      reserve(read);
    }
    return read.reply != null;
  }

  DeferredReply reserve(PendingRead read) {
    if (read.reply == null) {
      read.isTimeSettled = true;
      read.reply = replies.defer(read.batch.commands, read.operation);
    }
    return read.reply;
  }

  void reject(PendingRead read, String error) {
    replies.reject(read.batch.commands, read.operation, error, reserve(read));
  }

  void flush() {
    replies.flush();
  }
}
