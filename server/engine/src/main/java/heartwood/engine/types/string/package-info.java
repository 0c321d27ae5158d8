/**
 * Strings, counters and bitmaps. Begin with {@code StringValue} and {@code StringCommands}.
 * Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.string;

import org.jspecify.annotations.NullMarked;
