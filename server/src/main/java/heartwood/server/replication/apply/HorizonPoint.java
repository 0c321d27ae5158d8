package heartwood.server.replication.apply;

/**
 * The oldest moment that can be read. Immutable.
 *
 * @param stampMillis its time; 0 if the whole history is kept
 * @param writtenBytesSince bytes of keys and values written since then
 * @param oldestMillis its time, or that of the first revision if the whole history is kept; 0 if
 *     there is no revision
 */
public record HorizonPoint(
    long revision, long stampMillis, long writtenBytesSince, long oldestMillis) {
  static final HorizonPoint BEGINNING = new HorizonPoint(0, 0, 0, 0);
}
