package heartwood.engine.history.rewind;

import java.util.Locale;

/**
 * What an undo does with a key whose old value, the one to restore, has expired since. The names
 * are stored.
 */
public enum OnExpired {
  /** The key stays as it is. This is the default, because reviving a lock or a token can harm. */
  KEEP,
  /** The key is deleted, because it would have expired without the undone writes. */
  DELETE,
  /** The key gets its old value with a fresh TTL, if it has existed ever since. */
  RENEW;

  /** The word after ONEXPIRED. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
