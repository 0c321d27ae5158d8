package heartwood.server.replication;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.report.CommandMeter;

/**
 * Writes the replies to a batch's operations, and counts the operations for the statistics.
 * Confined to the apply thread.
 */
final class BatchReplies {
  private final Replies replies;
  private final CommandMeter meter;

  BatchReplies(Replies replies, CommandMeter meter) {
    this.replies = replies;
    this.meter = meter;
  }

  /** Begins a reply; {@link #end} or {@link #cancel} ends it. */
  ReplySink begin(CommandBatch batch, int operation) {
    return replies.begin(batch.client(operation), batch.version(operation));
  }

  /** Whether the reply that was written since {@link #begin} is an error. */
  boolean isError() {
    return replies.error() != null;
  }

  /** Drops the reply, because the operation will run again, here or on another thread. */
  void cancel() {
    replies.cancel();
  }

  /**
   * Ends the reply to an operation.
   *
   * @param arguments of the operation
   */
  void end(CommandBatch batch, int operation, Arguments arguments, long beginNanos) {
    meter.ran(
        batch.spec(operation),
        arguments,
        batch.client(operation),
        System.nanoTime() - beginNanos,
        replies.error(),
        replies.isNull());
    if (batch.isSilent(operation)) {
      replies.cancel();
      replies.none(batch.client(operation));
    } else {
      replies.end();
    }
  }

  /** Counts an operation and ends its deferred reply. */
  void end(
      CommandBatch batch,
      int operation,
      Arguments arguments,
      long beginNanos,
      DeferredReply reply) {
    meter.ran(
        batch.spec(operation),
        arguments,
        batch.client(operation),
        System.nanoTime() - beginNanos,
        reply.error());
    replies.end(reply);
  }

  /** Ends the reply to an operation that was counted when it began to wait. */
  void endWaiting(CommandBatch batch, int operation) {
    if (batch.isSilent(operation)) {
      replies.cancel();
      replies.none(batch.client(operation));
    } else {
      replies.end();
    }
  }

  /** Counts an operation whose deferred reply is ended later by {@link #end(DeferredReply)}. */
  void ran(CommandBatch batch, int operation, Arguments arguments, long beginNanos) {
    meter.ran(
        batch.spec(operation),
        arguments,
        batch.client(operation),
        System.nanoTime() - beginNanos,
        null);
  }

  /** Ends a deferred reply without counting its operation. */
  void end(DeferredReply reply) {
    replies.end(reply);
  }

  /** Answers an operation with an error instead of running it. */
  void reject(CommandBatch batch, int operation, String error) {
    meter.rejected(batch.spec(operation));
    meter.error(error);
    if (batch.isSilent(operation)) {
      replies.none(batch.client(operation));
    } else {
      begin(batch, operation).error(error);
      replies.end();
    }
  }

  /** Ends an operation's deferred reply with an error instead of running the operation. */
  void reject(CommandBatch batch, int operation, String error, DeferredReply reply) {
    meter.rejected(batch.spec(operation));
    meter.error(error);
    if (!batch.isSilent(operation)) {
      reply.sink().error(error);
    }
    replies.end(reply);
  }

  /** Creates the queue of reads that wait for room for their replies. */
  PostponedReads lateReads(LongReads longReads, PostponedReads.Runner runner) {
    return new PostponedReads(replies, longReads, runner);
  }

  /** Sends a reply that was written before the batch arrived. */
  void ready(CommandBatch batch, int operation) {
    int offset = batch.sideOffset(operation);
    replies.ready(
        batch.client(operation), batch.sideBytes(), offset, batch.sideEnd(operation) - offset);
  }

  /** Reserves the operation's place in the order of replies, for a reply from another thread. */
  DeferredReply defer(CommandBatch batch, int operation) {
    return replies.defer(batch.client(operation), batch.version(operation));
  }

  void flush() {
    replies.flush();
  }
}
