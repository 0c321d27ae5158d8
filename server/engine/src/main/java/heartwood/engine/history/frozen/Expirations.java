package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.StateWriter;
import java.nio.ByteBuffer;

/**
 * Finds out whether a key has expired only because of a write that the undo takes back, such as a
 * bad EXPIRE. It is given the key's events from the newest to the oldest. Confined to one thread.
 */
final class Expirations {
  /** When the key last expired, or 0. */
  private long lastMillis;

  /** Whether it has seen an expiration, but not yet the write that caused it. */
  private boolean lacksCause;

  private boolean hasOtherCause;

  Expirations() {}

  Expirations(ByteBuffer in) {
    lastMillis = in.getLong();
    lacksCause = StateWriter.flagIn(in);
    hasOtherCause = StateWriter.flagIn(in);
  }

  void encode(StateWriter out) {
    out.number(lastMillis).flag(lacksCause).flag(hasOtherCause);
  }

  /**
   * Notes whether a value had expired by {@code untilMillis}, when it was replaced or read. If it
   * only lost its last field, no write of the key's expiry is sought as the cause.
   */
  void onValue(HistoryEvent value, long untilMillis) {
    if (!value.isThereAt(untilMillis)) {
      lastMillis = Math.max(lastMillis, value.goneAt());
      lacksCause |= value.goneAt() == value.expiry();
    }
  }

  void onExpiryWrite(boolean isDamage) {
    hasOtherCause |= lacksCause && !isDamage;
    lacksCause = false;
  }

  /** When the key last expired, if the undone writes caused each expiration; otherwise 0. */
  long revivedUntilMillis() {
    return lacksCause || hasOtherCause ? 0 : lastMillis;
  }
}
