package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.CoreOptions;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Complete nodes in one thread, in memory. Messages arrive when the test runs the cluster, and a
 * disk works unless the test stalls it.
 */
final class RigCluster {
  static final int MAX_WRITE_TICKS = 30;

  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.toBuilder()
          .core(CoreOptions.DEFAULT.withTimes(10, 2))
          .cacheBytes(1 << 10)
          .snapshotChunkBytes(100)
          .maxWriteTicks(MAX_WRITE_TICKS)
          .build();

  private final List<Each> nodes = new ArrayList<>();
  private final ArrayDeque<Runnable> work = new ArrayDeque<>();

  /** Nodes with stalled disks. */
  private final Set<Integer> stalled = new HashSet<>();

  /** Whether pieces of snapshots are held back. */
  private boolean holdsBackSnapshots;

  /** Isolated nodes. */
  private final Set<Integer> silent = new HashSet<>();

  Consumer<Message> onDelivery = message -> {};

  RigCluster(int nodeCount) {

    for (int number = 1; number <= nodeCount; number++) {
      NodeId id = new NodeId(number);
      nodes.add(new Each(id, nodeCount, new MemoryLog(new NodeIdentity(1, id, number))));
    }
    nodes.forEach(Each::start);
    runOn();
  }

  /** One node, with its state machine, listener and snapshots. */
  final class Each extends RigNode {
    MemoryLog log;
    long durableIndex;

    Each(NodeId id, int nodeCount, MemoryLog log) {
      super(id, nodeCount);
      this.log = log;
    }

    void start() {
      failure = null;
      RaftNode started =
          new RaftNode(
              id,
              OPTIONS,
              id.number(),
              log,
              this,
              this,
              configuration,
              (to, message) -> work.addLast(() -> deliver(id, to, message)),
              new NodeExecutors(
                  task -> work.addLast(() -> runIfAlive(task)),
                  logWork::addLast,
                  task -> work.addLast(() -> runIfAlive(task)),
                  task -> work.addLast(() -> runIfAlive(task))),
              this);
      node = started;
      started.start();
    }

    private void runIfAlive(Runnable task) {
      if (node != null) {
        task.run();
      }
    }

    void kill() {
      node = null;
      logWork.clear();
    }

    /** Restarts the node from its log, with an empty state. */
    void restart() {
      restartAt(0);
    }

    /** Resets the commit index, as if the node had not learned it yet. The entries stay durable. */
    void forgetCommitIndex() {
      HardState known = log.hardState();
      log.write(new LogBatch(List.of(), new HardState(known.currentTerm(), known.votedFor(), 0)));
    }

    /** Restarts the node from its log, with a lost state. */
    void restartWithoutState() {
      durableIndex = LOST;
      restartAt(LOST);
    }

    private void restartAt(long index) {
      kill();
      log = log.restart();
      appliedIndex = index;
      appliedTerm = 0;
      applied.clear();
      digests = new DigestRing();
      start();
    }

    @Override
    public long durableIndex() {
      return durableIndex;
    }

    @Override
    public void requestDurable() {
      durableIndex = appliedIndex;
    }

    @Override
    public void apply(LogEntry entry, @Nullable Proposal proposal) {
      if (entry.index() != appliedIndex + 1) {
        throw new IllegalStateException("applied " + entry.index() + " after " + appliedIndex);
      }
      super.apply(entry, proposal);
    }

    @Override
    public void onFailure(Throwable thrown) {
      failure = thrown;
      kill();
    }
  }

  private void deliver(NodeId from, NodeId to, Message message) {
    onDelivery.accept(message);
    if (to.number() > nodes.size()) {
      return;
    }
    Each target = node(to.number());
    if (holdsBackSnapshots && message instanceof Message.SnapshotChunk) {
      return;
    }
    if (target.node != null && !silent.contains(from.number()) && !silent.contains(to.number())) {
      target.node().receive(from, message);
    }
  }

  Each node(int number) {
    return nodes.get(number - 1);
  }

  void stall(int number) {
    stalled.add(number);
  }

  void endStall(int number) {
    stalled.remove(number);
    runOn();
  }

  void cutOff(int number) {
    silent.add(number);
  }

  void holdBackSnapshots(boolean holdsBack) {
    holdsBackSnapshots = holdsBack;
  }

  void heal() {
    silent.clear();
  }

  /** Delivers all messages and completes all work of disks that are not stalled. */
  void runOn() {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = false;
      for (Runnable next = work.pollFirst(); next != null; next = work.pollFirst()) {
        next.run();
      }
      for (Each each : nodes) {
        if (!stalled.contains(each.id.number()) && !each.logWork.isEmpty()) {
          each.logWork.removeFirst().run();
          hasMore = true;
        }
      }
    }
  }

  void tick(int ticks) {
    for (int i = 0; i < ticks; i++) {
      for (Each each : nodes) {
        if (each.node != null) {
          each.node().tick();
        }
      }
      runOn();
    }
  }

  /** Ticks until there is a leader with a majority, and returns it. */
  Each leader() {
    for (int i = 0; i < 500; i++) {
      for (Each each : nodes) {
        if (each.node != null && each.node().isLeader() && each.node().core().knowsCommitted()) {
          return each;
        }
      }
      tick(1);
    }
    throw new AssertionError("no leader");
  }

  /** Ticks until another node is the leader, and returns it. Null if there is none in time. */
  @Nullable Each electedWithin(int ticks) {
    for (int i = 0; i < ticks; i++) {
      for (Each each : nodes) {
        if (each.node != null && each.node().isLeader()) {
          return each;
        }
      }
      tick(1);
    }
    return null;
  }

  Each otherThan(Each... excluded) {
    List<Each> rest = new ArrayList<>(nodes);
    rest.removeAll(List.of(excluded));
    return rest.get(0);
  }

  /** Proposes an entry to the leader. Returns whether it was executed within a number of ticks. */
  boolean write(int withinTicks) {
    NodeRig.TestProposal proposal = new NodeRig.TestProposal();
    boolean isOut = false;
    for (int i = 0; i < withinTicks && !proposal.outcomes.contains("executed"); i++) {
      for (Each each : nodes) {
        if (!isOut && each.node != null && each.node().isLeader()) {
          if (each.node().hasProposalSlot()) {
            each.node().propose(proposal);
            isOut = true;
          }
        }
      }
      runOn();
      if (!proposal.outcomes.contains("executed")) {
        tick(1);
      }
    }
    return proposal.outcomes.contains("executed");
  }

  /** Three nodes that have applied so many entries. */
  static RigCluster written(int entries) {
    RigCluster cluster = new RigCluster(3);
    cluster.leader();
    cluster.writeAll(entries);
    cluster.tick(5);
    return cluster;
  }

  void writeAll(int entries) {
    for (int i = 0; i < entries; i++) {
      assertThat(write(10)).isTrue();
    }
  }
}
