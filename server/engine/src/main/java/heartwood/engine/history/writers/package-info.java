/**
 * Turns the changes of an interval into a few rows that say who wrote what, for TIMELINE WRITERS.
 * It reads the list of changes, and looks up only the keys of rows that stand out. Every table has
 * a fixed limit, so its memory does not depend on the number of changes. Confined to the thread of
 * the keyspace.
 *
 * <pre>
 *   baseline start             from                      until
 *        ├────── baseline ──────┼─────── interval ─────────┤     together: the window
 * </pre>
 *
 * <p>Begin at {@code WriterSearch}, which reads the window three times:
 *
 * <ol>
 *   <li>{@code KeyPatterns} learns which parts of the names vary.
 *   <li>{@code Survey} summarizes each group, and each writer's part in it. A group is a database,
 *       a command and a pattern. {@code NewWriters}, {@code BusyConnections} and {@code NewGroups}
 *       then propose what stands out, each as a {@code RowSelector}.
 *   <li>A {@code WriterRow} counts what its selector takes. So a row shows exactly the writes that
 *       its undo selects, even if the survey was only an estimate.
 * </ol>
 *
 * <p>{@code DeletionFinder} is the only code that finds mass deletions. A node feeds it the writes
 * that it applies, for its notices. {@code DeletionRows} feeds it the history before the survey.
 * {@code Narrowing} fits the selectors of such rows to their writes.
 *
 * <p>Without a baseline, the window's first half is also surveyed as the baseline of its second. In
 * the first half, addresses and commands count as steady if they were there from the first writes
 * on, or last through most of the interval. So does the connection that first filled a database.
 */
@NullMarked
package heartwood.engine.history.writers;

import org.jspecify.annotations.NullMarked;
