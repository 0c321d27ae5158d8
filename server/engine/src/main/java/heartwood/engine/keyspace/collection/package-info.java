/**
 * What several types of collections store alike: members in packed values and in rows, and runs of
 * elements. It names no type. Begin with {@code MemberType}. Confined to the thread of the
 * keyspace.
 */
@NullMarked
package heartwood.engine.keyspace.collection;

import org.jspecify.annotations.NullMarked;
