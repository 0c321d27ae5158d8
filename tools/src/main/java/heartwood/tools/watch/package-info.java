/**
 * {@code heartwood watch}: the state of a cluster in the terminal, redrawn four times a second.
 *
 * <pre>
 *   StatusSource ──► ClusterReports ──► Frame ──► Screen
 * </pre>
 *
 * <p>One thread. Begin with {@code WatchCommand}.
 */
@NullMarked
package heartwood.tools.watch;

import org.jspecify.annotations.NullMarked;
