/**
 * Routes each command from its client to where it runs, and routes the reply back.
 *
 * <pre>
 *   event loop                                       raft loop            apply thread
 *   LoopDispatcher ─► Admission ─► Router
 *     WriteRoute ───────── BatchAccumulator ───────► WritePath ─► log ──► ReplicatedKeyspace
 *                            a write that changes nothing: LoneWrites ──► its reply, no entry
 *     ReadRoute ────────── BatchAccumulator ───────► ReadPath ──────────► Reads
 *     BlockingRoute ───────────────────────────────► BlockedClients
 *     the same on a follower: RemoteLeader redirects or forwards
 *     HistoryReadRoute ─── on any node that has applied the moment ─────► Reads
 *     ConnectionRoute ──── runs at once, on the event loop
 * </pre>
 *
 * <p>{@link heartwood.server.dispatch.CommandEngine} wires all of it. The server, the simulation
 * and the tests use that one class, so the simulation runs what the server runs.
 *
 * <p>A reply does not say which command it answers. So no reply may overtake an earlier one of its
 * connection, however either command ends:
 *
 * <ul>
 *   <li>All unanswered commands of a client went the same way, its lane, under the same leader. The
 *       next command waits if it must go another way, or if another node leads: {@code
 *       InFlightCommands}.
 *   <li>Writes, and reads that were sent after them, are answered in the order of the log. A
 *       failure is reported once the outcome of everything proposed before it is known: {@code
 *       WritePath}.
 *   <li>A write is answered without an entry only while it is its client's only command. The next
 *       command takes it into the log: {@code LoneWrites}.
 *   <li>Other reads are answered in the order in which the event loop handed them over. A batch
 *       that fails, or is ready early, waits for its turn ({@code ReadReplyOrder}), and {@code
 *       Reads} keeps that order.
 *   <li>A read that runs on another thread keeps its place among the replies: {@code
 *       Replies.defer}.
 *   <li>One link at a time answers the commands that a client had forwarded: {@code Forwarder}. If
 *       its replies are lost, this node's log answers them: {@code ForwardOutcomes}.
 *   <li>Commands that a leader did not execute are always the last ones that their client has
 *       unanswered. They come back after all answers, and go to the next leader before anything
 *       newer: {@code ReturnedCommands}. Only a message can come back before later answers, which
 *       are then kept until it has its own.
 * </ul>
 *
 * <p>This package knows Raft and commands, but not Netty. {@code CommandEngine} runs on the raft
 * loop. The classes that check and route a command are confined to an event loop. Begin with {@code
 * Route}, which lists all routes and classifies a request, and {@code Router}, which switches on
 * the result. The packages below this one:
 *
 * <pre>
 *   client     what the dispatcher remembers of one client, and the order of its replies
 *   consensus  writes, reads and changes of the members, on the raft loop
 *   turns      which writes the leader logs next, and the trials of long scripts
 *   blocking   the clients in BLPOP, XREAD and WAIT
 * </pre>
 *
 * <p>The trade-off of this order is a round trip where a pipeline changes from reads to writes.
 */
@NullMarked
package heartwood.server.dispatch;

import org.jspecify.annotations.NullMarked;
