package heartwood.server.replication.apply;

/**
 * The oldest moment that can be read, and the size of the history since then. Immutable.
 *
 * @param stampMillis the time of the horizon; 0 if the whole history is kept
 * @param writtenBytesSince bytes of keys and values written since then
 * @param oldestMillis the time of the horizon, or that of the first revision if the whole history
 *     is kept; 0 if there is no revision
 * @param storedBytes what history takes on this node's disk, with deleted and replaced values
 * @param factor the factor for history-max-bytes
 */
public record HorizonPoint(
    long revision,
    long stampMillis,
    long writtenBytesSince,
    long oldestMillis,
    long storedBytes,
    HistoryFactor factor) {
  static final HorizonPoint BEGINNING = new HorizonPoint(0, 0, 0, 0, 0, HistoryFactor.ONE);
}
