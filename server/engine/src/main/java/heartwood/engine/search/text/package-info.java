/**
 * Splits text into terms, and compares terms. Begin with {@link Tokenizer}. A term is a string with
 * one character for each byte (ISO 8859-1), so it can hold any bytes and sorts as they do. All
 * nodes must get the same results from this package: a change needs a new cluster version.
 * Thread-safe.
 */
@NullMarked
package heartwood.engine.search.text;

import org.jspecify.annotations.NullMarked;
