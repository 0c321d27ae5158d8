/**
 * Holds one type of the Java API, which programs import under this name. The keyspace itself is in
 * {@code heartwood.engine.keyspace}.
 */
@NullMarked
package heartwood.server.keyspace;

import org.jspecify.annotations.NullMarked;
