/**
 * Hashes, and the commands for the expiry of their fields. Begin with {@code HashValue} and {@code
 * HashCommands}. Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.hash;

import org.jspecify.annotations.NullMarked;
