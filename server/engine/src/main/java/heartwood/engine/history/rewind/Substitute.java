package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.KeyEntry;

/**
 * Changes an old value that has expired, or has an expiry, before it is restored: makes it absent,
 * or gives it a new expiry. See {@link OnExpired}. Immutable.
 */
@FunctionalInterface
public interface Substitute {
  Substitute ABSENCE = KeyEntry::setAbsent;

  /** Changes an entry that was read in the past, and is never saved. */
  void applyTo(KeyEntry old);
}
