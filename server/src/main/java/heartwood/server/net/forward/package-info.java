/**
 * Forwards the commands of a follower's clients to the leader, and hides the loss of that leader
 * from them.
 *
 * <pre>
 *   client ─► Forwarder ── command, ticket ──► leader ── entry with the ticket ─┐
 *                 ▲  ◄──────── reply ──────────┘                                │
 *                 └── if that reply is lost: ForwardOutcomes ◄── this node's log ┘
 * </pre>
 *
 * <p>This package knows no socket and no thread, so the simulation runs it. {@link
 * heartwood.server.net.forward.ForwardTransport} supplies the links. Everything is confined to one
 * event loop. Begin with {@link heartwood.server.net.forward.Forwarder}.
 */
@NullMarked
package heartwood.server.net.forward;

import org.jspecify.annotations.NullMarked;
