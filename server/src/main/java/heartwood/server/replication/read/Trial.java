package heartwood.server.replication.read;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.SilentSink;
import heartwood.engine.command.once.OnceExecutor;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.search.index.Indexer;
import heartwood.engine.types.DataTypes;
import heartwood.resp.ReplySink;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.CurrentState;
import heartwood.server.report.CallRecorder;
import heartwood.server.report.LongScripts;
import heartwood.storage.version.VersionedStore;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a long write over a snapshot, to find out whether it ends. Its keyspace is its own and
 * has no listeners, and its rows are thrown away. So nothing of it is ever seen.
 *
 * <p>The raft loop creates it, the apply thread gives it a snapshot, and a reader runs it. Any
 * thread may {@linkplain #tryEnd end} it.
 */
public final class Trial {
  private static final Logger logger = LoggerFactory.getLogger(Trial.class);

  /** A shorter trial leaves no log line, unless it has lacked memory or disk space. */
  private static final long LOGGED_MILLIS = 1000;

  private static final String STARVED_AGAIN =
      "ERR Script not run: the same call hit a limit in the last ten minutes, and its trial lacks memory or disk space; nothing was written";

  /** How a trial has ended. */
  public enum Verdict {
    PASSED,
    /** The write has reached a limit that would end a logged run too. */
    FAILED,
    KILLED,
    /** The trial lacks disk space or memory. */
    STARVED,
    /** The trial has no result, and may begin again. */
    CANCELLED
  }

  private final CommandSpec spec;
  private final Client client;
  private final byte[] bytes;
  private final int offset;
  private final long seed;
  private final LongSupplier keptBytes;

  /**
   * Null while the trial runs. Only the first verdict counts, so this leader never logs a write
   * after it has confirmed its kill.
   */
  private final AtomicReference<@Nullable Verdict> verdict = new AtomicReference<>();

  private Runnable onEnded = () -> {};
  private @Nullable ReaderSnapshot snapshot;
  private @Nullable CallRecorder recorder;
  private Runnable watch = () -> {};
  private Runnable unlist = () -> {};
  private String lastError = "";
  private long steps;
  private long beginNanos;

  // The meter's estimate at the last check, and how much of it is known to be garbage.
  private long estimatedBytes;
  private long garbageBytes;

  /**
   * @param keptBytes the heap memory that idle clients hold
   */
  public Trial(CommandBatch batch, int operation, long seed, LongSupplier keptBytes) {
    spec = batch.spec(operation);
    client = batch.client(operation);
    bytes = batch.writeBytes();
    offset = batch.commandOffset(operation);
    this.seed = seed;
    this.keptBytes = keptBytes;
  }

  /** Makes the trial end soon. Returns false if it has a verdict already. */
  public boolean tryEnd(Verdict wanted) {
    return verdict.compareAndSet(null, wanted);
  }

  // ---- After the end ----

  public Verdict verdict() {
    return requireNonNull(verdict.get());
  }

  /** The steps that the write's scripts have taken. */
  public long steps() {
    return steps;
  }

  /**
   * Replies with this trial's error to a batch's only write, which will not be logged. Apply
   * thread.
   */
  void fail(CommandBatch write, BatchReplies replies) {
    String error =
        switch (verdict()) {
          case KILLED -> LongScripts.KILLED;
          case STARVED -> STARVED_AGAIN;
          default -> lastError;
        };
    replies.begin(write, 0).error(error);
    replies.calls().onFailedTrial(requireNonNull(recorder));
    replies.end(write, 0, write.arguments(0), beginNanos);
    replies.flush();
  }

  // ---- The apply thread ----

  /** Takes the snapshot, between two entries, and passes it to a reader. */
  void begin(CurrentState state, BatchReplies replies, Readers readers, Runnable whenEnded) {
    onEnded = whenEnded;
    beginNanos = System.nanoTime();
    ReaderSnapshot opened = new ReaderSnapshot(state, state.store().snapshot(() -> watch.run()));
    snapshot = opened;
    Rights rights =
        state.users().rightsOf(CommandHeader.user(bytes, offset), null, state.store().rules());
    VersionedStore store = state.store();
    LongSupplier otherBytes =
        () ->
            replies.unobserved().reservedHeapBytes()
                + keptBytes.getAsLong()
                + store.retainedBytes(opened.rows());
    CallRecorder calls = replies.newRecorder();
    recorder = calls;
    calls.beginTrial(spec, client);
    unlist = calls.listAsKillable(() -> tryEnd(Verdict.KILLED));
    readers
        .forLongReads()
        .execute(
            () -> {
              if (opened.tryTake()) {
                try {
                  try (opened) {
                    run(opened, rights, calls, otherBytes);
                  }
                  finish();
                } catch (RuntimeException | Error failure) {
                  readers.onFailure().accept(failure);
                }
              }
            });
  }

  /** Ends the trial, and blocks until its snapshot is closed. Called before the store is closed. */
  void cancel() {
    tryEnd(Verdict.CANCELLED);
    ReaderSnapshot opened = requireNonNull(snapshot);
    if (opened.tryTake()) {
      opened.close();
      finish();
    } else {
      opened.awaitClosed();
    }
  }

  private void finish() {
    unlist.run();
    onEnded.run();
  }

  // ---- The reader ----

  private void run(
      ReaderSnapshot over, Rights rights, CallRecorder calls, LongSupplier otherBytes) {
    KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL, Indexer::new);
    Keyspace keyspace = lifecycle.keyspace();
    keyspace.meter().afford(MemoryBounds.AFFORDABLE_BUDGET_BYTES);
    lifecycle.load(over.rows(), over.past(), over.keyspace().command()::clusterVersion);
    lifecycle.listenToCalls(calls);
    long revision = over.revision() + 1;
    lifecycle.begin(
        over.rows().writePrivately(revision, spec.id()),
        new CommandContext(over.stampMillis(), seed, revision).as(rights));
    watch = () -> check(keyspace.meter(), otherBytes);
    keyspace.budget().watchSteps(watch);
    try {
      tryEnd(execute(lifecycle));
    } catch (StoppedWriteException | HeapTooSmallException e) {
      tryEnd(Verdict.STARVED); // Unless another thread has ended it.
    }
    watch = () -> {}; // Frees the written rows.
    steps = keyspace.participants().steps().scriptSteps();
    long millis = (System.nanoTime() - beginNanos) / 1_000_000;
    if (millis >= LOGGED_MILLIS || verdict() == Verdict.STARVED) {
      logger.info(
          "trial ended verdict={} durationMs={} steps={} command=\"{}\"",
          verdict().name().toLowerCase(Locale.ROOT),
          millis,
          steps,
          calls.describe());
    }
  }

  private Verdict execute(KeyspaceLifecycle lifecycle) {
    Arguments arguments = new Arguments();
    CommandHeader.decodeArguments(bytes, offset, arguments);
    KeyspaceCommand command = spec.keyspaceCommand();
    OnceToken token = CommandHeader.token(bytes, offset);
    if (token != null) {
      command = new OnceExecutor().guard(spec, command, CommandHeader.user(bytes, offset), token);
    }
    ReplySink reply =
        new SilentSink(CommandHeader.protocol(bytes, offset)) {
          @Override
          public void error(String message) {
            lastError = message;
          }
        };
    CommandExecutor executor = new CommandExecutor(lifecycle);
    boolean isSound =
        executor.run(command, arguments, CommandHeader.database(bytes, offset), reply);
    // A script that is rolled back has reached its end, and may succeed in the log.
    // A bug may be the trial's own, so it must not fail the write.
    return isSound || executor.isRolledBack() || executor.internalErrors() > 0
        ? Verdict.PASSED
        : Verdict.FAILED;
  }

  private void check(RevisionMeter meter, LongSupplier otherBytes) {
    if (verdict.get() != null || !fits(meter, otherBytes)) {
      throw new StoppedWriteException();
    }
  }

  /**
   * Whether the trial's memory fits beside that of reads and replies. A trial reserves none, and
   * ends if it does not fit. So no read waits for it, and no reply is dropped.
   */
  private boolean fits(RevisionMeter meter, LongSupplier otherBytes) {
    long heldBytes = meter.heldBytes();
    if (heldBytes < estimatedBytes - garbageBytes / 2) {
      garbageBytes = 0; // The script has dropped its garbage, or has ended.
    }
    estimatedBytes = heldBytes;
    if (heldBytes - garbageBytes <= MemoryBounds.LARGE_READ_BYTES) {
      return true;
    }
    long freeBytes =
        Math.max(
            MemoryBounds.LARGE_READ_BYTES,
            MemoryBounds.MAX_RESERVED_BYTES - otherBytes.getAsLong());
    if (heldBytes - garbageBytes <= freeBytes) {
      return true;
    }
    garbageBytes = meter.garbageBytes();
    return heldBytes - garbageBytes <= freeBytes - freeBytes / 8; // The margin limits measurements.
  }
}
