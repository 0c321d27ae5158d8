/**
 * The stored state of work that is too large for one revision. A job builds objects in slices, and
 * gives them to their keys in its last revision. This package does not know what a job does. Begin
 * with {@code Job}. Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.keyspace.job;

import org.jspecify.annotations.NullMarked;
