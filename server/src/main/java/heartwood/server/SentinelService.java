package heartwood.server;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.command.pubsub.PubSubCommands;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.leadership.Leadership;
import heartwood.server.local.NodeCommands;
import heartwood.server.local.NodeServices;
import heartwood.server.net.NodeNetwork;
import heartwood.server.net.connection.ClientService;
import heartwood.server.net.peer.PeerGossip;
import heartwood.server.pubsub.Message;
import heartwood.server.report.FailedMembers;
import heartwood.server.report.NamedMaster;
import heartwood.server.status.IsolationDetector;
import heartwood.server.status.MasterChoice;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers like Redis Sentinel, so that plain clients find a live node by themselves. Confined to
 * the raft loop after the start.
 */
final class SentinelService {
  private static final Logger logger = LoggerFactory.getLogger(SentinelService.class);

  private static final byte[] SWITCH = "+switch-master".getBytes(StandardCharsets.UTF_8);

  private final LiveConfig config;
  private final MasterChoice choice;
  private final Predicate<NodeId> mustYield;
  private final IsolationDetector isolation;
  private final NodeNetwork network;
  private final ClientService service;

  /** The master that subscribers currently know, or null until one is chosen. */
  private @Nullable Member told;

  SentinelService(NodeCore core) {
    config = core.config;
    network = core.network;
    service = core.sentinel;
    mustYield = master -> core.node.core().isLimping(master) || core.priority.outranks(master);
    int electionTimeoutMillis = config.get(Directives.ELECTION_TIMEOUT_MS);
    choice =
        new MasterChoice(
            core.self.id(),
            () -> new MasterChoice.Ports(core.network.sentinelPort(), core.network.replicaPort()),
            core.engine.leadership(),
            core.contacts,
            electionTimeoutMillis);
    // A node without a leader keeps its Sentinel clients until their commands have stopped waiting,
    // and the other nodes have had time to name another master.
    long choiceMillis = (long) MasterChoice.SILENT_TIMEOUTS * electionTimeoutMillis;
    isolation =
        new IsolationDetector(
            core.self.id(),
            () -> (core.engine.leaderWait().maxMillis() + choiceMillis) / NodeSettings.TICK_MILLIS);
  }

  /** The master that this node names in its gossip. */
  @Nullable NamedMaster namedMaster() {
    return choice.told();
  }

  /**
   * @param node the node's services, with the client registry of the sentinel port
   */
  void register(NodeServices node) {
    PubSubCommands.registerSubscribing(service.commands(), service.registry());
    NodeCommands.registerAtSentinel(service.commands(), node, choice);
  }

  /** To be called once a tick. */
  void tick(Configuration configuration, Leadership present) {
    IsolationDetector.Disconnect which = isolation.tick(present);
    network.setSentinelIsolated(isolation.isIsolated());
    maybeDisconnect(which);
    if (choice.refresh(configuration, mustYield)) {
      network.transport().sendGossip();
    }
    NodeId node = choice.node();
    Member master = node == null ? null : configuration.member(node);
    if (master != null && !master.equals(told)) {
      if (told != null) {
        announceSwitch(told, master);
      }
      told = master;
    }
  }

  boolean needsTicks() {
    return isolation.needsTicks();
  }

  /** Without Sentinel ports, clients have nowhere else to go, so they keep their connections. */
  private void maybeDisconnect(IsolationDetector.Disconnect which) {
    if (which == IsolationDetector.Disconnect.NONE || !choice.hasSentinels()) {
      return;
    }
    if (which == IsolationDetector.Disconnect.ALL) {
      logger.warn("no leader is reachable, disconnecting plain and Sentinel clients");
    }
    network.disconnectPlainClients(which == IsolationDetector.Disconnect.ALL);
  }

  private void announceSwitch(Member from, Member to) {
    String payload =
        String.join(
            " ", config.get(Directives.SENTINEL_MASTER_NAME), plainAddress(from), plainAddress(to));
    service
        .registry()
        .deliver(new Message(false, SWITCH, payload.getBytes(StandardCharsets.UTF_8)));
  }

  private static String plainAddress(Member member) {
    int port = member.proxyPort() == 0 ? member.redirectPort() : member.proxyPort();
    return member.host() + " " + port;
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
    if (master != null) {
      choice.heard(master);
    } else if (failed != null) {
      choice.heard(new NamedMaster(failed.term(), from));
    }
  }
}
