/**
 * JSON documents. Begin with {@code JsonType}. The package {@code value} stores them. Confined to
 * the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.json;

import org.jspecify.annotations.NullMarked;
