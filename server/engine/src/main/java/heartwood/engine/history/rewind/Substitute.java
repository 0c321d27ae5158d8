package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.KeyEntry;

/**
 * What a key gets under {@link OnExpired}, in place of its old value with its old expiry.
 * Immutable.
 */
@FunctionalInterface
interface Substitute {
  Substitute ABSENCE = KeyEntry::setAbsent;

  /** Changes an entry that was read in the past, and is never saved. */
  void applyTo(KeyEntry old);
}
