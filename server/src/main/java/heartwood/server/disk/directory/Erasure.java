package heartwood.server.disk.directory;

import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.usage.Orphan;
import heartwood.engine.keyspace.usage.OrphanSearch;
import heartwood.raft.node.RaftNode;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.read.StateView;
import heartwood.server.report.NodeStatistics.Disk;
import heartwood.server.threads.Daemons;
import heartwood.storage.DiskAccount;
import heartwood.storage.StorageException;
import heartwood.storage.snapshot.DefragProgress;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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
 *   orphans   the node offers pages of {@link Orphan}s, and the caller purges them through the log
 *   log       the entries up to the index go; a new LMDB file and empty journal files follow.
 *             A leader with many later entries first transfers leadership
 *   history   each run is rewritten without the versions below its floors or the horizon
 *   state     a defragmentation leaves the free pages behind
 *   copies    old snapshots go, and each {@link OldFolder}; a drop-in rewrites its dumps
 * </pre>
 */
public final class Erasure {
  private static final Logger logger = LoggerFactory.getLogger(Erasure.class);

  public static final String DONE = "done";

  /** How long an erasure waits for the archive, a peer or a backup. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Writes wait while a leader copies its log. Up to this size, a transfer would be no quicker. */
  private static final long MAX_LEADER_LOG_BYTES = 16 << 20;

  /** A leader waits ten seconds for a ready successor, and then copies a larger log anyway. */
  private static final int TRANSFER_PATIENCE_TICKS = 1000;

  /** A round of the search for orphans takes at most about a sixteenth of the heap. */
  private static final int OBJECTS_PER_ROUND =
      (int) Math.min(1 << 28, Runtime.getRuntime().maxMemory() / 512);

  private record Request(
      long index, boolean isForced, boolean takesOrphans, boolean shortensHistory) {}

  private final NodeData data;
  private final StateDefrag defrag;
  private final ReplicatedKeyspace keyspace;
  private final RaftNode node;
  private final Executor raftLoop;
  private final Executor apply;
  private final Supplier<Disk> disk;

  // Guarded by the monitor.
  private boolean isRunning;
  private @Nullable String failure;
  private @Nullable Request last;
  private Request erased = new Request(0, false, false, false);

  /**
   * The store that was erased last. A snapshot from another node replaces it, and may bring the
   * erased bytes back.
   */
  private @Nullable VersionedStore erasedStore;

  private volatile Supplier<CompletableFuture<Void>> dumps =
      () -> CompletableFuture.completedFuture(null);
  private volatile String step = "";
  private volatile List<Orphan> offered = List.of();

  public Erasure(
      NodeData data,
      StateDefrag defrag,
      ReplicatedKeyspace keyspace,
      RaftNode node,
      Executor raftLoop,
      Executor apply,
      Supplier<Disk> disk) {
    this.disk = disk;
    this.data = data;
    this.defrag = defrag;
    this.keyspace = keyspace;
    this.node = node;
    this.raftLoop = raftLoop;
    this.apply = apply;
  }

  /**
   * Begins the work, unless it is running or done. Returns the current step, or {@link #DONE}.
   *
   * @param isForced whether to delete entries that the archive or a peer still needs
   * @param takesOrphans whether the caller purges the {@link #orphans}
   * @param shortensHistory whether old history may be dropped to make room for the copy of the
   *     state
   * @throws CommandException once, if the last attempt for the same request has failed
   */
  @SuppressWarnings("ReferenceEquality") // A snapshot replaces the object.
  public synchronized String advance(
      long index, boolean isForced, boolean takesOrphans, boolean shortensHistory) {
    Request request = new Request(index, isForced, takesOrphans, shortensHistory);
    String reason = failure;
    failure = null;
    if (reason != null && request.equals(last)) {
      throw new CommandException("ERR " + reason);
    } else if (isRunning) {
      return step;
    } else if (erased.index >= request.index
        && (erased.takesOrphans || !request.takesOrphans)
        && erasedStore == keyspace.store()) {
      return DONE;
    }
    VersionedStore store = keyspace.store();
    step = "sweep";
    last = request;
    isRunning = defrag.tryBegin(new Run(store, request));
    return isRunning ? step : "defrag";
  }

  /** Sets the work that rewrites the node's own RDB files. */
  public void rewriteDumpsWith(Supplier<CompletableFuture<Void>> work) {
    dumps = work;
  }

  /** The ids of the values that no key refers to any more, and that the caller must purge now. */
  public List<String> orphans() {
    return offered.stream().map(Orphan::id).toList();
  }

  /** Lists the folders with old files that an erasure deletes. It reads them on another thread. */
  public CompletableFuture<List<String>> oldFolders() {
    return CompletableFuture.supplyAsync(
        () -> OldFolder.allIn(data.directory()).stream().map(OldFolder::describe).toList(),
        task -> Daemons.start("old-folders", task));
  }

  /**
   * Throws if writes have taken too much disk space during the search for orphans. The store reuses
   * no pages meanwhile, so they could fill the disk.
   */
  static void requireSpace(Disk atStart, Disk now, Path directory) {
    if (atStart.freeBytes() - now.freeBytes()
        > DiskAccount.growthBytes(directory, atStart.headroomBytes())) {
      throw new StorageException(
          "too little free space for the writes during the search for orphans");
    }
  }

  private final class Run implements StateDefrag.Job {
    private final VersionedStore store;
    private final long index;
    private final Request request;

    /** The view that is being searched for orphans. */
    private @Nullable StateView view;

    private Disk diskAtView = disk.get();

    Run(VersionedStore store, Request request) {
      this.store = store;
      this.index = request.index;
      this.request = request;
    }

    @Override
    public void beforeCopy(DefragProgress progress) {
      awaitOthers(
          () -> store.applied().index() >= index ? null : "the node has not applied entry " + index,
          progress);
      long revision = store.applied().revision();
      awaitOthers(() -> on(apply, () -> unfinishedJob(revision), progress), progress);
      awaitSweeps(progress);
      if (request.shortensHistory) {
        defrag.shortenHistory(progress); // Early, so that the next steps find free pages.
      }
      if (request.takesOrphans) {
        step = "orphans";
        offerOrphans(OrphanSearch::findKeys, progress);
        offerOrphans(search -> search.findObjects(OBJECTS_PER_ROUND), progress);
        awaitSweeps(progress);
      }
      keyspace.vectors().clear(); // It may still have traces of deleted vectors.
      step = "log";
      defrag.checkpoint(progress);
      awaitOthers(
          () -> on(raftLoop, () -> node.dropLog(index, request.isForced), progress), progress);
      if (data.log().sizeBytes() > MAX_LEADER_LOG_BYTES) {
        transferLeadership(progress);
      }
      data.log().rewriteFiles();
      step = "history";
      store.rewriteHistory();
      await(() -> !store.isRewritingHistory(), progress);
      step = "state";
      if (request.shortensHistory) {
        defrag.shortenHistory(progress); // The steps since then may have taken space.
      }
    }

    /** Returns when another node leads, or none has taken over in time. */
    private void transferLeadership(DefragProgress progress) {
      raftLoop.execute(() -> node.planTransfer(null, TRANSFER_PATIENCE_TICKS, false));
      await(() -> !on(raftLoop, this::isTransferPending, progress), progress);
    }

    private boolean isTransferPending() {
      return node.isTransferPlanned() || node.core().isTransferring();
    }

    private void awaitSweeps(DefragProgress progress) {
      long horizon = store.horizon();
      await(() -> on(apply, () -> keyspace.sweeper().hasSwept(horizon), progress), progress);
    }

    private void offerOrphans(Consumer<OrphanSearch> find, DefragProgress progress) {
      diskAtView = disk.get();
      Runnable check =
          () -> {
            progress.requireNotCancelled();
            requireSpace(diskAtView, disk.get(), data.directory());
          };
      try (StateView opened = keyspace.reads().awaitView(apply, check)) {
        view = opened;
        Keyspace searched = opened.begin();
        List<Orphan> page = new ArrayList<>();
        Consumer<Orphan> found =
            orphan -> {
              page.add(orphan);
              if (page.size() == Orphan.MAX_PAGE) {
                offer(List.copyOf(page), searched.history().lastRevision(), progress);
                page.clear();
              }
            };
        find.accept(new OrphanSearch(searched, found));
        offer(page, searched.history().lastRevision(), progress);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CancellationException();
      } finally {
        view = null;
        offered = List.of();
      }
    }

    /**
     * Offers a page of orphans, and waits until this node's state shows their purge. So a lost
     * reply or a new caller loses no page.
     */
    private void offer(List<Orphan> page, long revision, DefragProgress progress) {
      offered = page;
      Supplier<Boolean> isPurged =
          () -> page.stream().allMatch(orphan -> keyspace.sweeper().isPurged(orphan, revision));
      awaitOthers(
          () -> on(apply, isPurged, progress) ? null : "its orphans were not purged", progress);
      offered = List.of();
    }

    private @Nullable String unfinishedJob(long revision) {
      return keyspace.sweeper().hasJobsUpTo(revision) ? "a REWIND is still running" : null;
    }

    @Override
    public void afterCopy(DefragProgress progress) {
      step = "copies";
      List<Path> copies = data.discardOldCopies();
      // Otherwise a follower would find it missing, which delays the next one like a failure.
      raftLoop.execute(node::deleteSnapshot);
      awaitOthers(
          () ->
              copies.stream().anyMatch(Files::exists)
                  ? "a backup or a snapshot is still reading a copy of the old state"
                  : null,
          progress);
      CompletableFuture<Void> rewritten = dumps.get();
      await(rewritten::isDone, progress);
      if (rewritten.isCompletedExceptionally()) {
        throw new StorageException("the dump could not be rewritten, see the node's log");
      }
      requireSameStore();
    }

    @Override
    public void onEnd(@Nullable String error) {
      synchronized (Erasure.this) {
        isRunning = false;
        failure = error;
        if (error == null) {
          erased = request;
          erasedStore = store;
          logger.info("files erased index={}", index);
        }
      }
    }

    private void await(BooleanSupplier condition, DefragProgress progress) {
      StateDefrag.await(
          () -> {
            requireSameStore();
            if (view != null) {
              view.requireNotEnded();
              requireSpace(diskAtView, disk.get(), data.directory());
            }
            return condition.getAsBoolean();
          },
          progress);
    }

    /** Waits until the supplier returns null. After a minute, it fails with the obstacle's text. */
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

    /**
     * Runs a task on another thread, and waits until it ends or the erasure is cancelled. A node
     * that is stopping never runs the task.
     */
    private <T extends @Nullable Object> T on(
        Executor thread, Supplier<T> task, DefragProgress progress) {
      CompletableFuture<T> result = CompletableFuture.supplyAsync(task, thread);
      await(result::isDone, progress);
      return result.join();
    }
  }
}
