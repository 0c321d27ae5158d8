/**
 * Connections to other nodes, and their frames. A connection carries messages in one direction: the
 * sender connects. Each is confined to its event loop. Begin with {@code PeerLink}.
 *
 * <p>Long messages travel in fragments, so that votes and heartbeats never wait for them. {@code
 * FragmentWriter} writes one fragment in each turn of the loop, and {@code PeerFrameDecoder} joins
 * them on another thread.
 */
@NullMarked
package heartwood.server.net.peer;

import org.jspecify.annotations.NullMarked;
