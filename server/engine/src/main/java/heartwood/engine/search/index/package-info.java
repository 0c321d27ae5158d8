/**
 * Stores secondary indexes, and updates them in the revision that changes a key. Begin with {@code
 * IndexLayout}. {@code Catalog} and {@code IndexRows} read; {@code Indexer} and {@code Backfill}
 * write. This package knows no queries. Confined to the thread of the keyspace.
 *
 * <p>Invariant: after every command, an index has the rows of exactly the keys before its backfill
 * position, with their stored values. So it includes keys and fields that have expired but are not
 * swept, and does not depend on the time. A field that FT.ALTER has added is complete only after
 * the {@code Rebuild}.
 */
@NullMarked
package heartwood.engine.search.index;

import org.jspecify.annotations.NullMarked;
