/**
 * Simulates whole clusters whose nodes run Redis commands. The module {@code simulation} has the
 * cluster, its faults and its clock. This package puts the server's own code on each node:
 *
 * <pre>
 *   core   RegisterServer, of the module: Raft with a few registers as state.         Many seeds.
 *   node   KeyspaceServer: the tables that survive, and in each process a KeyspaceProcess with the
 *          server's CommandEngine, on simulated threads. Checkpoints, merges and snapshots run in
 *          steps. KeyspaceHistory compares the digests of all nodes, HistoryChecker judges the
 *          replies, ReplyOrderChecker their order, and ExpiryChecker the values that are gone.
 *          SharedHistory checks the clients that send on a timer, across keys.       More depth.
 * </pre>
 *
 * <p>A seed of the node mode has no client loop beside the raft loop, one, or several: see {@code
 * SimLoops}.
 *
 * <p>Not simulated: real sockets and links, LMDB and its files, most commands about the connection.
 *
 * <p>{@link heartwood.tests.simulation.SimulateCommand} is the command line. {@code
 * heartwood.tests.simulation.mutation} checks that the simulation notices mistakes.
 */
@NullMarked
package heartwood.tests.simulation;

import org.jspecify.annotations.NullMarked;
