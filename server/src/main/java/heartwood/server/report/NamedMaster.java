package heartwood.server.report;

import heartwood.raft.message.NodeId;

/**
 * The member that all nodes report to Sentinel clients as the master. The leader chooses it and
 * tells its followers. Immutable.
 *
 * @param term the leader's term
 */
public record NamedMaster(long term, NodeId node) {}
