/**
 * The interface through which a feature follows the life cycle of revisions. It has its own package
 * so that all others below {@code keyspace} can implement it. {@code KeyspaceLifecycle} calls it.
 */
@NullMarked
package heartwood.engine.keyspace.revision;

import org.jspecify.annotations.NullMarked;
