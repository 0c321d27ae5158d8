/**
 * What the dispatcher remembers of one client: its unanswered commands, its transaction and its
 * waits. It knows no route and no socket.
 *
 * <p>Everything is confined to the client's event loop, unless a method says otherwise. Begin with
 * {@code DispatchedClient}, which the transport extends, and {@code InFlightCommands}, which keeps
 * the order of replies.
 */
@NullMarked
package heartwood.server.dispatch.client;

import org.jspecify.annotations.NullMarked;
