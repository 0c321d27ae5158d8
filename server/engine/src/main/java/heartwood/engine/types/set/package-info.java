/**
 * Sets. Begin with {@code SetValue} and {@code SetCommands}. Confined to the thread of the
 * keyspace.
 */
@NullMarked
package heartwood.engine.types.set;

import org.jspecify.annotations.NullMarked;
