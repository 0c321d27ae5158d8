package heartwood.server.disk;

import heartwood.engine.history.UndoHold;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.raft.node.NodeStatus;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.SnapshotObstacle;
import heartwood.server.cluster.leadership.LeadershipTransfer;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.disk.directory.CheckpointSchedule;
import heartwood.server.disk.directory.DiskSpace;
import heartwood.server.disk.directory.Erasure;
import heartwood.server.disk.directory.FileWatch;
import heartwood.server.disk.directory.LogScrub;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.StateDefrag;
import heartwood.server.disk.directory.StateScrub;
import heartwood.server.disk.export.DumpFiles;
import heartwood.server.dispatch.EngineState;
import heartwood.server.dispatch.FreeSpace;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.apply.SpaceLimiter;
import heartwood.server.report.Repairs;
import heartwood.server.space.DiskSample;
import heartwood.server.space.StateSpace;
import heartwood.server.threads.IdleRounds;
import heartwood.storage.DiskAccount;
import heartwood.storage.DiskFault;
import heartwood.storage.FileRoom;
import heartwood.storage.version.VersionedStore;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds, schedules and closes a node's background work on its disk. The owner starts and closes it
 * on one thread; any thread may read the parts.
 */
public final class DiskUpkeep implements AutoCloseable {
  /**
   * An idle node measures its own files in only one of this many rounds, each half a second long.
   */
  private static final int IDLE_ROUNDS = 10;

  public final DiskSpace space;

  public final CheckpointSchedule checkpoints;
  public final StateScrub scrub;
  public final StateDefrag defrag;
  public final Erasure erasure;
  public final Repairs repairs;
  public volatile long logFileBytes;

  private final LiveConfig config;
  private final Clock clock;
  private final NodeData data;
  private final RaftNode node;
  private final Executor raftLoop;
  private final LeadershipTransfer transfer;
  private final UpkeepTasks tasks;
  private final EngineState state;
  private final IdleRounds rounds = new IdleRounds(IDLE_ROUNDS);

  /** The size of an unfinished export at the last check of the free space. */
  private volatile long draftBytes;

  /** Whether the last round has skipped its measurements. */
  private volatile boolean isIdle;

  public DiskUpkeep(
      LiveConfig config,
      Clock clock,
      NodeData data,
      EngineState state,
      RaftNode node,
      Executor raftLoop,
      Executor apply,
      LeadershipTransfer transfer) {
    this.config = config;
    this.clock = clock;
    this.data = data;
    this.state = state;
    this.node = node;
    this.raftLoop = raftLoop;
    this.transfer = transfer;
    String name = data.identity().nodeId().toString();
    ReplicatedKeyspace keyspace = state.keyspace();
    LongSupplier minFreeBytes = () -> DiskSpace.minFreeBytes(config.current(), data.directory());
    space =
        new DiskSpace(
            data.directory(),
            freeBytes -> sample(minFreeBytes.getAsLong(), freeBytes),
            this::onDiskSpaceChange,
            keyspace::requestDurable);
    checkpoints =
        new CheckpointSchedule(
            config::current,
            keyspace::store,
            data.files()::overlayBytes,
            data.files()::diskBytes,
            bytes -> raftLoop.execute(() -> node.setMaxLogBytes(bytes)),
            bytes -> raftLoop.execute(() -> node.setTrimmedLogBytes(bytes)),
            state.counters().hits::sum,
            System::nanoTime);
    scrub =
        new StateScrub(
            name,
            data.files(),
            data.wasInterrupted(),
            () -> config.get(Directives.SCRUB_INTERVAL),
            clock::millis,
            this::stopNode);
    defrag =
        new StateDefrag(
            name,
            data.files(),
            keyspace::store,
            minFreeBytes,
            () -> keyspace.spaceLimiter().share(),
            this::onCopyFailure);
    erasure = new Erasure(data, defrag, keyspace, node, raftLoop, apply, space::disk);
    repairs = new Repairs(name, DiskFault.nameOf(data.directory()));
    tasks = new UpkeepTasks(name);
  }

  /** Returns after the first check of the free space, so a full disk refuses the first write. */
  public void start() {
    tasks.measureNowAndRepeat("free-space", () -> space.check(isIdle));
    tasks.repeatMeasurement("sizes", this::measure);
    LogScrub logScrub = newLogScrub();
    FileWatch fileWatch = newFileWatch();
    tasks.repeatFileCheck(
        "files",
        () -> {
          tasks.attempt("log-scrub", logScrub::step);
          if (!isIdle) {
            tasks.attempt("log-size", () -> logFileBytes = data.logFileBytes());
          }
          tasks.attempt("file-watch", fileWatch::step);
        });
    scrub.start(data::noteSound); // It paces itself, on its own thread.
  }

  private DiskSample sample(long markBytes, long freeBytes) {
    FileRoom room = data.files().room();
    draftBytes = DumpFiles.draftBytes(data.directory());
    return new DiskSample(
        markBytes,
        DiskAccount.marginBytes(data.directory()),
        freeBytes,
        Math.min(room.growableBytes(), data.logRoom().growableBytes()),
        data.stateBytes(),
        room.reusableBytes(),
        state.keyspace().store().overlayBytes(),
        DumpFiles.spaceOf(config.current()));
  }

  private void measure() {
    VersionedStore store = state.keyspace().store();
    List<Object> inputs =
        List.of(
            store.applied().index(),
            store.checkpointCount(),
            data.log().baseIndex(),
            state.counters().hits.sum(),
            config.current());
    isIdle = !rounds.isDue(inputs) && !store.isCheckpointPending() && !defrag.present().isRunning();
    if (!isIdle) {
      tasks.attempt("checkpoint-schedule", checkpoints::refresh);
      tasks.attempt("defrag-progress", defrag::refresh);
      tasks.attempt("preload", data.files()::refresh);
    }
  }

  private LogScrub newLogScrub() {
    return new LogScrub(
        data.log(),
        () -> config.get(Directives.SCRUB_INTERVAL),
        System::nanoTime,
        damage -> raftLoop.execute(() -> node.foundDamage(damage)));
  }

  private FileWatch newFileWatch() {
    return new FileWatch(
        data,
        this::hasLeaderWithMajority,
        () -> space.isLow() || repairs.obstacle() != null,
        this::stopNode);
  }

  /**
   * Whether there is a leader that can commit. Followers that have lost their state keep their
   * leader in office, although it can commit nothing.
   */
  private boolean hasLeaderWithMajority() {
    SnapshotObstacle obstacle = repairs.obstacle();
    return node.status().leader() != null
        && (obstacle == null || obstacle.kind() != SnapshotObstacle.Kind.NO_MAJORITY);
  }

  public FreeSpace freeSpace() {
    return new FreeSpace(
        space::refusal,
        this::quotaRefusal,
        () -> space.sample().isTight() || defrag.missingBytes() != StateSpace.NO_COPY,
        () -> space.disk().headroomBytes(),
        () -> space.sample().forState(data.files().tableBytes(), defrag.missingBytes()),
        () -> draftBytes,
        () -> space.sample().maxCommandBytes(),
        new AtomicBoolean());
  }

  /** The error for commands that may add data; null while max-data-bytes allows them. */
  private @Nullable String quotaRefusal() {
    ReplicatedKeyspace keyspace = state.keyspace();
    SpaceLimiter limiter = keyspace.spaceLimiter();
    return limiter.isOverQuota(keyspace.applied().sharedLimits().get(SharedLimit.MAX_DATA_BYTES))
        ? UndoHold.quotaError(UndoHold.liveAt(limiter.status().holds(), clock.millis()))
        : null;
  }

  /** Whether the last check of the state or the log could not read its files. */
  public boolean isInDoubt() {
    return scrub.isInDoubt() || data.log().doubt() != null;
  }

  /** Called on the raft loop. */
  public void observeRepairs() {
    NodeStatus status = node.status();
    repairs.setObstacle(node.snapshotObstacle());
    repairs.observe("state", status.isStateLost());
    repairs.observe("log", status.isSuspect() || status.damagedEntries() > 0);
  }

  private void onDiskSpaceChange() {
    boolean isLow = space.isLow();
    raftLoop.execute(
        () -> {
          node.setDiskLow(isLow);
          transfer.giveWay(isLow);
        });
    data.log().setDiskLow(isLow);
  }

  /**
   * Stops the node if a copy of the state has found damage. After a failed read, which may be
   * transient, it starts a full check instead.
   */
  public void onCopyFailure(Throwable failure) {
    if (DiskFault.mayPass(failure)) {
      scrub.checkNow(() -> {});
    } else {
      stopNode(failure);
    }
  }

  private void stopNode(Throwable failure) {
    raftLoop.execute(() -> node.fail(failure));
  }

  @Override
  public void close() {
    defrag.close();
    tasks.close();
    scrub.close();
  }
}
