/**
 * Failures that a person causes to see what a cluster does. They exist only with the directive
 * {@code dev}.
 *
 * <pre>
 *   POST /v1/fault ──► Faults ─┬─► PeerFaults: this node's connections to its peers
 *                              ├─► an election on this node
 *                              └─► what the program that started the nodes offers: their processes
 * </pre>
 *
 * <p>Begin with {@link heartwood.server.admin.fault.Faults}.
 */
@NullMarked
package heartwood.server.admin.fault;

import org.jspecify.annotations.NullMarked;
