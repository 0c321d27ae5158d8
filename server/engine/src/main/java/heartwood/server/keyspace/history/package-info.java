/**
 * Reads and restores the past of a keyspace. It names no type, and asks {@code KeyType}, {@code
 * ScalarType}, {@code MemberType}, {@code UnitType} and {@code TreeType} instead. Confined to the
 * thread of the keyspace.
 *
 * <ul>
 *   <li>{@code KeyHistory}, {@code FieldHistory} and {@code PathHistory} list the versions of one
 *       name. Begin there.
 *   <li>{@code KeyDiff} compares two moments, and {@code ChangeScan} lists the changes for the
 *       feed.
 *   <li>{@code KeyRewinder} writes old values again, {@code RewindJob} does that in slices, and
 *       {@code ExactRewind} does it for a restore.
 *   <li>{@code KeyUndo} undoes a {@code Damage} in one key of such a job. {@code KeyTrace} and
 *       {@code UnitTrace} find the writes, {@code Verdict} judges each unit, and {@code KeyMerge}
 *       builds the result. {@code TreeTrace} and {@code TreeMerge} do the same for trees. {@code
 *       KeyConflicts} lists what stays damaged.
 *   <li>{@code Pins} keep moments, and {@code HistoryPurge} removes the history of a key.
 * </ul>
 */
@NullMarked
package heartwood.server.keyspace.history;

import org.jspecify.annotations.NullMarked;
