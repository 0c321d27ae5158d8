package heartwood.server.replication.read;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandExecutor;
import heartwood.server.command.Moment;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.statistics.KeyspaceCounters;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.DeferredReply;
import heartwood.server.report.CallRecorder;
import heartwood.server.types.DataTypes;
import heartwood.storage.ReadTxn;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One long read, with a snapshot of the state at its place in the order of operations. The apply
 * thread creates and ends it, a reader thread runs it.
 */
final class LongRead {
  private static final long ROOM_CHECK_NANOS = 1_000_000;

  private final CommandBatch batch;
  private final int operation;
  private final ReaderSnapshot snapshot;
  private final CommandContext context;
  private final Moment.@Nullable Resolved at;
  private final ReadLimit limit;
  private final DeferredReply reply;
  private final CallRecorder calls;

  /**
   * @param context the context of the present, also for reads of the past
   * @param at the moment that the client wants to read; null if the command has none
   * @param limit called for every row that is read from the snapshot
   */
  LongRead(
      CommandBatch batch,
      int operation,
      ReaderSnapshot snapshot,
      CommandContext context,
      Moment.@Nullable Resolved at,
      ReadLimit limit,
      DeferredReply reply,
      CallRecorder calls) {
    this.batch = batch;
    this.operation = operation;
    this.snapshot = snapshot;
    this.context = context;
    this.at = at;
    this.limit = limit;
    this.reply = reply;
    this.calls = calls;
    snapshot.keyspace().calls(calls);
  }

  DeferredReply reply() {
    return reply;
  }

  Client client() {
    return batch.client(operation);
  }

  boolean isSilent() {
    return batch.isSilent(operation);
  }

  /** Returns true to only one caller, which must then run the read or answer it with an error. */
  boolean tryBegin() {
    return snapshot.tryTake();
  }

  /**
   * Runs the read on a reader thread, writes the reply and closes the snapshot.
   *
   * @param isFull whether there is no memory for another reply
   */
  void run(KeyspaceCounters counters, BooleanSupplier isFull) {
    try (snapshot) {
      long begin = System.nanoTime();
      Arguments arguments = batch.arguments(operation);
      int database = batch.database(operation);
      calls.begin(batch.spec(operation), client());
      Keyspace read = read(arguments, database, isFull);
      counters.onRead(read.foundCount(), read.missedCount());
      long nanos = System.nanoTime() - begin;
      BatchReplies.report(calls, batch, operation, arguments, nanos, reply.error(), reply.length());
    }
  }

  private Keyspace read(Arguments arguments, int database, BooleanSupplier isFull) {
    Moment.Resolved moment = at;
    ReplySink sink = reply.sink();
    if (moment != null && batch.isWithRevision(operation)) {
      sink.array(3);
      sink.integer(moment.revision());
      sink.integer(moment.millis());
    }
    Keyspace read = snapshot.keyspace();
    ReadTxn view = snapshot.rows();
    CommandContext then = context;
    if (moment != null && !(batch.moment(operation) instanceof Moment.Now)) {
      read = new Keyspace(DataTypes.ALL);
      view = snapshot.rows().past().at(moment.revision());
      read.loadPast(snapshot.keyspace(), view, moment.revision());
      then =
          new CommandContext(moment.millis(), context.seed(), moment.revision())
              .as(context.rights().inHistory());
    }
    read.budget().watchSteps(limit);
    CommandExecutor executor = new CommandExecutor(read, snapshot.internalErrors());
    executor.read(
        (args, keyspace, target) -> {
          awaitRoom(isFull);
          batch.spec(operation).keyspaceCommand().run(args, keyspace, target);
        },
        arguments,
        database,
        view,
        then,
        sink);
    return read;
  }

  /**
   * Waits for room for the reply. The time limit of the read includes this wait and earlier ones.
   */
  private void awaitRoom(BooleanSupplier isFull) {
    limit.check();
    while (isFull.getAsBoolean()) {
      LockSupport.parkNanos(ROOM_CHECK_NANOS);
      limit.check();
    }
  }

  /** Answers a read that will not be run. */
  void refuse(String error) {
    reply.clear();
    reply.sink().error(error);
    snapshot.close();
  }

  /** Makes a running read end soon. */
  void end() {
    limit.end();
  }

  /** Blocks until the read has closed its snapshot. */
  void awaitLetGo() {
    snapshot.awaitClosed();
  }
}
