/**
 * The pipeline of FT.AGGREGATE. Begin with {@code Aggregation}, which parses and runs one.
 *
 * <pre>
 * matches ─► Loader ─► Row ─► APPLY, FILTER, Grouping, Ordering … ─► the reply's rows
 * </pre>
 *
 * <p>Each stage passes its rows on at once, unless it groups or sorts them. Strings have one char
 * for each byte. Objects serve one command, and are confined to its thread.
 *
 * <p>All nodes run an aggregation inside a write. So neither results nor costs may depend on the
 * JDK: sorting is stable and charged by a formula, maps keep the order of insertion, and
 * calculations use {@code StrictMath}.
 */
@NullMarked
package heartwood.engine.search.aggregate;

import org.jspecify.annotations.NullMarked;
