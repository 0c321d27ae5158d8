/**
 * The clients that wait: for elements (BLPOP, XREAD), for replication (WAIT) and for the change
 * feed. They wait in memory, and cost nothing until one of their keys changes. The package knows no
 * socket, and chooses no route.
 *
 * <pre>
 *   a push is proposed ──► RetryPlanner ───────────────────────────► retry in the same entry
 *
 *   a write is applied ──► KeySignals ──┐
 *   an entry becomes idle enough ───────┼──► QueueChecks ──► due ──► retry in the next entry
 *   a client begins to wait ────────────┘    one key each
 * </pre>
 *
 * <p>The planner only guesses from a command's arguments, so that a push and its waiters share an
 * entry. The signals come from the place that stores keys, so no command can forget them.
 *
 * <p>The package runs on the raft loop, and asks the apply thread about the data. Begin with {@code
 * BlockedClients}.
 */
@NullMarked
package heartwood.server.dispatch.blocking;

import org.jspecify.annotations.NullMarked;
