package heartwood.server.directory;

import heartwood.raft.node.RaftNode;
import heartwood.server.command.CommandException;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.storage.StorageException;
import heartwood.storage.snapshot.DefragProgress;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites a node's files without the bytes of what was purged up to a log index. Each step leaves
 * sound files, so a crash needs no recovery: the next request begins again. Thread-safe.
 *
 * <pre>
 *   sweep     the logged sweeps have deleted the rows of purged values
 *   log       the entries up to the index go; a new LMDB file and empty journal files follow
 *   history   each run is rewritten without the versions below its floors or the horizon
 *   state     a defragmentation leaves the free pages behind
 *   copies    old snapshots go, and what a repair or a recovery has put aside
 * </pre>
 */
public final class Erasure {
  private static final Logger logger = LoggerFactory.getLogger(Erasure.class);

  public static final String DONE = "done";

  /** How long it waits for others: the archive, a peer or a backup. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final NodeData data;
  private final StateDefrag defrag;
  private final ReplicatedKeyspace keyspace;
  private final RaftNode node;
  private final Executor raftLoop;
  private final Executor apply;

  // Guarded by the monitor.
  private boolean isRunning;
  private @Nullable String failure;
  private @Nullable Run lastRun;
  private long erasedIndex;

  /** A snapshot of another node may have the bytes again. */
  private @Nullable VersionedStore erasedStore;

  private volatile String step = "";

  public Erasure(
      NodeData data,
      StateDefrag defrag,
      ReplicatedKeyspace keyspace,
      RaftNode node,
      Executor raftLoop,
      Executor apply) {
    this.data = data;
    this.defrag = defrag;
    this.keyspace = keyspace;
    this.node = node;
    this.raftLoop = raftLoop;
    this.apply = apply;
  }

  /**
   * Begins the work, unless it is running or done. Returns the present step, or {@link #DONE}.
   *
   * @param isForced whether to delete entries that the archive or a peer still needs
   * @throws CommandException once, if the last attempt for the same request has failed
   */
  @SuppressWarnings("ReferenceEquality") // A snapshot replaces the object.
  public synchronized String advance(long index, boolean isForced) {
    String reason = failure;
    failure = null;
    if (reason != null
        && lastRun != null
        && lastRun.index == index
        && lastRun.isForced == isForced) {
      throw new CommandException("ERR " + reason);
    } else if (isRunning) {
      return step;
    } else if (erasedIndex >= index && erasedStore == keyspace.store()) {
      return DONE;
    }
    VersionedStore store = keyspace.store();
    step = "sweep";
    lastRun = new Run(store, index, isForced);
    isRunning = defrag.tryBegin(lastRun);
    return isRunning ? step : "defrag";
  }

  private final class Run implements StateDefrag.Job {
    private final VersionedStore store;
    private final long index;
    private final boolean isForced;

    Run(VersionedStore store, long index, boolean isForced) {
      this.store = store;
      this.index = index;
      this.isForced = isForced;
    }

    @Override
    public void beforeCopy(DefragProgress progress) {
      awaitOthers(
          () -> store.applied().index() >= index ? null : "the node has not applied entry " + index,
          progress);
      long horizon = store.horizon();
      long revision = store.applied().revision();
      awaitOthers(() -> on(apply, () -> unfinishedJob(revision), progress), progress);
      await(() -> on(apply, () -> keyspace.sweeper().hasSwept(horizon), progress), progress);
      step = "log";
      defrag.checkpoint(progress);
      awaitOthers(() -> on(raftLoop, () -> node.dropLog(index, isForced), progress), progress);
      data.log().rewriteFiles();
      step = "history";
      store.rewriteHistory();
      await(() -> !store.isRewritingHistory(), progress);
      step = "state";
    }

    private @Nullable String unfinishedJob(long revision) {
      return keyspace.sweeper().hasJobsUpTo(revision) ? "a REWIND is still running" : null;
    }

    @Override
    public void afterCopy(DefragProgress progress) {
      step = "copies";
      List<Path> copies = data.discardOldCopies();
      awaitOthers(
          () ->
              copies.stream().anyMatch(Files::exists)
                  ? "a backup or a snapshot is still reading a copy of the old state"
                  : null,
          progress);
      requireSameStore();
    }

    @Override
    public void onEnd(@Nullable String error) {
      synchronized (Erasure.this) {
        isRunning = false;
        failure = error;
        if (error == null) {
          erasedIndex = index;
          erasedStore = store;
          logger.info("files erased index={}", index);
        }
      }
    }

    private void await(BooleanSupplier condition, DefragProgress progress) {
      StateDefrag.await(
          () -> {
            requireSameStore();
            return condition.getAsBoolean();
          },
          progress);
    }

    /** Waits until there is no obstacle, and fails with the one that lasts. */
    private void awaitOthers(Supplier<@Nullable String> obstacle, DefragProgress progress) {
      long began = System.nanoTime();
      await(
          () -> {
            String present = obstacle.get();
            if (present != null
                && !present.equals(RaftNode.COMPACTING)
                && System.nanoTime() - began > PATIENCE_NANOS) {
              throw new StorageException(present);
            }
            return present == null;
          },
          progress);
    }

    @SuppressWarnings("ReferenceEquality") // A snapshot replaces the object.
    private void requireSameStore() {
      if (keyspace.store() != store) {
        throw new StorageException("a snapshot has replaced the state");
      }
    }

    /** A node that is stopping never runs the task, so this does not block on it. */
    private <T extends @Nullable Object> T on(
        Executor thread, Supplier<T> task, DefragProgress progress) {
      CompletableFuture<T> result = CompletableFuture.supplyAsync(task, thread);
      await(result::isDone, progress);
      return result.join();
    }
  }
}
