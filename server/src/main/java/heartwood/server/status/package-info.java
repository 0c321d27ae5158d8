/**
 * Collects the data that the node reports about itself.
 *
 * <p>{@link heartwood.server.status.ClusterState} reads the state of Raft, the peers and the
 * clocks, and implements {@code report.ClusterView}. {@link heartwood.server.status.NodeCounters}
 * does the same for the counters of INFO. {@link heartwood.server.status.MasterChoice} chooses the
 * node that the Sentinel port announces. Nothing here affects Raft or the data.
 */
@NullMarked
package heartwood.server.status;

import org.jspecify.annotations.NullMarked;
