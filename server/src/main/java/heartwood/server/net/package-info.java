/**
 * The sockets of a node: for clients, for peers, and for commands that one node forwards to
 * another.
 *
 * <pre>
 *   redirect port ─┐                    ┌── entries, acknowledgements, snapshots
 *   proxy port ────┴► ClientServer      │   votes, heartbeats, gossip (their own connection)
 *                      ClientHandler    │   forwarded commands and their replies
 *   peer port ───────► PeerServer ◄─────┴── PeerLink, ForwardLinks of the other nodes
 * </pre>
 *
 * <p>{@link heartwood.server.net.Outboxes} brings the replies, and {@link
 * heartwood.server.net.ReplyMemory} limits their memory.
 *
 * <p>The connections to peers are in {@code net.peer}, and the logic of forwarding is in {@code
 * net.forward}. Begin with {@link heartwood.server.net.ClientHandler}.
 */
@NullMarked
package heartwood.server.net;

import org.jspecify.annotations.NullMarked;
