/**
 * The regular expressions of JSONPath's {@code =~}, in the syntax of Rust's regex crate, which
 * RedisJSON uses. Begin with {@code Regex}. {@code java.util.regex} cannot serve: it backtracks,
 * has no meter, and follows the Unicode version of its JDK. Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.json.regex;

import org.jspecify.annotations.NullMarked;
