package heartwood.server.command.transaction;

/**
 * A key that a transaction depends on. Immutable; the array is not changed.
 *
 * @param mark see {@link heartwood.server.keyspace.history.KeyWatch}
 */
public record WatchedKey(int database, byte[] key, long mark) {
  /** The encoded size of a watched key, not counting the key itself. */
  public static final int HEAD_BYTES = 14;
}
