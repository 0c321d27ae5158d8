/**
 * The types of values, with a folder for each. {@code DataTypes} registers them, and {@code
 * DataCommands} registers all commands on data. The packages {@code keyspace} and {@code command}
 * name none of them, and no type uses another.
 *
 * <p>A folder has a {@code …Type} (what the engine asks of the type), a {@code …Value} (how a value
 * is stored in rows) and {@code …Commands} (arguments and replies). The folder {@code set} is a
 * small model. All of it is confined to the thread of the keyspace.
 *
 * <p>A type needs only this row API of {@code keyspace}:
 *
 * <ul>
 *   <li>{@code Keyspace.find} returns a {@code KeyEntry}: the key's type, size, object id and
 *       payload. The payload is the type's own bytes in the metadata row.
 *   <li>{@code KeyLayout} builds the raw keys of elements from an object id and a kind. The type
 *       chooses its kinds, except 2 and 3, which belong to {@code FieldExpiries}. No raw key may be
 *       the beginning of another. A row must not contain its object id, because a copy gets a new
 *       one.
 *   <li>{@code Keyspace.reads} gets and scans rows. What it returns is valid until the next write.
 *   <li>{@code KeyWriter.touch} announces a change of a key, and {@code putElement} and {@code
 *       deleteElement} make it. {@code save} writes a key without elements, and {@code remove}
 *       deletes one.
 *   <li>{@code ReadBudget} hears of long reads, {@code RevisionMeter} of collected memory, and
 *       {@code KeyspaceEvents} of notifications.
 * </ul>
 *
 * <p>With that, a type can be read at any moment, and has a history, a feed, COPY, expiry and
 * REWIND. A merge takes its value as a whole, unless the type is also a {@code UnitType} or a
 * {@code TreeType}.
 */
@NullMarked
package heartwood.engine.types;

import org.jspecify.annotations.NullMarked;
