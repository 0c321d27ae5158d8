/**
 * The subcommands that work on history: {@code heartwood rewind}, {@code diff}, {@code writers},
 * {@code changes} and {@code erase}.
 *
 * <p>For an undo, begin at {@link heartwood.tools.history.RewindRun}. {@code Rewind} sends its
 * requests, {@code Diagnosis} has the server judge each key, {@code Verdict} sums the keys up, and
 * {@code Remedies} words the printed commands.
 *
 * <p>For the change feed, begin at {@link heartwood.tools.history.FeedPrinter}. {@code FeedClient}
 * reads it, {@code ChangeLines} writes JSON, and {@code ChangeTable} writes CSV.
 */
@NullMarked
package heartwood.tools.history;

import org.jspecify.annotations.NullMarked;
