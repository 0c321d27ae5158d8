package heartwood.server;

import heartwood.engine.command.pubsub.PubSubCommands;
import heartwood.engine.pubsub.Message;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Cadence;
import heartwood.server.admin.status.ClusterState;
import heartwood.server.admin.status.IsolationDetector;
import heartwood.server.admin.status.MasterChoice;
import heartwood.server.admin.status.PendingFailover;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.command.NodeCommands;
import heartwood.server.command.NodeServices;
import heartwood.server.command.SentinelEvents;
import heartwood.server.config.Directives;
import heartwood.server.net.NodeNetwork;
import heartwood.server.net.connection.ClientService;
import heartwood.server.net.peer.PeerGossip;
import heartwood.server.report.FailedMembers;
import heartwood.server.report.NamedMaster;
import heartwood.server.report.ReplicationProgress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers like Redis Sentinel, so that plain clients find a live node by themselves. Confined to
 * the raft loop after the start.
 */
final class SentinelService {
  private static final Logger logger = LoggerFactory.getLogger(SentinelService.class);

  private final NodeCore core;
  private final ClusterState cluster;
  private final MasterChoice choice;
  private final PendingFailover failover;
  private final SentinelEvents events;
  private final IsolationDetector isolation;
  private final NodeNetwork network;
  private final ClientService service;

  /** A switch of the master is published at once, and other events every tenth tick. */
  private final Cadence refreshes = new Cadence(10);

  /** The master's number at the last tick, whose events are published. Any thread may read it. */
  private volatile int refreshedMaster;

  /**
   * The {@link #unwantedMaster} in this node's last gossip about it, so that a change is sent at
   * once.
   */
  private @Nullable NamedMaster toldUnwanted;

  SentinelService(NodeCore core, ClusterState cluster) {
    this.core = core;
    this.cluster = cluster;
    network = core.network;
    service = core.sentinel;
    int electionTimeoutMillis = core.config.get(Directives.ELECTION_TIMEOUT_MS);
    choice =
        new MasterChoice(
            core.self.id(),
            () -> new MasterChoice.Ports(core.network.sentinelPort(), core.network.replicaPort()),
            core.engine.leadership(),
            core.contacts,
            electionTimeoutMillis);
    failover = new PendingFailover(System::nanoTime, electionTimeoutMillis);
    events =
        new SentinelEvents(core.config.get(Directives.SENTINEL_MASTER_NAME), choice, this::publish);
    // A node without a leader keeps its Sentinel clients until their commands have stopped waiting,
    // and the other nodes have had time to name another master.
    long choiceMillis = (long) MasterChoice.SILENT_TIMEOUTS * electionTimeoutMillis;
    isolation =
        new IsolationDetector(
            core.self.id(),
            () -> (core.engine.leaderWait().maxMillis() + choiceMillis) / NodeSettings.TICK_MILLIS);
  }

  /** The master's number; 0 if none is known. Any thread. */
  int master() {
    return choice.master();
  }

  /**
   * Waits until the leader has named another master, because this node is stopping. Some libraries
   * reconnect only once, and fail if Sentinel still names this node. Must not be called on a loop.
   */
  void awaitOtherMaster(long maxMillis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxMillis);
    while (choice.hasSentinels()
        && refreshedMaster == core.self.id().number()
        && !core.engine.leadership().present().isSelf()
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  /** The master that this node names in its gossip. */
  @Nullable NamedMaster namedMaster() {
    return choice.told();
  }

  /** The master that this node asks its peers to replace. */
  @Nullable NamedMaster unwantedMaster() {
    return failover.told(choice.present());
  }

  /**
   * @param node the node's services, with the client registry of the sentinel port
   */
  void register(NodeServices node) {
    PubSubCommands.registerSubscribing(service.commands(), service.registry());
    NodeCommands.registerAtSentinel(service.commands(), node, choice, this::tryBeginFailover);
  }

  /** Called on a client's event loop. */
  private boolean tryBeginFailover() {
    NodeId master = choice.node();
    if (master == null || !failover.tryBegin(master)) {
      return false;
    }
    core.sendGossip(); // This also wakes an idle raft loop.
    return true;
  }

  /** To be called once a tick. The count includes skipped ticks. */
  void tick(int count, Configuration configuration, Leadership present) {
    IsolationDetector.Disconnect which = isolation.tick(present);
    network.setSentinelIsolated(isolation.isIsolated());
    maybeDisconnect(which);
    boolean hasChosen = choice.refresh(configuration, this::mustYield);
    ReplicationProgress own = choice.hasSentinels() ? cluster.ownProgress() : null;
    if (own != null) {
      choice.heard(own);
    }
    failover.refresh(choice.node());
    NamedMaster unwanted = unwantedMaster();
    if (hasChosen || !Objects.equals(unwanted, toldUnwanted)) {
      toldUnwanted = unwanted;
      network.transport().sendGossip();
    }
    if (present.isSelf() && failover.takeTransfer(core.self.id())) {
      logger.info("transferring leadership for a Sentinel failover term={}", present.term());
      core.transfer.handOver(
          voter -> core.contacts.isConnected(voter) && !choice.isSilent(voter.number()),
          (int) (failover.patienceMillis() / NodeSettings.TICK_MILLIS));
    }
    boolean isRefreshDue = refreshes.advance(count) || choice.master() != refreshedMaster;
    if (isRefreshDue && network.sentinelPort() != 0) {
      events.refresh(cluster.topology());
    }
    refreshedMaster = choice.master();
  }

  private boolean mustYield(NodeId master) {
    return core.node.core().isLimping(master)
        || core.watchdog.isStopping(master)
        || core.priority.outranks(master)
        || failover.isDue(master, core.contacts.silentNanos(master));
  }

  boolean needsTicks() {
    return isolation.needsTicks() || failover.needsTicks();
  }

  /**
   * Disconnects clients of an isolated node, so that they ask a Sentinel for another. Without
   * Sentinel ports they have nowhere else to go, and keep their connections.
   */
  private void maybeDisconnect(IsolationDetector.Disconnect which) {
    if (which == IsolationDetector.Disconnect.NONE || !choice.hasSentinels()) {
      return;
    }
    if (which == IsolationDetector.Disconnect.ALL) {
      logger.warn("no leader is reachable, disconnecting plain and Sentinel clients");
    }
    network.disconnectPlainClients(which == IsolationDetector.Disconnect.ALL);
  }

  private void publish(String channel, String text) {
    service
        .registry()
        .deliver(
            new Message(
                false,
                channel.getBytes(StandardCharsets.UTF_8),
                text.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Handles a peer's gossip. A leader that runs an earlier release names no master, so it is
   * treated as the master itself.
   */
  void heard(NodeId from, PeerGossip gossip) {
    NamedMaster master = gossip.master();
    FailedMembers failed = gossip.failed();
    choice.heardPorts(from, new MasterChoice.Ports(gossip.sentinelPort(), gossip.replicaPort()));
    if (failed != null) {
      isolation.heard(failed);
    }
    if (gossip.progress() != null) {
      choice.heard(gossip.progress());
    }
    if (master != null) {
      choice.heard(master);
    } else if (failed != null) {
      choice.heard(new NamedMaster(failed.term(), from));
    }
    NamedMaster unwanted = gossip.unwantedMaster();
    if (unwanted != null) {
      failover.heard(unwanted, choice.present());
    }
  }
}
