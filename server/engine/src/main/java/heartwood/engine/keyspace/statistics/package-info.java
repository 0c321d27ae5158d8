/**
 * Figures about a keyspace, for a node's reports. They never decide what a write stores. The thread
 * of the keyspace collects them. Begin with {@code KeyspaceSizes}.
 */
@NullMarked
package heartwood.engine.keyspace.statistics;

import org.jspecify.annotations.NullMarked;
