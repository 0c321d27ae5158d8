/**
 * Commands over several types: SORT, and ZUNION and its relatives, which also take sets. No type
 * uses this package. Begin with {@code SortCommands} or {@code SortedSetAlgebraCommands}. Confined
 * to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.mixed;

import org.jspecify.annotations.NullMarked;
