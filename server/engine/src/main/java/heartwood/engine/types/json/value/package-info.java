/**
 * JSON values, and how a document is stored in rows. It knows neither JSON text nor paths. Confined
 * to the thread of the keyspace.
 *
 * <ul>
 *   <li>{@code JsonValue} reads a value, {@code JsonBuilder} makes one, and {@code JsonDocument}
 *       edits the one of a key. Begin there.
 *   <li>{@code Encoding} has the bytes of a value. A large value is a {@code PageTree}, and a large
 *       object also has a {@code NameIndex}. Both are made of {@code Pages}.
 * </ul>
 *
 * <p>A string, array or object that outgrows 2 KB moves to pages of its own.
 */
@NullMarked
package heartwood.engine.types.json.value;

import org.jspecify.annotations.NullMarked;
