package heartwood.raft.node;

import heartwood.raft.core.Input;
import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Message.PullSnapshot;
import heartwood.raft.message.Message.SnapshotChunk;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stages a snapshot and sends its pieces to nodes that request them (Raft §7), at a limited rate.
 * It does so even if this node is no longer the leader, and again after a restart. Confined to the
 * raft loop; the snapshot thread accesses the files.
 *
 * <p>While a follower pulls, the log after the snapshot is kept, because the follower will need it.
 */
final class SnapshotSource {
  private static final Logger logger = LoggerFactory.getLogger(SnapshotSource.class);

  /** After this time without a pull, a copied snapshot is deleted. */
  private static final int IDLE_TICKS = 60_000;

  /** How long to wait for a checkpoint of the current state before staging. */
  private static final int FRESH_TICKS = 500;

  private static final int ASK_AGAIN_TICKS = 100;

  /**
   * The limit on queued piece requests. It exceeds the combined windows of all the followers that a
   * cluster can have.
   */
  private static final int MAX_WANTED = 64;

  private final RaftNode node;
  private final SnapshotStore store;
  private final StateMachine stateMachine;
  private final Transport transport;
  private final SnapshotWork work;
  private final int chunkBytes;
  private final LaggingPeers laggingPeers;
  private long bytesPerTick;

  /** The snapshot that this node offers, or null. */
  private @Nullable SnapshotId offered;

  private int ticksSinceServed;

  /** Whether a snapshot is being staged. */
  private boolean isStaging;

  /** The index that the next snapshot should reach; 0 if none is requested. */
  private long freshIndex;

  private int freshTicks;

  /** The snapshot that is being staged will have at least this index. */
  private long stagingIndex;

  /** See {@link SnapshotStore#isOfferStreamed}. */
  private boolean isStreamed;

  /** Requested pieces that wait because of the rate limit. */
  private final ArrayDeque<Wanted> wanted = new ArrayDeque<>();

  private record Wanted(NodeId by, PullSnapshot piece) {}

  /** The bytes that may be sent now. Negative if the last piece exceeded the budget. */
  private long budgetBytes;

  SnapshotSource(
      RaftNode node,
      SnapshotStore store,
      StateMachine stateMachine,
      Transport transport,
      SnapshotWork work,
      NodeOptions options) {
    this.node = node;
    this.store = store;
    this.stateMachine = stateMachine;
    this.transport = transport;
    this.work = work;
    this.laggingPeers = new LaggingPeers(node, work);
    this.chunkBytes = options.snapshotChunkBytes();
    this.bytesPerTick = options.snapshotBytesPerTick();
    this.budgetBytes = bytesPerTick;
  }

  /** Offers the snapshot of an earlier process again, if it is undamaged and recent enough. */
  void start() {
    SnapshotId found = store.offered();
    if (found == null) {
      return;
    }
    boolean isOfUse = found.lastIncludedIndex() >= node.core().baseIndex();
    isStaging = isOfUse;
    work.run(
        () -> {
          if (!isOfUse) {
            store.withdraw();
          } else if (store.checkOffered()) {
            work.onLoop(() -> onStaged(found, false));
          } else {
            logger.warn("snapshot is damaged and was withdrawn snapshot=\"{}\"", found);
            work.onLoop(this::onNotStaged);
          }
        },
        this::onNotStaged);
  }

  /** Tells the core that staging failed, so that it can ask again. */
  private void onNotStaged() {
    isStaging = false;
    node.step(new Input.SnapshotNotStaged());
  }

  void tick() {
    ticksSinceServed++;
    laggingPeers.tick();
    freshTicks++;
    if (offered != null
        && ticksSinceServed >= (isStreamed ? LaggingPeers.HOLD_TICKS : IDLE_TICKS)) {
      withdraw(offered);
    }
    maybeStage();
    budgetBytes = Math.min(bytesPerTick, budgetBytes + bytesPerTick);
    serve();
  }

  boolean needsTicks() {
    return offered != null || freshIndex > 0 || !wanted.isEmpty() || laggingPeers.needsTicks();
  }

  /** The index after which the log must be kept for nodes that pull a snapshot. */
  long keepAfterIndex() {
    long index = Math.min(laggingPeers.keepAfterIndex(), isStaging ? stagingIndex : Long.MAX_VALUE);
    boolean isOfUse = ticksSinceServed < LaggingPeers.HOLD_TICKS;
    return offered != null && isOfUse && offered.lastIncludedIndex() >= node.core().baseIndex()
        ? Math.min(index, offered.lastIncludedIndex())
        : index;
  }

  /** See {@link RaftNode#deleteSnapshot}. */
  void delete() {
    if (offered != null) {
      withdraw(offered, new Input.SnapshotDeleted());
    }
  }

  private void withdraw(SnapshotId snapshot) {
    withdraw(snapshot, new Input.SnapshotNotStaged());
  }

  private void withdraw(SnapshotId snapshot, Input notice) {
    if (snapshot.equals(offered) && !isStaging) {
      offered = null;
      work.run(store::withdraw, () -> {});
      node.step(notice);
    }
  }

  void setBytesPerTick(long bytes) {
    if (bytes != bytesPerTick) {
      bytesPerTick = bytes;
      budgetBytes = bytes;
    }
  }

  /**
   * Stages the durable state. If possible, waits for a recent checkpoint, because every node that
   * may become leader must keep the log after the snapshot.
   */
  void stage() {
    if (isStaging) {
      return; // Staging that began in an earlier term serves this request, too.
    }
    isStaging = true;
    stagingIndex = stateMachine.durableIndex();
    freshIndex = Math.max(1, stateMachine.digests().lastIndex());
    freshTicks = 0;
    maybeStage();
  }

  private void maybeStage() {
    boolean isFresh = stateMachine.durableIndex() >= freshIndex;
    if (freshIndex > 0 && !isFresh && freshTicks % ASK_AGAIN_TICKS == 0) {
      stateMachine.requestDurable(); // The first checkpoint may have been of an earlier entry.
    }
    if (freshIndex == 0 || (!isFresh && freshTicks < FRESH_TICKS)) {
      return;
    }
    freshIndex = 0;
    offered = null;
    work.run(
        SnapshotObstacle.Kind.SENDING,
        () -> {
          SnapshotId snapshot = store.stage();
          boolean streams = store.isOfferStreamed();
          work.onLoop(() -> onStaged(snapshot, streams));
        },
        this::onNotStaged);
  }

  private void onStaged(SnapshotId snapshot, boolean streams) {
    isStreamed = streams;
    isStaging = false;
    offered = snapshot;
    ticksSinceServed = 0;
    work.onSuccess();
    logger.info("snapshot staged snapshot=\"{}\" streamed={}", snapshot, streams);
    node.step(new Input.SnapshotStaged(snapshot));
  }

  void onPull(NodeId from, PullSnapshot pull) {
    laggingPeers.onPull(from, pull.snapshot());
    if (!pull.snapshot().node().equals(node.core().self())) {
      onPullElsewhere(from, pull);
      return;
    }
    if (pull.snapshot().equals(offered)) {
      ticksSinceServed = 0;
    }
    if (pull.maxBytes() <= 0) {
      return; // The node only reports that it is still pulling.
    }
    Wanted piece = new Wanted(from, pull);
    if (wanted.size() < MAX_WANTED && !wanted.contains(piece)) {
      wanted.addLast(piece);
      serve();
    }
  }

  /**
   * Handles a follower that is pulling another node's snapshot. That snapshot is usable if this
   * node's log has the entries after it.
   */
  private void onPullElsewhere(NodeId from, PullSnapshot pull) {
    if (pull.snapshot().lastIncludedIndex() < node.core().baseIndex() && node.isLeader()) {
      send(from, new SnapshotChunk(0, pull.snapshot(), pull.offset(), null));
    }
  }

  private void serve() {
    while (!wanted.isEmpty() && (bytesPerTick == 0 || budgetBytes > 0)) {
      Wanted next = wanted.removeFirst();
      int maxBytes = Math.min(next.piece().maxBytes(), chunkBytes);
      budgetBytes -= maxBytes;
      work.run(
          SnapshotObstacle.Kind.SENDING,
          () -> read(next, maxBytes),
          () -> withdraw(next.piece().snapshot()));
    }
  }

  /** Reads a requested piece and has the loop send it. Called on the snapshot thread. */
  private void read(Wanted next, int maxBytes) {
    SnapshotId snapshot = next.piece().snapshot();
    long offset = next.piece().offset();
    SnapshotChunk chunk =
        new SnapshotChunk(0, snapshot, offset, store.read(snapshot, offset, maxBytes));
    work.onLoop(
        () -> {
          send(next.by(), chunk);
          if (chunk.bytes() == null) {
            withdraw(snapshot); // The store may have needed its space.
          }
        });
  }

  private void send(NodeId to, SnapshotChunk chunk) {
    transport.send(to, chunk);
    transport.flush();
  }
}
