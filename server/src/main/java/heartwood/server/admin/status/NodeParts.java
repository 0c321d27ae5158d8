package heartwood.server.admin.status;

import heartwood.raft.log.LogStore;
import heartwood.raft.message.Member;
import heartwood.raft.node.RaftNode;
import heartwood.server.cluster.health.Watchdog;
import heartwood.server.config.LiveConfig;
import heartwood.server.dispatch.CommandEngine;
import java.time.Clock;

/** The running parts of a node that reports read. Reports use only their thread-safe methods. */
public record NodeParts(
    Member self,
    RaftNode node,
    LogStore log,
    CommandEngine engine,
    PeerContacts contacts,
    Watchdog watchdog,
    NodeMeter probe,
    LiveConfig config,
    Clock clock) {}
