package heartwood.tools.cli;

import static java.util.stream.Collectors.joining;

import heartwood.rdb.KeyText;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Stdio;
import java.util.List;

/**
 * Reports the keys of a {@link KeyFile} that do not exist. Any bytes are a valid name, so only this
 * shows that a line has a stray space, a second column or another encoding. Stateless.
 */
public final class UnknownKeys {
  private static final int KEYS_IN_WARNING = 10;

  private UnknownKeys() {}

  /**
   * Returns a warning, or none without keys. If it cannot name them all, they go to standard error.
   *
   * @param where completes "exist", such as "neither here nor there"
   */
  public static List<String> report(List<byte[]> keys, String where) {
    if (keys.isEmpty()) {
      return List.of();
    }
    boolean hasMore = keys.size() > KEYS_IN_WARNING;
    if (hasMore) {
      keys.forEach(key -> Stdio.err().println("unknown key: " + KeyText.quoteWhole(key)));
    }
    return List.of(
        "WARNING: %s %s %s: %s%s. Each line of the list must be exactly one key's name, in UTF-8."
            .formatted(
                Plural.of(keys.size(), "listed key"),
                keys.size() == 1 ? "exists" : "exist",
                where,
                keys.stream().limit(KEYS_IN_WARNING).map(KeyText::quote).collect(joining(" ")),
                hasMore ? " and more (see \"unknown key\" above)" : ""));
  }
}
