/**
 * JSON text, as RedisJSON reads and writes it. Begin with {@code JsonParser} and {@code
 * JsonPrinter}. Both take linear time, and give the same result on every JDK. They know nothing of
 * keys. Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.json.text;

import org.jspecify.annotations.NullMarked;
