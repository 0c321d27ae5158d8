/**
 * The sockets of a node that has no data yet. It asks its peers with {@link
 * heartwood.server.net.probe.ProbeClient}, and answers them with {@link
 * heartwood.server.net.probe.ProbeListener}. Each probe has a connection of its own to a peer port.
 * Tools, and nodes that look for a rival cluster, use the client too.
 *
 * <p>An empty node has no event loops, so these classes use blocking sockets on their own threads.
 * They decide nothing: see {@code heartwood.server.cluster.founding}.
 */
@NullMarked
package heartwood.server.net.probe;

import org.jspecify.annotations.NullMarked;
