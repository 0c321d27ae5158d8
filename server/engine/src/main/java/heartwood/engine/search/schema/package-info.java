/**
 * What an index covers, and what it takes from a key. Begin with {@code IndexDefinition}, then
 * {@code Documents}. This package knows neither queries nor the rows of an index.
 *
 * <p>All names, prefixes, tags and terms are strings with one char for each byte: see {@code
 * ByteStrings}. Every node must compute the same definitions and documents, so a change of a rule
 * or a limit needs a new cluster version.
 */
@NullMarked
package heartwood.engine.search.schema;

import org.jspecify.annotations.NullMarked;
