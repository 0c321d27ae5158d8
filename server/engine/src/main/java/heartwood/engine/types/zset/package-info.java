/**
 * Sorted sets. Begin with {@code SortedSetValue} and {@code SortedSetCommands}. Confined to the
 * thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.zset;

import org.jspecify.annotations.NullMarked;
