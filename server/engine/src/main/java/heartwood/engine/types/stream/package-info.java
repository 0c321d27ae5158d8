/**
 * Streams and their consumer groups. Begin with {@code StreamValue}, {@code StreamLayout} and
 * {@code StreamCommands}. Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.stream;

import org.jspecify.annotations.NullMarked;
