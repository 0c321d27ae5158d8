/**
 * The reports of a node about itself: members and roles, the state of Raft, counters, slow
 * commands.
 *
 * <p>The package has records for the data, and interfaces to read it. {@code server.admin.status}
 * collects the data from the running parts, and {@code server.command} writes it into replies.
 * {@link heartwood.server.report.CommandObserver} sees every command, and passes it to the
 * statistics, the slow log and the audit log.
 *
 * <p>Any thread may read all of this. Begin with {@link heartwood.server.report.ClusterView}.
 */
@NullMarked
package heartwood.server.report;

import org.jspecify.annotations.NullMarked;
