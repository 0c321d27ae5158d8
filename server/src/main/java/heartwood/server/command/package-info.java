/**
 * The commands about a connection or a node, such as CLIENT, CLUSTER, CONFIG, INFO and RAFT.
 *
 * <p>The node runs them itself, in order with the connection's other commands. Only a change of
 * what all nodes share, such as ACL SETUSER or some settings of CONFIG SET, becomes an internal
 * command in the log. They see the connection and the node through interfaces that the network, the
 * log and the storage implement. {@link heartwood.server.command.NodeServices} collects these:
 *
 * <pre>
 *   Connection      one client's socket, and its ClientState: name, database, protocol
 *   ClientRegistry  all connections, for CLIENT LIST and KILL
 *   ClusterView     the members, their leader, the state of Raft
 *   NodeStatistics  the counters of INFO
 *   SlowLog         the commands that took long
 * </pre>
 *
 * <p>Begin with {@link heartwood.server.command.NodeCommands}, which registers them all.
 */
@NullMarked
package heartwood.server.command;

import org.jspecify.annotations.NullMarked;
