package heartwood.server;

import heartwood.raft.message.NodeId;
import heartwood.server.admin.status.ClusterState;
import heartwood.server.auth.PasswordSharing;
import heartwood.server.auth.UserSharing;
import heartwood.server.net.peer.PeerGossip;

/**
 * Makes the gossip that this node sends, and passes on the gossip that it receives. Confined to the
 * raft loop.
 */
record GossipExchange(
    NodeCore core,
    PasswordSharing password,
    UserSharing users,
    SentinelService sentinel,
    ClusterState clusterState) {
  PeerGossip make() {

    return new PeerGossip(
        core.clock.millis(),
        core.engine.logClock().establishedMillis(),
        password.told(),
        core.engine.limits(),
        clusterState.failedMembers(),
        core.network.sentinelPort(),
        sentinel.namedMaster(),
        sentinel.unwantedMaster(),
        core.network.replicaPort(),
        users.progress(),
        core.backups.status(),
        clusterState.ownProgress(),
        core.watchdog.vitals(),
        core.leaderPriority(),
        core.watchdog.links().heardPeers(),
        core.engine.state().spaceLimiter().offer(),
        core.engine.expiryListeners().areLocal(),
        core.engine.state().spaceLimiter().cacheReport());
  }

  void receive(NodeId from, PeerGossip gossip) {
    core.engine.logClock().heardLogTime(gossip.logMillis());
    core.engine.onGossip(from, gossip.clockMillis(), gossip.limits());
    core.priority.heard(from, gossip.leaderPriority());
    core.watchdog.links().heard(from, gossip.hears());
    core.engine.state().spaceLimiter().heard(from, gossip.history());
    core.engine.expiryListeners().heard(gossip.hasExpiryListeners());
    core.engine.onCacheReport(from, gossip.cacheBytes());
    sentinel.heard(from, gossip);
    users.heard(from, gossip.users());
    core.backups.heard(gossip.backups());
    if (gossip.failed() != null) {
      clusterState.heard(gossip.failed());
    }
    if (gossip.progress() != null) {
      clusterState.heard(gossip.progress());
    }
    core.watchdog.heard(from, gossip.vitals());
    password.heard(from, gossip.password());
  }
}
