/**
 * Raft as a function: it takes inputs and returns effects.
 *
 * <pre>
 *   Tick, Receive, Propose, ReadIndex, Persisted ──► RaftCore.step ──► Persist, Send, SendEntries,
 *                                                                      Apply, ReadReady, RoleChanged
 * </pre>
 *
 * <p>This package must never use a thread, a clock, a file, a socket, a logger or an unseeded
 * random generator. Time is a counted tick. Random numbers come from a seeded {@link
 * heartwood.raft.core.SplitMix64}. If a write must be durable before a message is sent, both are in
 * the same {@link heartwood.raft.core.Effect.Persist}. The core does not keep payloads; the runner
 * does.
 *
 * <p>The core trusts its inputs, and stops if an invariant is violated. So messages from peers must
 * pass {@link heartwood.raft.core.MessageRules} first: a faulty node must not stop the healthy
 * ones.
 *
 * <p>In reading order:
 *
 * <ol>
 *   <li>{@link heartwood.raft.core.Input}, {@link heartwood.raft.core.Effect} and {@link
 *       heartwood.raft.core.Role}: the events, the resulting actions, and the roles.
 *   <li>{@link heartwood.raft.core.RaftCore}: the rules for servers of figure 2, and the changes of
 *       role. {@code RaftState} is the state of that figure, with {@link
 *       heartwood.raft.core.RaftLog} and {@link heartwood.raft.core.ConfigurationLog}. {@code
 *       Outbox} collects effects and tracks the pending writes. {@code OwnDisk} knows the condition
 *       of the node's disk.
 *   <li>Elections (§5.2): {@code Election}, {@code VotePromise}, {@link
 *       heartwood.raft.core.Quorum}.
 *   <li>Replication (§5.3): a leader's {@code Replication} and {@code Heartbeats}, with a {@code
 *       Progress} for each of its {@code Followers}; {@code FollowerLog} on the other side.
 *   <li>Commitment (§5.4): {@code LeaderLog}.
 *   <li>Membership (§6): {@code Membership}, {@link heartwood.raft.core.MembershipChange}, {@code
 *       Reconfiguration}.
 *   <li>Snapshots (§7): {@code Snapshots}.
 *   <li>Reads (thesis §6.4): {@code LeaderReads} over {@code ReadIndexQueue}, {@code
 *       ForwardedReads} over {@code FollowerReads}.
 *   <li>Transfer (thesis §3.10): {@code Transfer}.
 * </ol>
 *
 * <p>Each piece of state has one owner, and dependencies go one way: the parts know {@code
 * RaftState}, {@code Outbox} and earlier parts, never {@code RaftCore}. The order of effects is
 * part of the behaviour: test scripts and simulation seeds depend on it.
 */
@NullMarked
package heartwood.raft.core;

import org.jspecify.annotations.NullMarked;
