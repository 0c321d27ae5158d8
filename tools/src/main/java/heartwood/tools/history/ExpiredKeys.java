package heartwood.tools.history;

import heartwood.server.history.rewind.OnExpired;
import heartwood.server.history.rewind.ValueRestorer.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Counts the keys whose old value has expired, and says why they stay and how to go on. Confined to
 * one thread.
 */
final class ExpiredKeys {
  private long keyCount;

  /** Those that exist, and that no good write has overwritten. */
  private long damagedCount;

  void add(Rewind.Key key) {
    if (key.outcome() == Outcome.EXPIRED) {
      keyCount++;
      damagedCount += key.loss() > 0 ? 1 : 0;
    }
  }

  /** The lines after those that name the keys. Empty if there are no such keys. */
  List<String> lines(Rewind rewind, Function<Rewind, String> commandOf) {
    if (keyCount == 0) {
      return List.of();
    }
    boolean renews = rewind.onExpired() == OnExpired.RENEW;
    List<String> lines = new ArrayList<>();
    if (damagedCount < keyCount) {
      lines.add(
          "No bad value is left in "
              + Tally.keys(keyCount - damagedCount)
              + " with an expired old value. Such a key is absent now, or a good write has replaced it.");
    }
    if (damagedCount == 0) {
      return lines;
    }
    lines.add(
        "The bad values stay in "
            + Tally.keys(damagedCount)
            + " with an expired old value. "
            + (renews
                ? "History does not prove that such a key has existed ever since, so its session may have ended."
                : "An undo leaves such a key alone, because reviving a lock or a token can do harm."));
    lines.add("To delete those that no client has written since, as their old TTL would have:");
    lines.add("  " + commandOf.apply(rewind.with(OnExpired.DELETE)));
    if (!renews) {
      lines.add("To give them their old values with a renewed TTL, as for sessions:");
      lines.add("  " + commandOf.apply(rewind.with(OnExpired.RENEW)));
    }
    return lines;
  }
}
