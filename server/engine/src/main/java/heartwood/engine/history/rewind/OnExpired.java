package heartwood.engine.history.rewind;

import java.util.Locale;

/** What an undo does with a damaged key whose old value has expired since. The names are stored. */
public enum OnExpired {
  /** The key stays as it is. This is the default, because reviving a lock or a token can harm. */
  KEEP,
  /** The key goes, as it would have without the damage. */
  DELETE,
  /** A key that has existed ever since gets its old value: see {@link RenewalTrace}. */
  RENEW;

  /** The word after ONEXPIRED. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
