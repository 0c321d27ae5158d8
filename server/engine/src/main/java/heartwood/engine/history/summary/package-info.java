/**
 * Sums up what has changed between two moments, or what an undo would change, for TIMELINE SUMMARY.
 * It only reads, and knows no commands. All classes are confined to the thread of their keyspace.
 *
 * <pre>
 *   KeyWalk ──► NetChanges or UndoPreview ──► Summary ──► RowUndo
 *   the keys    the changes of one key        the rows    the options that take a row back
 * </pre>
 *
 * <p>Both sources compare values with {@code ValueDiff}. A long interval takes several pages. The
 * cursor then carries the rows so far, so a node keeps nothing and a client adds nothing up.
 */
@NullMarked
package heartwood.engine.history.summary;

import org.jspecify.annotations.NullMarked;
