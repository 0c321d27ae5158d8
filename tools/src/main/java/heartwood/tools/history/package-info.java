/** The subcommands that work on history: {@code heartwood rewind} and {@code heartwood changes}. */
@NullMarked
package heartwood.tools.history;

import org.jspecify.annotations.NullMarked;
