/**
 * Routes each command from its client to where it runs, and routes the reply back.
 *
 * <pre>
 *   event loop              raft loop                  apply thread           event loop
 *   LoopDispatcher ──batch─► WritePath ──entry─► log ──► ReplicatedKeyspace ──► replies
 *        ├── reads ─► ReadPath ─► a round, a lease, or a question to the leader ─┤
 *        ├── after READONLY: at once, or by BoundedStaleness ────────────────────┤
 *        ├── reads of the past, on any node: HistoryReadPath ───────────────────────────┤
 *        │                                    reads of many rows: LongReads, a thread beside
 *        └── at once: commands about the connection, redirects, errors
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
 *   <li>Other reads are answered in the order in which the event loop handed them over. A batch
 *       that fails, or is ready early, waits for its turn ({@code ReadReplyOrder}), also behind
 *       reads that wait for log time ({@code WaitingReads}).
 *   <li>A read that runs on another thread keeps its place among the replies: {@code
 *       Replies.defer}.
 *   <li>One link at a time answers the commands that a client had forwarded: {@code Forwarder}. If
 *       its replies are lost, this node's log answers them: {@code ForwardOutcomes}.
 *   <li>Commands that a leader did not execute are always the last ones that their client has
 *       unanswered. They come back after all answers, and go to the next leader before anything
 *       newer: {@code ReturnedCommands}.
 * </ul>
 *
 * <p>This package knows Raft and commands, but not Netty. Begin with {@link
 * heartwood.server.dispatch.Admission}, which checks a command, {@link
 * heartwood.server.dispatch.LoopDispatcher}, which chooses the route, and {@link
 * heartwood.server.dispatch.client.InFlightCommands}, which keeps the order. Their helpers:
 *
 * <pre>
 *   LocalCommands  commands about the connection and the node
 *   SlotRules      which slot a command's keys have
 *   HistoryReadRouting    which node can answer for a moment of the past
 *   Gathering      the batches of one turn of the event loop
 *   LocalReplies    replies that the event loop makes itself
 *   HeldClients    clients whose next command has to wait
 *   ReplyBackpressure      how many large replies a client may have on their way
 *   RefusedMulti   keeps parts of a refused transaction from running
 *   ReplicationWaits clients in WAIT
 *   BlockingPath   the way of a blocking command to the leader, and to the next one
 *   BlockedClients clients in BLPOP and other commands that wait for elements
 *   SlicedPath     the way of REWIND, which may take many entries
 *   MembershipRequests requests for other members
 * </pre>
 */
@NullMarked
package heartwood.server.dispatch;

import org.jspecify.annotations.NullMarked;
