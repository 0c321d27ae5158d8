/**
 * Functions of a key's name: its slot, its keyed hash, and glob patterns. They know no rows, and
 * keep no state between two calls.
 */
@NullMarked
package heartwood.engine.keyspace.name;

import org.jspecify.annotations.NullMarked;
