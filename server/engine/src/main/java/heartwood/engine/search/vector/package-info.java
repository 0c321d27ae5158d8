/**
 * A node's local copy of vectors, with eight bits a number. It bounds each distance from below, so
 * a search reads only the rows that can still match. The rows stay the truth. The copy is never
 * stored or sent, and no logged command reads it.
 *
 * <p>Begin with {@code VectorCopy}, which has the memory limit and the rule for snapshots. {@code
 * VectorBlock} has the arithmetic. The apply thread only reports changes, and searches do all other
 * work. This package reads no rows and knows no queries.
 */
@NullMarked
package heartwood.engine.search.vector;

import org.jspecify.annotations.NullMarked;
