/**
 * Limits on the work of one read or revision, and the exceptions that end it. They know no rows.
 * Begin with {@code ReadBudget}. Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.keyspace.limit;

import org.jspecify.annotations.NullMarked;
