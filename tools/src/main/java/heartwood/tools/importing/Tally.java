package heartwood.tools.importing;

import java.util.List;
import java.util.stream.Stream;

/**
 * Counts items for a report, and names the first ones. Immutable.
 *
 * @param names without duplicates
 */
record Tally(long count, List<String> names) {
  static final Tally NONE = new Tally(0, List.of());

  private static final int MAX_NAMES = 20;

  Tally plus(String name) {
    boolean isListed = names.size() < MAX_NAMES && !names.contains(name);
    return new Tally(
        count + 1, isListed ? Stream.concat(names.stream(), Stream.of(name)).toList() : names);
  }

  /** The names, each on a new line. */
  String lines() {
    boolean hasMore = names.size() == MAX_NAMES && count > MAX_NAMES;
    return "\n  " + String.join("\n  ", names) + (hasMore ? "\n  …" : "");
  }
}
