/**
 * Gives keys their old values back, for {@code REWIND}. It knows the data types only through
 * interfaces such as {@code UnitType}. Confined to the thread of the keyspace.
 *
 * <p>A <i>restore</i> copies the values of a past moment: see {@code RestoreJob} and {@code
 * ValueRestorer}. An <i>undo</i> takes back only some writes. From cluster version 13 on, {@code
 * history.plan} computes it, and {@code history.patch} writes it. They share this package's {@code
 * UndoScope}, its selectors and the types of its reports.
 *
 * <p>Older undos are in {@code history.frozen}. {@code ExactRewind} restores a backup to a moment.
 */
@NullMarked
package heartwood.engine.history.rewind;

import org.jspecify.annotations.NullMarked;
