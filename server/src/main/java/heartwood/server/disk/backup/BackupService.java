package heartwood.server.disk.backup;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Moment;
import heartwood.engine.command.acl.Logins;
import heartwood.raft.log.LogException;
import heartwood.raft.node.Cadence;
import heartwood.raft.node.LogHold;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.command.ClientRegistry;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.disk.directory.DiskSpace;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.BackupStatus;
import heartwood.server.threads.Daemons;
import heartwood.storage.Applied;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Serves backups, and keeps the entries that they still need in the log. Thread-safe. */
public final class BackupService implements Backups, LogHold {
  /**
   * How many archived entries stay in the log. With them, the archiver proves that the log
   * continues its archive.
   */
  public static final int PROOF_ENTRIES = 16;

  /** Limits the reply when entries are empty, because only payloads count towards its bytes. */
  private static final int MAX_ENTRIES = 16_384;

  private static final int MAINTENANCE_TICKS = 50;
  private static final int IDLE_SECONDS = 30;

  private final NodeData data;
  private final RaftNode node;
  private final Executor raftLoop;
  private final Executor apply;
  private final ReplicatedKeyspace state;
  private final Logins logins;
  private final DiskSpace diskSpace;
  private final LiveConfig config;

  /** Must not follow a wrong date: the archiver deletes old backups by this time. */
  private final InstantSource clock;

  /** The queues are short, because a connection has at most one task. */
  private final ExecutorService copier;

  private final ExecutorService reader;
  private final StateCopies copies;
  private final BackupStatusFile file;
  private final AtomicReference<BackupStatus> status;

  /** The status in the file, or being written to it. Confined to the raft loop, like the ticks. */
  private BackupStatus saved;

  private final Cadence maintenance = new Cadence(MAINTENANCE_TICKS);

  public BackupService(
      NodeData data,
      RaftNode node,
      Executor raftLoop,
      Executor apply,
      ReplicatedKeyspace state,
      Logins logins,
      DiskSpace diskSpace,
      LiveConfig config,
      InstantSource clock,
      Runnable checkState) {
    this.data = data;
    this.node = node;
    this.raftLoop = raftLoop;
    this.apply = apply;
    this.state = state;
    this.logins = logins;
    this.diskSpace = diskSpace;
    this.config = config;
    this.clock = clock;
    copier = Daemons.worker(data.identity().nodeId() + "-backup-copy", IDLE_SECONDS);
    reader = Daemons.worker(data.identity().nodeId() + "-backup-read", IDLE_SECONDS);
    copies =
        new StateCopies(
            () ->
                data.files().copy(() -> DiskSpace.minFreeBytes(config.current(), data.directory())),
            state::durableIndex,
            copier,
            reader,
            checkState);
    file = new BackupStatusFile(data.directory(), data.identity().clusterId());
    saved = file.read();
    status = new AtomicReference<>(saved);
  }

  @Override
  public CompletableFuture<Point> point(boolean mayBeStale) {
    if (mayBeStale) {
      return CompletableFuture.completedFuture(presentPoint(0));
    }
    long askedMillis = clock.millis();
    CompletableFuture<Long> confirmed = new CompletableFuture<>();
    ReadRequest request =
        new ReadRequest() {
          @Override
          public void ready() {
            confirmed.complete(askedMillis);
          }

          @Override
          public void failed() {
            confirmed.completeExceptionally(
                new CommandException("CLUSTERDOWN this node cannot confirm that it is up to date"));
          }
        };
    raftLoop.execute(() -> node.readIndex(request));
    return announced(confirmed.thenApply(this::presentPoint));
  }

  private Point presentPoint(long confirmedMillis) {
    String origin = origin();
    Applied applied = state.store().applied();
    return new Point(
        origin,
        applied.index(),
        applied.revision(),
        applied.digest(),
        Math.max(applied.stamp(), confirmedMillis),
        logins.requirepass());
  }

  private String origin() {
    if (!state.applied().isBorn() || state.store().applied().isLost()) {
      throw new CommandException("LOADING this node has no state yet");
    }
    return Moment.incarnationText(state.applied().incarnation())
        + "-"
        + ClusterIds.text(data.identity().clusterId());
  }

  @Override
  public @Nullable Copy copy(long connectionId) {
    origin(); // Throws if there is nothing to copy.
    return copies.copy(connectionId);
  }

  @Override
  public CompletableFuture<byte[]> readCopy(long connectionId, int maxBytes) {
    return announced(copies.read(connectionId, maxBytes));
  }

  /**
   * Wakes the waiting command when its result is ready. Without this, an idle node would check it
   * only ten times a second.
   */
  private <T> CompletableFuture<T> announced(CompletableFuture<T> result) {
    result.thenRunAsync(state.applied()::announce, apply);
    return result;
  }

  @Override
  public CompletableFuture<byte[]> readLog(
      String origin, long fromIndex, long toIndex, int maxBytes) {
    if (!origin.equals(origin())) {
      throw new CommandException("ASOF this node belongs to another cluster: " + origin());
    }
    return announced(
        CompletableFuture.supplyAsync(this::lastReadableIndex, raftLoop)
            .thenApplyAsync(last -> entries(fromIndex, Math.min(last, toIndex), maxBytes), reader));
  }

  /** Beyond this index the disk may hold entries of an old leader, even if the state is further. */
  private long lastReadableIndex() {
    return Math.min(node.core().commitIndex(), node.durableIndex());
  }

  private byte[] entries(long fromIndex, long toIndex, int maxBytes) {
    if (toIndex < fromIndex) {
      return new byte[0];
    }
    try {
      long last = Math.min(toIndex, fromIndex + MAX_ENTRIES - 1);
      return EntryBlock.encode(data.log().read(fromIndex, last, maxBytes));
    } catch (LogException.Compacted e) {
      throw new CommandException("COMPACTED entry " + fromIndex + " is no longer in the log");
    }
  }

  @Override
  public void onBackedUp() {
    status.updateAndGet(former -> former.withBackup(clock.millis()));
  }

  @Override
  public void onArchived(long index) {
    status.updateAndGet(former -> former.withArchived(index, clock.millis()));
  }

  /** Merges what a peer knows. */
  public void heard(BackupStatus other) {
    status.accumulateAndGet(other, BackupStatus::merged);
  }

  public BackupStatus status() {
    return Objects.requireNonNull(status.get());
  }

  @Override
  public long keepAfterIndex(long baseIndex, long excessBytes) {
    if (excessBytes > diskSpace.disk().headroomBytes()) {
      return Long.MAX_VALUE; // Held entries take at most half of the free space.
    }
    long archived = status().archivedIndex();
    // Once the archive has a gap, the later entries are of no use to it.
    boolean holdsForArchive =
        archived > 0
            && archived >= baseIndex
            && excessBytes <= config.get(Directives.ARCHIVE_HOLD_BYTES);
    return Math.min(
        copies.keepAfterIndex(), holdsForArchive ? archived - PROOF_ENTRIES : Long.MAX_VALUE);
  }

  /** Removes the copies of closed connections, and saves the status. Raft loop, once a tick. */
  public void tick(int count, ClientRegistry clients) {
    if (!maintenance.advance(count)) {
      return;
    }
    Set<Long> closed = new HashSet<>(copies.owners());
    if (!closed.isEmpty()) {
      clients.forEach(connection -> closed.remove(connection.id()));
      closed.forEach(copies::release);
    }
    BackupStatus present = status();
    if (!present.equals(saved)) {
      saved = present;
      reader.execute(() -> file.write(present));
    }
  }

  /** Removes the copies, and waits for the threads. The event loops must have stopped. */
  public void close() {
    copies.releaseAll();
    finish(copier);
    finish(reader);
    if (!status().equals(saved)) {
      file.write(status());
    }
  }

  private static void finish(ExecutorService thread) {
    thread.shutdown();
    Daemons.awaitEnd(thread, Long.MAX_VALUE);
  }
}
