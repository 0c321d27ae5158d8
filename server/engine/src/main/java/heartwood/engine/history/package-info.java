/**
 * Reads the past of a keyspace. It names no type, and asks {@code KeyType}, {@code ScalarType},
 * {@code MemberType}, {@code UnitType} and {@code TreeType} instead. Confined to the thread of the
 * keyspace.
 *
 * <p>The <i>horizon</i> is the oldest revision that can be read. A key's <i>floor</i> is its own,
 * later horizon, as after a purge. A <i>namespace</i> is the prefix of a database's rows, which
 * each flush or swap replaces. The <i>list of changes</i> names the keys that each revision wrote.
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
