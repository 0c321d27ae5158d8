/**
 * Finds the documents that match a query, now or at a past moment. Begin with {@link
 * heartwood.server.search.find.Search}.
 *
 * <p>One rule makes every answer complete. It is the index's matches without the <em>stale</em>
 * keys, plus the stale keys that match when they are read directly.
 *
 * <pre>
 *   Search ─┬─ IndexedDocuments ── Planner ── the current rows of the index
 *           └─ StaleKeys ── KeyReader ─────── the keys, as the command sees them
 * </pre>
 *
 * <p>An index has no history, so that it keeps no purged value.
 *
 * <p>All nodes run a search that is part of a write. So plans, orders and costs depend only on the
 * state. Only a long read also uses the node's copy of vectors, through {@code VectorScan}. Nothing
 * here writes, or checks rights.
 */
@NullMarked
package heartwood.server.search.find;

import org.jspecify.annotations.NullMarked;
