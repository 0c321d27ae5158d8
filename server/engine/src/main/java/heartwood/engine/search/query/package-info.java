/**
 * The query language. {@code QueryParser} turns a text into a {@link Query}, and {@code Matcher}
 * defines which documents it matches. Nothing here reads rows.
 */
@NullMarked
package heartwood.engine.search.query;

import org.jspecify.annotations.NullMarked;
