/**
 * HyperLogLog commands, on strings in Redis' format. Begin with {@code HyperLogLogCommands}.
 * Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.string.hyperloglog;

import org.jspecify.annotations.NullMarked;
