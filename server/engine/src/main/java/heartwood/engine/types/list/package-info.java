/**
 * Lists. Begin with {@code ListValue} and {@code ListCommands}. Confined to the thread of the
 * keyspace.
 */
@NullMarked
package heartwood.engine.types.list;

import org.jspecify.annotations.NullMarked;
