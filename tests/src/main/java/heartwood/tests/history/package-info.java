/**
 * Records the requests of clients and their replies, and checks that a single server that never
 * fails could have given the same answers. This is linearizability for each key. It is exact about
 * commands that were not executed, and about unknown results.
 *
 * <pre>
 *   HistoryFile ──Operation…──► HistoryChecker ──one key──► KeyHistory ──events──► Search ──► Verdict
 *                                     ├── reads of the past ──► HistoryReadChecker
 *                                     └── queues ──► QueueHistory
 * </pre>
 *
 * <p>This package knows no sockets, processes or server, so it can judge a recorded history again
 * from its file. It has no threads and no clock. Begin with {@link
 * heartwood.tests.history.HistoryChecker}. {@code LinearizabilitySearch} explains how it decides.
 */
@NullMarked
package heartwood.tests.history;

import org.jspecify.annotations.NullMarked;
