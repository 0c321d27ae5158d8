/** The subcommands that work on history: {@code heartwood rewind}. */
@NullMarked
package heartwood.tools.history;

import org.jspecify.annotations.NullMarked;
