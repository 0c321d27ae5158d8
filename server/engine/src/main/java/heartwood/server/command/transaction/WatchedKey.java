package heartwood.server.command.transaction;

/**
 * A key that a transaction depends on. Immutable; the array is not changed.
 *
 * @param revision the revision of the key's last write at the time of WATCH; 0 if the key did not
 *     exist; or {@link #CHANGED}
 */
public record WatchedKey(int database, byte[] key, long revision) {
  /** The revision of a key that has changed already. No key has it, so EXEC runs nothing. */
  public static final long CHANGED = -1;

  /** The encoded size of a watched key, not counting the key itself. */
  public static final int HEAD_BYTES = 14;
}
