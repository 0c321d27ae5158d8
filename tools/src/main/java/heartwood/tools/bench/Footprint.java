package heartwood.tools.bench;

/**
 * What a server's data costs, apart from the requests. A figure that was not measured is NaN.
 * Immutable.
 *
 * @param fileBytes the size of the files of all nodes after the last round
 * @param keyBytes one node's state without history, per key, before the first round. It includes
 *     free pages
 * @param historyBytes the growth of one node's history, per request
 * @param restartSeconds the time from kill -9 until the server served clients again
 */
record Footprint(double fileBytes, double keyBytes, double historyBytes, double restartSeconds) {}
