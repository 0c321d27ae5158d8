/**
 * Restores old values of keys. It names no type. Confined to the thread of the keyspace.
 *
 * <ul>
 *   <li>{@code ValueRestorer} writes old values again, {@code RewindJob} does that in slices, and
 *       {@code ExactRewind} does it for a restore.
 *   <li>{@code KeyUndo} undoes a {@code Damage} in one key of such a job. {@code WholeTrace} and
 *       {@code UnitTrace} find the writes, {@code Verdict} judges each unit, and {@code UnitMerge}
 *       builds the result. {@code TreeTrace} and {@code TreeMerge} do the same for trees. {@code
 *       ConflictPage} lists what stays damaged.
 * </ul>
 */
@NullMarked
package heartwood.server.keyspace.rewind;

import org.jspecify.annotations.NullMarked;
