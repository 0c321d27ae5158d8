/**
 * Collects the data that the node reports about itself.
 *
 * <p>{@link heartwood.server.admin.status.ClusterState} reads the state of Raft, the peers and the
 * clocks, and implements {@code report.ClusterView}. {@link
 * heartwood.server.admin.status.NodeCounters} does the same for the counters of INFO. {@link
 * heartwood.server.admin.status.MasterChoice} chooses the node that the Sentinel port announces.
 * Nothing here affects Raft or the data.
 */
@NullMarked
package heartwood.server.admin.status;

import org.jspecify.annotations.NullMarked;
