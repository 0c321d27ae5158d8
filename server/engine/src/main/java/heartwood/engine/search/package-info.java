/**
 * Secondary indexes, and the FT commands. Begin with {@code command}.
 *
 * <pre>
 *   a write    schema takes values from the key, text splits them into terms, index stores them
 *   a search   query parses it, find reads the index, vector speeds up KNN, aggregate groups
 * </pre>
 */
@NullMarked
package heartwood.engine.search;

import org.jspecify.annotations.NullMarked;
