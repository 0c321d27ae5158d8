/**
 * Reads the past of a keyspace. It names no type, and asks {@code KeyType}, {@code ScalarType},
 * {@code MemberType}, {@code UnitType} and {@code TreeType} instead. Confined to the thread of the
 * keyspace.
 *
 * <ul>
 *   <li>{@code KeyHistory}, {@code FieldHistory} and {@code PathHistory} list the versions of one
 *       name. Begin there.
 *   <li>{@code KeyDiff} compares two moments, and {@code ChangeScan} lists the changes for the
 *       feed.
 *   <li>{@code Pins} keep moments, and {@code HistoryPurge} removes the history of a key.
 *   <li>{@code KeyPatterns} folds names into patterns such as {@code user:*:cart}.
 * </ul>
 */
@NullMarked
package heartwood.engine.history;

import org.jspecify.annotations.NullMarked;
