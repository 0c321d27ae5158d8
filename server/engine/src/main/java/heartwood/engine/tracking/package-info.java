/**
 * Client-side caching: which clients keep copies of which keys, and which must be notified when a
 * copy is stale.
 *
 * <pre>
 *   GET k ──► TrackingTable.remember, then the read goes its way
 *                   │
 *   SET k applied ──► KeyspaceChanges ──► TrackingTable ──Invalidation──► Tracking of each reader
 * </pre>
 *
 * <p>Every node does this for its own clients, with the revisions that it applies. Because a key is
 * remembered before its read begins, no change is missed, whichever node reads. This package knows
 * neither Netty nor Raft. Event loops remember keys, the apply thread reports changes. Begin with
 * {@link heartwood.engine.tracking.TrackingTable}.
 */
@NullMarked
package heartwood.engine.tracking;

import org.jspecify.annotations.NullMarked;
