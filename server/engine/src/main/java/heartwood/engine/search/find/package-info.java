/**
 * Finds the documents that match a query, now or at a past moment. Begin with {@link
 * heartwood.engine.search.find.Search}.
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
 *
 * <p>Let f be how often a word occurs in the document, times the weight of its field. The index has
 * N documents, and n of them contain the word. BM25 is ln(1 + (N − n + 0.5) / (n + 0.5)) × 2.2 f /
 * (f + 1.2 × (0.25 + 0.75 × length / average length)), where a length is a number of words. TF-IDF
 * is log₂(1 + N / n) × f.
 */
@NullMarked
package heartwood.engine.search.find;

import org.jspecify.annotations.NullMarked;
