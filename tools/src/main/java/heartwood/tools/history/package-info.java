/**
 * The subcommands that work on history: {@code heartwood rewind}, {@code changes} and {@code
 * erase}.
 */
@NullMarked
package heartwood.tools.history;

import org.jspecify.annotations.NullMarked;
