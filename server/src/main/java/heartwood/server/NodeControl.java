package heartwood.server;

import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.types.DataTypes;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.config.Directives;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.StandingWarnings;
import heartwood.storage.version.StoreSnapshot;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Steers a node from inside its JVM, so that the owner need not wait for timeouts. Not part of the
 * API. Thread-safe.
 */
public record NodeControl(ServerNode node) {
  /** The node of {@code heartwood server}, once it has started. No command or route uses it. */
  public static final AtomicReference<@Nullable NodeControl> OF_PROCESS = new AtomicReference<>();

  /**
   * Starts an election, even if there is a leader, and returns when the node is a candidate. Does
   * nothing on the leader.
   */
  public void campaign() {
    node.core().askForVotes();
    NodeCore.await(node.core().threads.raft(), () -> {});
  }

  /** Sends the node's clock and version to its peers at once. */
  public void sendGossip() {
    node.core().sendGossip();
  }

  /** Delays all that the node sends to its peers; 0: not at all. It needs the directive dev. */
  public void delayPeers(int millis) {
    node.core().network.faults().setDelayMillis(millis);
  }

  /** Whether the node's link to a peer is open. A request for a vote is lost otherwise. */
  public boolean isConnectedTo(NodeId peer) {
    NodeCore core = node.core();
    AtomicBoolean isConnected = new AtomicBoolean();
    NodeCore.await(
        core.threads.raft(), () -> isConnected.set(core.network.transport().isConnected(peer)));
    return isConnected.get();
  }

  /** Whether the node has won an election, but may hand over to a peer that has applied more. */
  public boolean mayHandOverBacklog() {
    NodeCore core = node.core();
    AtomicBoolean may = new AtomicBoolean();
    NodeCore.await(core.threads.raft(), () -> may.set(core.watchdog.mayHandOverBacklog()));
    return may.get();
  }

  /**
   * The number of Raft ticks since the node's start. Raft's timeouts are measured in ticks, not by
   * a clock.
   */
  public long tickCount() {
    return node.tickCount.get();
  }

  /** The settings of the cache, as far as the node has applied them. */
  public CacheSettings cacheSettings() {
    return node.core().engine.state().cache().status().settings();
  }

  public long term() {
    return node.core().node.status().term();
  }

  /** Whether the node knows this leader, and is in its term. */
  public boolean isLedBy(ServerNode leader) {
    return knownLeader() == leader.core().self.id().number()
        && term() == new NodeControl(leader).term();
  }

  /** The number of the leader that the node sends commands to; 0 if it knows none. */
  public int knownLeader() {
    Member known = node.core().engine.leadership().present().leader();
    return known == null ? 0 : known.id().number();
  }

  /** The number of the member that the node names to Sentinel clients; 0 if it knows none. */
  public int sentinelMaster() {
    return node.sentinelMaster();
  }

  /** Whether the node knows this leader, and has applied the cluster version that it allows. */
  public boolean isServingUnder(ServerNode leader) {
    return isLedBy(leader) && hasVersion();
  }

  /** Whether the node has applied the highest cluster version that it allows. */
  public boolean hasVersion() {
    NodeCore core = node.core();
    AppliedView applied = core.engine.state().applied();
    return applied.isAtFloor()
        && applied.clusterVersion() >= core.config.get(Directives.CLUSTER_VERSION_MAX);
  }

  /** Lets the log's time follow a large jump of the clocks, if the node holds one. */
  public void confirmTime() {
    node.core().engine.logClock().tryConfirmJump();
  }

  /** The log's time at this node, in milliseconds since 1970. */
  public long logMillis() {
    return node.core().engine.logClock().millis();
  }

  /** Whether the node has stopped without the dump that SHUTDOWN SAVE asked for. */
  public boolean hasShutdownSaveFailed() {
    return node.hasShutdownSaveFailed();
  }

  /**
   * Lets the calling thread read a snapshot of the keys. The caller must not stop the node
   * meanwhile.
   */
  public void readKeys(Consumer<Keyspace> reader) {
    NodeCore core = node.core();
    ReplicatedKeyspace state = core.engine.state();
    AtomicReference<StoreSnapshot> taken = new AtomicReference<>();
    NodeCore.await(core.threads.apply(), () -> taken.set(state.store().snapshot()));
    try (StoreSnapshot snapshot = Objects.requireNonNull(taken.get())) {
      KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL);
      lifecycle.load(snapshot, null, () -> 0);
      lifecycle.begin(snapshot, new CommandContext(0, 0, snapshot.revision()));
      reader.accept(lifecycle.keyspace());
    }
  }

  public StandingWarnings warnings() {
    return node.core().data.warnings();
  }

  /** The event loop of Raft. A task that blocks it acts like a pause of the node. */
  public ExecutorService raftLoop() {
    return node.core().threads.raft();
  }

  /** The thread that writes the log. A task that blocks it acts like a slow disk. */
  public ExecutorService logThread() {
    return node.core().threads.log();
  }

  /** Stops the node without a leadership transfer, because the other nodes stop too. */
  public void closeWithCluster() {
    node.stopInOrder(false);
  }

  /**
   * Ends the node like a crash, except that no write is torn. Its sockets close first, it asks no
   * voter to take over, and it writes no last checkpoint.
   */
  public void halt() {
    node.halt();
  }
}
