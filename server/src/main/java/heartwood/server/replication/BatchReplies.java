package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.resp.ReplySink;
import heartwood.server.report.CallRecorder;
import heartwood.server.report.CommandObserver;
import heartwood.server.trace.SpanIds;
import org.jspecify.annotations.Nullable;

/**
 * Writes the replies to a batch's operations, and reports the operations to the {@link
 * CommandObserver}. Confined to the apply thread.
 */
public final class BatchReplies {
  /** Whether this thread currently adds a trace id to its log lines. */
  private boolean isTracing;

  private final Replies replies;
  private final CommandObserver observer;
  private final CommandTable table;
  private final CallRecorder calls;

  public BatchReplies(Replies replies, CommandObserver observer, CommandTable table) {
    this.replies = replies;
    this.observer = observer;
    this.table = table;
    this.calls = newRecorder();
    calls.watchForStalls();
  }

  /** Records the commands that run on the apply thread, for the statistics and the slow log. */
  public CallRecorder calls() {
    return calls;
  }

  /** Creates a recorder like {@link #calls} for another thread. */
  public CallRecorder newRecorder() {
    return new CallRecorder(observer, table);
  }

  /** Begins a reply; {@link #end} or {@link #cancel} ends it. */
  public ReplySink begin(CommandBatch batch, int operation) {
    logFor(batch.trace(operation));
    calls.begin(batch.spec(operation), batch.client(operation));
    return replies.begin(batch.client(operation), batch.version(operation));
  }

  /** Whether the reply that was written since {@link #begin} is an error. */
  boolean isError() {
    return replies.error() != null;
  }

  /** Drops the reply, because the operation will run again, here or on another thread. */
  public void cancel() {
    calls.cancel();
    replies.cancel();
  }

  /**
   * Ends the reply to an operation.
   *
   * @param arguments of the operation
   */
  public void end(CommandBatch batch, int operation, Arguments arguments, long beginNanos) {
    ran(batch, operation, arguments, beginNanos, replies.error(), replies.length());
    if (batch.isSilent(operation)) {
      replies.cancel();
      replies.none(batch.client(operation));
    } else {
      replies.end();
    }
  }

  /** Counts an operation and ends its deferred reply. */
  public void end(
      CommandBatch batch,
      int operation,
      Arguments arguments,
      long beginNanos,
      DeferredReply reply) {
    ran(batch, operation, arguments, beginNanos, reply.error(), reply.length());
    if (batch.isSilent(operation)) {
      reply.clear();
    }
    replies.end(reply);
  }

  /** Counts an operation that has run already, as a read on a reader does, and sends its reply. */
  public void end(
      CommandBatch batch, int operation, Arguments arguments, byte[] reply, long nanos) {
    calls.begin(batch.spec(operation), batch.client(operation));
    report(calls, batch, operation, arguments, nanos, null, reply.length);
    replies.ready(batch.client(operation), reply, 0, reply.length);
  }

  /** Ends the reply to a blocking command that a retry has served. */
  public void endWaiting(CommandBatch batch, long beginNanos) {
    calls.cancel(); // The retry's only call is the client's command itself.
    end(batch, 0, batch.arguments(0), beginNanos);
  }

  /** Reports an operation without ending its reply. */
  public void ran(
      CommandBatch batch,
      int operation,
      Arguments args,
      long beginNanos,
      @Nullable String error,
      int replyBytes) {
    report(calls, batch, operation, args, System.nanoTime() - beginNanos, error, replyBytes);
  }

  /** Reports an operation to the recorder of the thread that has run it. */
  public static void report(
      CallRecorder calls,
      CommandBatch batch,
      int operation,
      Arguments args,
      long nanos,
      @Nullable String error,
      int replyBytes) {
    Client client = batch.client(operation);
    int database = batch.database(operation);
    if (batch.isPastRead(operation)) {
      calls.onHistoryRead(() -> batch.pastRead(operation, args), client, database);
    }
    CommandSpec spec = batch.spec(operation);
    if (operation == batch.count() - 1
        && batch.writeCount() == 0
        && spec.isRead()
        && spec.blocking() == null) {
      calls.onLastRead(System.nanoTime() - batch.begunNanos(), batch.count());
    }
    calls.end(spec, args, client, database, nanos, error, replyBytes);
  }

  /** Ends a deferred reply without counting its operation. */
  public void end(DeferredReply reply) {
    replies.end(reply);
  }

  /** Answers an operation with an error instead of running it. */
  public void reject(CommandBatch batch, int operation, String error) {
    observer.rejected(batch.spec(operation), batch.client(operation), error);
    if (batch.isSilent(operation)) {
      replies.none(batch.client(operation));
    } else {
      replies.begin(batch.client(operation), batch.version(operation)).error(error);
      replies.end();
    }
  }

  /**
   * Returns an operation that only the leader may run, after this node has lost its leadership. The
   * client's own node sends it to the next leader.
   */
  public void giveBack(CommandBatch batch, int operation) {
    Client client = batch.client(operation);
    if (client.isForwarded()) {
      observer.returned(batch.spec(operation), client, NoResult.NOT_EXECUTED.error());
      replies.noResult(client, NoResult.NOT_EXECUTED);
    } else {
      replies.unsent(batch, operation);
    }
  }

  /** Ends an operation's deferred reply with an error instead of running the operation. */
  public void reject(CommandBatch batch, int operation, String error, DeferredReply reply) {
    observer.rejected(batch.spec(operation), batch.client(operation), error);
    if (!batch.isSilent(operation)) {
      reply.sink().error(error);
    }
    replies.end(reply);
  }

  /** The underlying replies, for those that must not be reported to the observer. */
  public Replies unobserved() {
    return replies;
  }

  /** Reserves the operation's place in the order of replies, for a reply from another thread. */
  public DeferredReply defer(CommandBatch batch, int operation) {
    return replies.defer(batch.client(operation), batch.version(operation));
  }

  /** Adds an operation's trace id to the lines that it logs. */
  private void logFor(@Nullable SpanIds trace) {
    if (trace != null) {
      trace.addToLogLines();
    } else if (isTracing) {
      SpanIds.removeFromLogLines();
    }
    isTracing = trace != null;
  }

  public void flush() {
    logFor(null);
    replies.flush();
  }
}
