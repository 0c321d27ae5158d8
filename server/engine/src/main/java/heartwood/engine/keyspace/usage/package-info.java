/**
 * Measures what the rows of a keyspace take, and finds rows that no key owns. It only reads, and is
 * confined to the thread of the keyspace that it reads. Begin with {@code UsageScan}.
 */
@NullMarked
package heartwood.engine.keyspace.usage;

import org.jspecify.annotations.NullMarked;
